/** What the installed copies add to a plan. */

import type { WizardError } from '../../../base/errors.ts';
import { formatMode } from '../../../base/file-mode.ts';
import { formatList } from '../../../base/format.ts';
import { groupBy } from '../../../base/group.ts';
import { t } from '../../../base/language.ts';
import { quote } from '../../../base/quote.ts';
import type { ClientAccess } from '../../../frontends/io.ts';
import { planAction } from '../../../plan/action.ts';
import { type PreflightFinding, stop, warn } from '../../../plan/finding.ts';
import { issuesCertificates } from '../../../plan/phases.ts';
import type { Action, Plan } from '../../../plan/types.ts';
import { CLIENT_TITLES } from '../../../profile/consumers.ts';
import { type Copy, formatInstallCommand } from './copies.ts';
import type { Inspection } from './inspect.ts';
import { needsToken, TOKEN_DROP_IN } from './k3s.ts';
import { PROGRAMS } from './programs.ts';

export function isReissued({ actions }: Plan, { client, host, isHostsOwn }: Copy): boolean {
  return actions.some((action) => {
    if (isHostsOwn) return action.kind === 'rotate-ca' || (action.host === host.name && issuesCertificates(action));
    return (action.kind === 'issue-client' || action.kind === 'import-client') && action.leaf.commonName === client;
  });
}

export const getActionId = ({ kind, host, record }: Copy): string =>
  ['client-files', kind, host.name, record?.user].filter(Boolean).join(':');

export const listK3sServers = (all: readonly Inspection[]): Inspection[] =>
  all.filter(({ copy }) => copy.kind === 'k3s' && copy.isConnected);

export const getsToken = (each: Inspection, all: readonly Inspection[]): boolean =>
  each.copy.kind === 'k3s' && each.isNew && needsToken(each, listK3sServers(all));

export function planFiles(each: Inspection, all: readonly Inspection[]): Action[] {
  const { copy, install, input, isNew } = each;
  if (install.files.length === 0) return [];
  const token = { path: TOKEN_DROP_IN, mode: 0o600, owner: 'root', group: 'root' };
  const files = [...install.files, ...(getsToken(each, all) ? [token] : [])];
  const has = (path: string) => files.some((file) => file.path === path);
  const hasSettings = files.some(({ path }) => !Object.values(input.files).includes(path));
  const parts = formatList([
    ...(has(input.files.ca) ? [t`CA`] : []),
    ...(has(input.files.cert) || has(input.files.key) ? [t`certificate`] : []),
    ...(hasSettings ? [t`settings`] : []),
    ...(has(TOKEN_DROP_IN) ? [t`shared token`] : []),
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

/** @param isDue the members are about to present certificates of a CA that the clients got in the phase before */
export function warnOfRestarts(all: readonly Inspection[], isDue = false): PreflightFinding[] {
  const restarts = all.flatMap((each) => {
    if (each.isNew || each.isGone || (isDue && each.hasNewCa)) return [];
    const changes = isDue ? { hasNewCa: true, hasNewSettings: false } : each;
    const command = PROGRAMS[each.copy.kind].formatRestart?.(each, changes);
    return command === undefined ? [] : { ...each.copy, command };
  });
  return [...groupBy(restarts, ({ kind }) => kind)].map(([kind, same]) => {
    const hosts = same.map(({ host }) => host);
    const program = kind === 'kubeadm' ? 'kube-apiserver' : CLIENT_TITLES[kind];
    return warn(isDue ? 'client-restart-due' : 'client-restart', hosts, {
      what: isDue
        ? t`Restart ${program} on ${formatList(hosts)} first, unless you did after phase 1.`
        : t`${program} on ${formatList(hosts)} needs a restart after this update.`,
      why: t`It reads these settings only at startup.`,
      remedy: [t`Restart it on one host at a time:`, ...same.map(({ command }) => command)],
    });
  });
}

export const warnOutdated = ({ profileName }: ClientAccess, { kind, host }: Copy, why: string): PreflightFinding =>
  warn('client-outdated', [host], {
    what: t`The files of ${CLIENT_TITLES[kind]} on ${host.name} are outdated and cannot be updated now.`,
    why,
    remedy: [t`To update them later:`, `etcd-wizard replay ${quote(profileName)}`],
  });

export function warnRevoked({ profile, profileName }: ClientAccess, copies: readonly Copy[]): PreflightFinding[] {
  const groups = groupBy(copies, (copy) => formatInstallCommand(copy, profile, profileName));
  return [...groups].flatMap(([command, same]) => {
    const hosts = same.map(({ host }) => host);
    if (same[0] === undefined) return [];
    return warn('client-revoked', hosts, {
      what: t`${CLIENT_TITLES[same[0].kind]} on ${formatList(hosts)} has a revoked certificate.`,
      why: t`A new one is not installed automatically, in case the host is compromised.`,
      remedy: [t`If you trust these hosts, install it:`, command],
    });
  });
}

export const stopConnecting = ({ host }: Copy, { message, why = '', next }: WizardError): PreflightFinding =>
  stop('client-host', [host], { what: message, why, remedy: [...next] });
