/** What the user is told after a repair. */

import { cleanLine } from '../../base/clean.ts';
import { formatList, formatSome } from '../../base/format.ts';
import { t } from '../../base/language.ts';
import { unique } from '../../base/unique.ts';
import type { FileUser } from '../../doctor/evidence.ts';
import { CLIENT } from '../../doctor/queries.ts';
import { isValid, nameCertificate } from '../../doctor/repair/plan/certificates.ts';
import type { Installation, MemberChange } from '../../doctor/repair/plan/change.ts';
import { listUsers } from '../../doctor/repair/plan/ownership.ts';
import type { Repair } from '../../doctor/repair/plan/repair.ts';
import { changesServerCa } from '../../doctor/repair/plan/summary.ts';
import { command, head, quoted, type ReportSection, text } from '../../doctor/report/sections.ts';
import type { Diagnosis } from '../../doctor/types.ts';
import type { EndpointsInspection } from './inspect.ts';
import { repeatCommand } from './next.ts';
import type { EndpointOptions } from './options.ts';

const MAX_NAMED = 5;

/** For files of this computer that only the user can say may be replaced. */
export function explainOtherCluster({ findings }: Diagnosis, given: EndpointOptions): ReportSection[] {
  const paths = unique(findings.flatMap(({ fix }) => fix.replaces ?? []));
  if (paths.length === 0 || given.isGuided) return [];
  return [
    text(t`To replace ${formatList(paths)} anyway:`),
    command(repeatCommand({ ...given, replace: [...(given.replace ?? []), ...paths], fix: true })),
  ];
}

export function explainMissingKey({ missingKeys }: Repair, given: EndpointOptions): ReportSection[] {
  const [ca] = missingKeys.map((each) => cleanLine(nameCertificate(each)));
  const options = { ...given, fix: true };
  return [
    head('warn', t`The repair needs the key of the CA "${ca}", which was not found.`),
    text(t`If you have it, add --ca-key FILE, or --ca-key HOST:FILE. It stays on its host.`),
    ...(given.newCa === undefined
      ? [
          text(t`If it is lost, move the cluster to a new CA:`),
          command(repeatCommand({ ...options, newCa: 'etcd-ca' })),
        ]
      : []),
  ];
}

/** The clients that need a restart or the new CA file. */
export function describeClients(repair: Repair, { clients = [] }: EndpointsInspection): ReportSection[] {
  const { changes, cluster } = repair;
  const isRenewal = ({ certificates }: Installation) => certificates.some((each) => !isValid(each, cluster.now));
  const hasNewCa =
    changesServerCa(changes, cluster) || changes.some(({ installations }) => installations.some(isRenewal));
  const isForClients = (each: Installation) =>
    each.isOfClient || (each.issuance === undefined && (hasNewCa || each.isShared));
  const notes = changes.flatMap((change) => describeRestart(change, change.installations.filter(isForClients)));
  notes.push(...changes.flatMap(describeSparedFiles));
  if (hasNewCa) {
    const known = unique(clients.map(({ login, file }) => `${login}:${file}`));
    notes.push(t`Every other client needs the new CA file: ${locateCaFile(changes)}`);
    if (known.length > 0) notes.push(t`These clients were found on the hosts: ${formatSome(known, MAX_NAMED)}`);
  }
  return notes.map((each) => ({ ...quoted(cleanLine(each)), item: '-' }));
}

const describeSparedFiles = ({ member: { name }, installations }: MemberChange): string[] =>
  installations.flatMap(({ spares, target: { path } }) =>
    spares === undefined
      ? []
      : t`On ${name}, ${spares} was left as it is. Clients of etcd that use it need ${path} instead.`,
  );

/** A copy on this computer is the easiest to pass on. */
function locateCaFile(changes: readonly MemberChange[]): string {
  const own = changes.find(({ member }) => member.name === CLIENT)?.installations.find(({ issuance }) => !issuance);
  const [first] = changes;
  const file = first?.files['client-ca'] ?? first?.files['peer-ca'];
  return own?.target.path ?? `${first?.member.name}:${file?.path}`;
}

function describeRestart({ member, renewed }: MemberChange, installations: readonly Installation[]): string[] {
  const { name } = member;
  // Only kubeadm replaces files by itself.
  if (renewed.length > 0) return [t`On ${name}, restart kube-apiserver, kube-controller-manager and kube-scheduler.`];
  if (installations.length === 0) return [];
  const files = formatSome(
    installations.map(({ target }) => target.path),
    MAX_NAMED,
  );
  if (name === CLIENT) return [t`On this computer, restart any running program that uses ${files}.`];
  const users = installations.flatMap(({ target }) => listUsers(member, target));
  const listNames = (kind: FileUser['kind']) =>
    unique(users.filter((each) => each.kind === kind).map((each) => each.name));
  const [processes, configs] = [listNames('process'), listNames('file')];
  const hasClientFile = installations.some(({ isOfClient }) => isOfClient);
  const others = configs.filter((path) => !/etcd[^/]*$/.test(path));
  return [
    ...(processes.length > 0 ? [t`On ${name}, restart ${formatSome(processes, MAX_NAMED)}, to load ${files}.`] : []),
    ...(others.length > 0
      ? [t`On ${name}, restart the programs that are configured in ${formatSome(others, MAX_NAMED)}.`]
      : []),
    ...(processes.length + others.length === 0 && hasClientFile
      ? [t`On ${name}, no program was found that uses ${files}. Copies elsewhere need replacing, too.`]
      : []),
  ];
}
