import { t } from '../../../base/language.ts';
import { inPastedText } from '../../checks/helpers.ts';
import { quoteLine } from '../../engine/patterns.ts';
import type { LogLine } from '../../evidence.ts';
import type { Cause, Check } from '../types.ts';

const LOST =
  /requested lease not found|Lease \S{1,40} is expired or revoked|[Ll]ease (?:has )?disappeared from Etcd|not owner of the lease|Failed to keepalive\/grant lease|session (?:is )?expired.{0,40}etcd/;
/** Only failures count. Revoking a lease twice is harmless. */
const FAILS = /Error\b|\b(?:error|fatal|warning|fail(?:ed|s)?|can ?not|lost|panic|exception|unable)\b/i;
const IS_HARMLESS = /revok\w+ (?:lease|session)|closing session/i;

const isLost = ({ raw, program }: LogLine): boolean =>
  program !== 'etcd' && LOST.test(raw) && FAILS.test(raw) && !IS_HARMLESS.test(raw);

/** Only a client's lines count: etcd logs expired leases routinely. */
const detectLostLease: Check = inPastedText(({ lines }) => {
  const lost = lines.filter(isLost);
  return lost.length === 0 ? [] : { text: lost.slice(0, 3).map(quoteLine), lines: lost };
});

export const leaseLost: Cause = {
  id: 'lease-lost',
  family: 'client',
  title: t`The client’s lease in etcd has run out, and with it its lock and its keys`,
  explanation: t`A client that holds a lock or announces itself renews a lease every few seconds. If etcd or the network is too slow for that, etcd removes the lease with all of its keys. Most clients then take a new lease. Some go on with the old one, and each of their requests fails until they are restarted.`,
  checks: [detectLostLease],
  instructions: [
    t`Restart the client if it does not recover by itself: it then takes a new lease. Some old clients never do (Vault of 2017): update them.`,
    t`Find out why the lease was not renewed in time: a slow disk or network, a new leader, or a client that stood still.`,
  ],
  commands: ['etcdctl endpoint status --cluster -w table', ({ log }) => log(200)],
};
