/**
 * Builds the actions and warnings that copies add to a run's plan. A copy is one client's files on one host.
 * updater.ts decides which of them apply.
 */

import type { WizardError } from '../../../base/errors.ts';
import { formatMode } from '../../../base/file-mode.ts';
import { formatList } from '../../../base/format.ts';
import { groupBy } from '../../../base/group.ts';
import { t } from '../../../base/language.ts';
import { quote, quoteAll } from '../../../base/quote.ts';
import type { ClientAccess } from '../../../frontends/io.ts';
import { planAction } from '../../../plan/action.ts';
import { flattenFindings, type PreflightFinding, stop, warn } from '../../../plan/finding.ts';
import { issuesCertificates } from '../../../plan/phases.ts';
import type { Action, Plan } from '../../../plan/types.ts';
import { CLIENT_TITLES, type ClientHost, type ClientKind } from '../../../profile/consumers.ts';
import { type Copy, formatInstallCommand } from './copies.ts';
import { isUnlisted } from './eligibility.ts';
import type { Inspection } from './inspect.ts';
import type { SecretPlan } from './program.ts';
import { PROGRAMS } from './programs.ts';

/** Whether the plan issues a new certificate for this copy. */
export function isReissued({ actions }: Plan, { client, host, isHostsOwn }: Copy): boolean {
  return actions.some((action) => {
    // The member's own client certificate changes with the member's other ones.
    if (isHostsOwn) return action.kind === 'rotate-ca' || (action.host === host.name && issuesCertificates(action));
    return (action.kind === 'issue-client' || action.kind === 'import-client') && action.leaf.commonName === client;
  });
}

export const getActionId = ({ kind, host, record }: Copy): string =>
  ['client-files', kind, host.name, record?.user].filter(Boolean).join(':');

/** The action that writes one copy's files; none if it is up to date. */
export function planFiles(
  { copy, install, input, isNew, hostFiles = [] }: Inspection,
  secret: SecretPlan | undefined,
): Action[] {
  const secretFiles = secret?.hosts.includes(copy.host.name)
    ? [{ path: secret.path, mode: 0o600, owner: 'root', group: 'root' }]
    : [];
  const files = [...install.files, ...hostFiles, ...secretFiles];
  if (files.length === 0) return [];
  const writes = (path: string) => files.some((file) => file.path === path);
  const hasSettings =
    hostFiles.length > 0 || install.files.some(({ path }) => !Object.values(input.files).includes(path));
  const parts = formatList([
    ...(writes(input.files.ca) ? [t`CA`] : []),
    ...(writes(input.files.cert) || writes(input.files.key) ? [t`certificate`] : []),
    ...(hasSettings ? [t`settings`] : []),
    ...(secretFiles.length > 0 ? [t`shared token`] : []),
  ]);
  const program = CLIENT_TITLES[copy.kind];
  return planAction('client-files', copy.host.name, {
    id: getActionId(copy),
    title: isNew ? t`connect ${program}: write its ${parts}` : t`update the ${parts} of ${program}`,
    why: copy.client === undefined ? t`It needs the cluster’s endpoints.` : t`It connects as client "${copy.client}".`,
    program: copy.kind,
    files: files.map(({ path, mode, owner, group }) => `${path} ${formatMode(mode)} ${owner}:${group}`),
  });
}

export const groupByProgram = (all: readonly Inspection[]) =>
  [...groupBy(all, ({ copy }) => copy.kind)].map(([kind, hosts]) => ({ kind, program: PROGRAMS[kind], hosts }));

export function describeUpdates(all: readonly Inspection[]): PreflightFinding[] {
  const changed = all.filter(
    ({ hasNewSettings, isNew, wasRemovedByUser }) => hasNewSettings && !isNew && !wasRemovedByUser,
  );
  return flattenFindings(groupByProgram(changed).map(({ program, hosts }) => program.describeUpdate?.(hosts)));
}

/**
 * Warns that a leaving member's host stays a client, if a program is connected there.
 * @param formerHost the host of the member that leaves
 */
