/** Cause: a client's lease has expired, and its keys and locks with it. */

import { t } from '../../../base/language.ts';
import { anyOf } from '../../any-of.ts';
import { inPastedText } from '../../checks/helpers.ts';
import { quoteLine } from '../../engine/patterns.ts';
import type { LogLine } from '../../evidence.ts';
import type { Cause, Check } from '../types.ts';

const LEASE_LOST = anyOf([
  'requested lease not found',
  /Lease \S{1,40} is expired or revoked/,
  /[Ll]ease (?:has )?disappeared from Etcd/,
  'not owner of the lease',
  /Failed to keepalive\/grant lease/,
  /session (?:is )?expired.{0,40}etcd/,
]);
/** A line counts only if it reports a failure. */
const FAILURE_WORD = /Error\b|\b(?:error|fatal|warning|fail(?:ed|s)?|can ?not|lost|panic|exception|unable)\b/i;
/** Revoking a lease that is already gone is harmless. */
const IS_HARMLESS = /revok\w+ (?:lease|session)|closing session/i;

const reportsLostLease = ({ raw, program }: LogLine): boolean =>
  program !== 'etcd' && LEASE_LOST.test(raw) && FAILURE_WORD.test(raw) && !IS_HARMLESS.test(raw);

/** Only a client's lines count: etcd logs expired leases routinely. */
const detectLostLease: Check = inPastedText(({ lines }) => {
  const errorLines = lines.filter(reportsLostLease);
  return errorLines.length === 0 ? [] : { text: errorLines.slice(0, 3).map(quoteLine), lines: errorLines };
});

export const leaseLost: Cause = {
  id: 'lease-lost',
  family: 'client',
  title: t`The client’s etcd lease has expired, along with its lock and keys`,
  explanation: t`A client that holds a lock or registers itself renews a lease every few seconds. If etcd or the network is too slow, etcd removes the lease and all its keys. Most clients then get a new lease. Some keep using the old one, and all their requests fail until they are restarted.`,
  checks: [detectLostLease],
  instructions: [
    t`If the client does not recover, restart it to get a new lease. Some old clients never recover (Vault from 2017): update them.`,
    t`Find out why the lease was not renewed in time: a slow disk or network, a leader change or a stalled client.`,
  ],
  commands: ['etcdctl endpoint status --cluster -w table', ({ log }) => log(200)],
};
