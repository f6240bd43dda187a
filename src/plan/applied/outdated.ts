/** Notices that another computer has changed the cluster since this one last saw it. */
import { t } from '../../base/language.ts';
import { formatMoment } from '../../base/time.ts';
import { type Difference, keepOverlapping, listDifferences } from '../../profile/differences.ts';
import type { Profile } from '../../profile/schema.ts';
import { ROTATION_PHASES } from '../controller-state.ts';
import { type PreflightFinding, stop } from '../finding.ts';
import { identifyAuthority } from '../revocation.ts';
import { type ClusterView, getTrustedCas, inspectChain } from '../view.ts';
import type { FoundRecord, SeenRecord } from './record.ts';

/** What a replay of the saved profile would undo. A field that only this computer has changed is the user's own edit. */
export function listUnseen(record: FoundRecord, saved: Profile, seen: SeenRecord | undefined): Difference[] {
  const differences = listDifferences(record.profile, saved);
  if (seen === undefined) return differences;
  if (record.serial < seen.serial && record.profile.etcd.token === seen.profile.etcd.token) return [];
  return keepOverlapping(differences, listDifferences(seen.profile, record.profile));
}

export const describeOrigin = ({ date, hosts }: FoundRecord): string =>
  t`${hosts.join(', ')} recorded the last change on ${formatMoment(Date.parse(date))}.`;

export const stopForProfile = ({ profileArg }: ClusterView, record: FoundRecord): PreflightFinding =>
  stop('profile-outdated', [], {
    what: t`The saved profile would undo changes that were made from another computer.`,
    why: describeOrigin(record),
    remedy: [
      t`To pull them:`,
      `etcd-wizard profile pull ${profileArg}`,
      t`Or to undo them:`,
      `etcd-wizard replay ${profileArg} --undo-newer`,
    ],
  });

/** No flag overrides this: removing a CA locks out whoever uses it, and the keys of a new one are only on the other computer. */
export function checkAuthorities(cluster: ClusterView, record: FoundRecord): PreflightFinding | undefined {
  const { input, hosts, cas, formerCas } = cluster;
  const { rotation, beginsPhase, ca } = input.state;
  // Without any CA here, other checks explain the import. A stolen or lost CA is replaced whatever the members trust.
  if (!record.isAgreed || ca.client === undefined || (beginsPhase && rotation?.atOnce)) return undefined;
  const identify = (pem = '') => inspectChain(input, pem).map(identifyAuthority);
  const known = [...getTrustedCas(cluster, 'client'), ...(cas.client ?? []), ...formerCas].map(identifyAuthority);
  const onHosts = hosts.flatMap(({ facts, layout }) => identify(facts.files[layout.trust.client]?.content));
  const hasNewCa = record.authorities.some((id) => !known.includes(id) && onHosts.includes(id));
  const [next = ''] = identify(rotation?.cas.client?.to.certificatePem);
  const isAhead =
    rotation !== undefined &&
    record.authorities.includes(next) &&
    !identify(rotation.cas.client?.from.certificatePem).includes(next) &&
    ROTATION_PHASES.indexOf(record.rotation ?? 'removal') > ROTATION_PHASES.indexOf(rotation.phase);
  if (!hasNewCa && !isAhead) return undefined;
  const { name } = input.profile;
  return stop('ca-outdated', [], {
    what: t`The CA of ${name} was changed from another computer.`,
    why: describeOrigin(record),
    remedy: [
      t`On that computer, export the cluster with its state:`,
      `etcd-wizard profile export ${name} --with-state`,
      t`Copy the file to this computer and import it:`,
      `etcd-wizard profile import ${name}.etcd-wizard`,
    ],
  });
}