export async function warnOfFormerMember(
  run: ClientAccess,
  copies: readonly Copy[],
  formerHost: ClientHost | undefined,
): Promise<PreflightFinding[]> {
  // In kubeadm's layout, the API server's certificate is revoked with the member's, and the profile may have no client to succeed it.
  const staying = copies.filter(
    (copy) => copy.host.address === formerHost?.address && !copy.isRevoked && !isUnlisted(run.profile, copy),
  );
  if (staying.length === 0) return [];
  // A withheld host may be stolen, so the wizard no longer logs in to it.
  const isWithheld = (await run.connect.listWithheld()).some(({ address }) => address === formerHost?.address);
  return staying.map(({ kind, host }) =>
    warn('client-stays', [host], {
      what: t`${formerHost?.name} (${host.address}) stays a client, because ${CLIENT_TITLES[kind]} is connected there.`,
      why: isWithheld
        ? t`It gets no new files, but its certificate works until it is revoked or the CA is replaced.`
        : t`It keeps its access, and gets new certificates.`,
      remedy: [t`To disconnect it:`, formatDisconnectCommand(run, kind, [host])],
    }),
  );
}

/**
 * Names hosts that are not members by their SSH logins, because the profile may no longer have them when the user runs the
 * command.
 */
export function formatDisconnectCommand(
  { profile, profileName }: Pick<ClientAccess, 'profile' | 'profileName'>,
  kind: ClientKind,
  hosts: readonly ClientHost[],
): string {
  const logins = hosts.map(({ name, address, ssh: { user, port } }) => {
    if (profile.hosts.some((member) => member.name === name)) return name;
    const host = port && address.includes(':') ? `[${address}]` : address;
    return `${user ? `${user}@` : ''}${host}${port ? `:${port}` : ''}`;
  });
  return quoteAll(['etcd-wizard', 'handoff', kind, profileName, '--disconnect', logins.join(',')]);
}

export const warnOfUnlistedClient = ({ profile, profileName }: ClientAccess, copy: Copy): PreflightFinding =>
  warn('client-outdated', [copy.host], {
    isUnmet: true,
    what: t`${CLIENT_TITLES[copy.kind]} on ${copy.host.name} is not connected, because certificates.clients has no "${copy.client}".`,
    why: '',
    remedy: [
      t`Add it to the profile, or run:`,
      formatInstallCommand(copy, profile, profileName),
      t`To disconnect it:`,
      formatDisconnectCommand({ profile, profileName }, copy.kind, [copy.host]),
    ],
  });

/**
 * Warns of a copy that cannot be updated now. A host that is off only has to return. Any other error has to be resolved first,
 * or the replay would end in the same way.
 */
export function warnOutdated(
  { profileName }: ClientAccess,
  { kind, host }: Copy,
  error: WizardError,
): PreflightFinding {
  const isOff = error.code === 'connect' || error.code === 'timeout';
  const hasOwnAdvice = error.next.length > 0;
  const steps = isOff || !hasOwnAdvice ? [t`To update them later:`] : [...error.next, t`Then update them:`];
  return warn('client-outdated', [host], {
    isUnmet: true,
    what: t`The files of ${CLIENT_TITLES[kind]} on ${host.name} are outdated and cannot be updated now.`,
    why: error.withoutHost,
    remedy: [...steps, `etcd-wizard replay ${quote(profileName)}`],
  });
}

export function warnRevoked({ profile, profileName }: ClientAccess, copies: readonly Copy[]): PreflightFinding[] {
  const groups = groupBy(copies, (copy) => formatInstallCommand(copy, profile, profileName));
  return [...groups].flatMap(([command, group]) => {
    const hosts = group.map(({ host }) => host);
    if (group[0] === undefined) return [];
    return warn('client-revoked', hosts, {
      what: t`${CLIENT_TITLES[group[0].kind]} on ${formatList(hosts)} has a revoked certificate.`,
      why: t`A new one is not installed automatically, in case the host is compromised.`,
      remedy: [t`If you trust these hosts, install it:`, command],
    });
  });
}

export const stopConnecting = ({ host }: Copy, { message, why = '', next }: WizardError): PreflightFinding =>
  stop('client-host', [host], { what: message, why, remedy: [...next] });
