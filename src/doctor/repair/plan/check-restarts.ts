/** The check of every planned repair that starts or restarts a member. Pure. */

import { t } from '../../../base/language.ts';
import { isChangedSince } from '../../../etcd/next-start/describe.ts';
import { CAUSE_IDS, type CauseId } from '../../causes/ids.ts';
import { listStartProblems } from '../../checks/next-start.ts';
import type { MemberEvidence } from '../../evidence.ts';
import { CLIENT } from '../../queries.ts';
import type { Finding } from '../../types.ts';
import { isRepairable, REPAIRED } from './causes.ts';
import { type Cluster, HarmfulRepairError, type Loss, type MemberChange } from './change.ts';
import { isRevokedKey } from './revocations.ts';

/** A restart is no riskier with these: they are about clients, follow from a TLS fault, or are covered by the check of the next start. */
const HARMLESS: readonly CauseId[] = [
  ...REPAIRED.stopped,
  ...(['client-without-ca', 'client-without-certificate', 'client-dials-peer-port', 'http-to-tls-port'] as const),
  ...(['certificate-revoked', 'client-name-not-allowed', 'auth-permission-denied', 'no-common-version'] as const),
  ...(['etcdctl-api-version', 'api-stores-apart', 'request-wrong', 'request-refused', 'lease-lost'] as const),
  ...(['proxy-in-environment', 'proxy-without-http2', 'advertised-client-url-wrong', 'peers-without-tls'] as const),
  ...(['silent-port', 'start-timeout', 'caller-gave-up', 'cause-not-shown', 'learner'] as const),
  ...([
    'unknown-variable',
    'config-file-hides-flags',
    'unit-not-reloaded',
    'routine-warnings',
    'settings-fit',
  ] as const),
  ...(['space-not-released', 'members-far-apart', 'host-restarted', 'fd-limit'] as const),
];

function isVeto({ id, certainty, hosts, under }: Finding): boolean {
  const isCause = CAUSE_IDS.some((each) => each === id) || id === 'etcd-crashed';
  if (certainty !== 'proved' || !isCause || (hosts.length === 1 && hosts[0] === CLIENT)) return false;
  return !isRepairable(id) && !isRepairable(under ?? '') && !HARMLESS.some((each) => each === id);
}

/**
 * @returns what the user has to know of each start
 * @throws HarmfulRepairError if a member would not come back as it is
 */
export function checkRestarts(restarted: readonly MemberChange[], cluster: Cluster): Map<MemberEvidence, Loss[]> {
  const { evidence, findings } = cluster;
  for (const { member, files } of restarted) {
    const [problem] = listStartProblems(evidence, member);
    if (problem !== undefined)
      throw new HarmfulRepairError(
        t`The repair has to start ${member.name}, which is not safe. ${problem.text} Correct that first.`,
      );
    if (isRevokedKey(evidence, files['peer-key']?.key?.publicKey) && member.files['peer-crl'] !== undefined)
      throw new HarmfulRepairError(
        t`The certificate of ${files['peer-key']?.path} on ${member.name} is revoked, so it could not rejoin.`,
      );
  }
  const veto = restarted.length > 0 ? findings.find(isVeto) : undefined;
  if (veto !== undefined)
    throw new HarmfulRepairError(
      t`The repair has to restart etcd, which is not safe until this is fixed: ${veto.title}.`,
    );
  return new Map(restarted.map(({ member }) => [member, listUncertainties(member)]));
}

function listUncertainties({ process, dataDir, configFile }: MemberEvidence): Loss[] {
  if (process === undefined && dataDir?.hasWal === false)
    return [
      {
        id: 'starts-empty',
        what: t`etcd will start without data.`,
        why: t`${dataDir.path} has none. If this member has run before, decline and put its data back.`,
      },
    ];
  if (process === undefined || configFile === undefined || !isChangedSince(configFile, process)) return [];
  return [
    {
      id: 'settings-unknown',
      what: t`The restart also applies your edits to ${configFile.path}.`,
      why: t`The member’s name, data and addresses stay the same. etcd does not show what else has changed.`,
    },
  ];
}
