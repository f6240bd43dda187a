/** Plans the installation of the programs that a host's timers need. */

import type { HostFacts } from '../base/facts.ts';
import { formatList } from '../base/format.ts';
import { t } from '../base/language.ts';
import { getEtcdPackages } from '../etcd/packages.ts';
import { parseCopyPlace } from '../profile/copies-schema.ts';
import type { Profile } from '../profile/schema.ts';
import { getInit } from '../runtimes/init.ts';
import { planAction } from './action.ts';
import { COPY_FILE } from './host-copies.ts';
import type { Action } from './types.ts';
import type { ClusterView, HostView } from './view.ts';

type Tool = 'curl' | 'openssl' | 'restic' | 'ssh' | 'cron';

/** `paths`: a tool is installed if any of them exists. `packages`: where the package has another name than the tool. */
const TOOLS: Record<Tool, { paths: string[]; packages?: Partial<Record<HostFacts['package']['manager'], string>> }> = {
  curl: { paths: ['/usr/bin/curl'] },
  openssl: { paths: ['/usr/bin/openssl'] },
  restic: { paths: ['/usr/bin/restic'] },
  ssh: {
    paths: ['/usr/bin/ssh'],
    packages: { apt: 'openssh-client', apk: 'openssh-client-default', dnf: 'openssh-clients' },
  },
  cron: { paths: ['/usr/sbin/cron', '/usr/sbin/crond', '/usr/sbin/fcron'] },
};

const ALERT_TOOLS: readonly Tool[] = ['curl', 'openssl'];
const RENEWAL_TOOLS: readonly Tool[] = ['openssl'];

const listCopyTools = ({ snapshots }: Profile): Tool[] =>
  snapshots?.copies ? ['restic', ...(parseCopyPlace(snapshots.copies.to)?.kind === 'ssh' ? ['ssh' as const] : [])] : [];

/** The paths that show which of the tools for this profile are installed. */
export function listToolPaths(profile: Profile): string[] {
  const { notify, snapshots, ca } = profile;
  const renews = ca.vault?.renewOnHosts;
  const tools = new Set<Tool>([
    ...(notify ? ALERT_TOOLS : []),
    ...listCopyTools(profile),
    ...(renews ? RENEWAL_TOOLS : []),
    ...(notify || snapshots || renews ? ['cron' as const] : []),
  ]);
  return [...tools].flatMap((tool) => TOOLS[tool].paths);
}

function listTools(profile: Profile, { init, package: { manager } }: HostFacts, action: Action): Tool[] {
  // Alpine's BusyBox includes cron.
  const cron: Tool[] = getInit(init).needsCron && manager === 'apt' ? ['cron'] : [];
  if (action.kind === 'host-notify') return [...ALERT_TOOLS, ...cron];
  if (action.kind === 'host-renewal') return [...RENEWAL_TOOLS, ...cron];
  if (action.kind !== 'host-snapshots') return [];
  return [...(action.files.some(({ path }) => path === COPY_FILE) ? listCopyTools(profile) : []), ...cron];
}

/** Puts one installation of all missing tools before the first action that needs any of them. */
export function withTools({ input: { profile } }: ClusterView, { name, facts }: HostView, actions: Action[]): Action[] {
  const { manager } = facts.package;
  const listMissing = (action: Action) =>
    listTools(profile, facts, action).filter((tool) => TOOLS[tool].paths.every((path) => !facts.files[path]));
  const first = actions.findIndex((action) => listMissing(action).length > 0);
  // With an unknown package manager, the timer's first run reports what is missing.
  if (first < 0 || manager === 'none') return actions;
  const packages = [...new Set(actions.flatMap(listMissing))].map((tool) => TOOLS[tool].packages?.[manager] ?? tool);
  const installation = planAction('install-tools', name, {
    title: t`install ${formatList(packages)}`,
    why: t`The host needs these packages for its scheduled jobs.`,
    commands: [`${getEtcdPackages(manager)?.install} ${packages.join(' ')}`],
    packages,
    manager,
    round: actions[first]?.round,
  });
  return actions.toSpliced(first, 0, ...installation);
}
