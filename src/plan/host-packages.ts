/**
 * Plans a host's scheduled jobs (backups, alerts, certificate renewal), with the installation of the programs that they
 * need.
 */

import type { HostFacts } from '../base/facts.ts';
import { formatList } from '../base/format.ts';
import { t } from '../base/language.ts';
import { getEtcdPackages } from '../etcd/packages.ts';
import type { Profile } from '../profile/schema.ts';
import { getInit } from '../runtimes/init.ts';
import { planAction } from './action.ts';
import type { JobPlan, Tool } from './host-jobs.ts';
import type { Action } from './types.ts';
import type { ClusterView, HostView } from './view.ts';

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

/** The paths that show which of the tools for this profile are installed. */
export function listToolPaths(profile: Profile, jobs: readonly JobPlan[]): string[] {
  const enabled = jobs.filter((job) => job.isEnabled(profile)).toReversed();
  if (enabled.length === 0) return [];
  const tools = new Set<Tool>([...enabled.flatMap((job) => job.listTools(profile)), 'cron']);
  return [...tools].flatMap((tool) => TOOLS[tool].paths);
}

/** The actions of a host's jobs. One installation of all missing tools comes before the first action that needs any of them. */
export function planJobs(cluster: ClusterView, view: HostView): Action[] {
  const { profile, jobs = [] } = cluster.input;
  const { name, facts } = view;
  const { manager } = facts.package;
  // Without systemd, jobs need cron. Only apt hosts may lack it: Alpine's BusyBox includes it.
  const cron: Tool[] = getInit(facts.init).needsCron && manager === 'apt' ? ['cron'] : [];
  const isMissing = (tool: Tool) => TOOLS[tool].paths.every((path) => !facts.files[path]);
  // kubeadm manages the files of a control plane, so a job that changes them is left out there.
  const jobActions = jobs
    .filter((job) => !(job.changesMember && view.isControlPlane))
    .flatMap((job) =>
      job.plan(cluster, view).map((action) => ({
        action,
        why: job.toolsReason,
        missing: job.isEnabled(profile) ? [...job.listTools(profile, action), ...cron].filter(isMissing) : [],
      })),
    );
  const actions = jobActions.map(({ action }) => action);
  const firstWithMissingTool = jobActions.findIndex(({ missing }) => missing.length > 0);
  // With an unknown package manager, the timer's first run reports what is missing.
  if (firstWithMissingTool < 0 || manager === 'none') return actions;
  const packages = [...new Set(jobActions.flatMap(({ missing }) => missing))].map(
    (tool) => TOOLS[tool].packages?.[manager] ?? tool,
  );
  const installation = planAction('install-tools', name, {
    title: t`install ${formatList(packages)}`,
    why: jobActions[firstWithMissingTool]?.why ?? t`The host needs these packages for its scheduled jobs.`,
    commands: [`${getEtcdPackages(manager)?.install} ${packages.join(' ')}`],
    packages,
    manager,
    round: actions[firstWithMissingTool]?.round,
    ...(jobActions.every(({ action, missing }) => action.isOptional || missing.length === 0) && { isOptional: true }),
  });
  return actions.toSpliced(firstWithMissingTool, 0, ...installation);
}
