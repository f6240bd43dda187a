/**
 * Fixes that only the doctor requests, beyond the cluster's own files: clocks, foreign drop-ins that override the member's
 * settings, folders that its user cannot enter, members that still run with older settings. A replay changes none of these. Pure.
 */

import { posix } from 'node:path';
import { findTrueClock, getClockError } from '../../base/clocks.ts';
import { formatList } from '../../base/format.ts';
import { t } from '../../base/language.ts';
import { quoteAll } from '../../base/quote.ts';
import { formatOwnCommand } from '../../base/retry.ts';
import type { Remediation } from '../../doctor/fix/remediation.ts';
import type { Operation } from '../../engine/options.ts';
import { toVariableName } from '../../etcd/setting.ts';
import { planAction } from '../../plan/action.ts';
import { note, type PreflightFinding } from '../../plan/finding.ts';
import { getAsidePath } from '../../plan/foreign-etcd.ts';
import { renderMemberFiles } from '../../plan/member-files.ts';
import type { OperationPlan } from '../../plan/operation.ts';
import { isLostAtBoot, leadsTo } from '../../plan/preflight/names.ts';
import { getClockCommands } from '../../plan/preflight/time-service.ts';
import type { Action } from '../../plan/types.ts';
import type { ClusterView, HostView } from '../../plan/view.ts';
import { checkExtraArgs } from '../../profile/extra-args.ts';
import { ALL_FIELDS } from '../../profile/owned-fields.ts';
import { createRenewal } from '../certs/renew/operation.ts';
import { NAME_FINDINGS, noteNamesFirst, planNames, WRITE_NAMES } from './write-names.ts';

export interface Fix {
  /** Certificates only: those that are due, or all. */
  renew?: 'due' | 'all';
  /** Verified faults outside the cluster's own files. */
  remediation?: Remediation;
  /** Adds the members' names to their /etc/hosts. */
  writesNames?: true;
  /** The doctor asks for the renewal, and may have more to fix afterward. */
  isOfDoctor?: true;
}

/** @returns undefined for a replay */
export function createFix(
  profileName: string,
  { renew, remediation, writesNames, isOfDoctor }: Fix,
): Operation | undefined {
  if (renew === 'due' && isOfDoctor)
    return { ...createRenewal(profileName, renew), afterSigning: formatFix(profileName) };
  if (renew) return createRenewal(profileName, renew);
  if (remediation) return createRepair(profileName, remediation);
  return writesNames && { owns: ALL_FIELDS, allowed: {}, plan: WRITE_NAMES };
}

const formatFix = (profileName: string): string => formatOwnCommand(['doctor', profileName], { '--fix': true });

const createRepair = (profileName: string, remediation: Remediation): Operation => ({
  allowed: {
    repairs: true,
    ...(remediation.peerTls && { peerUrls: 'https' }),
  },
  plan: planRepair(remediation),
  afterSigning: formatFix(profileName),
  // A replay stops at peers without TLS.
  ...(remediation.peerTls && { resume: formatFix(profileName) }),
});

const planRepair = (remediation: Remediation): OperationPlan => ({
  unblock: (cluster, findings) => planObstaclesFirst(cluster, remediation, findings),
  prepareHost: (cluster, view) => planMemberFixes(cluster, remediation, view),
});

/** Preflight stops at them: certificates issued by a wrong clock are wrong, too, and members dial each other by name. */
const OBSTACLES: ReadonlySet<string> = new Set(['clock-skew', ...NAME_FINDINGS]);

function planObstaclesFirst(cluster: ClusterView, remediation: Remediation, findings: readonly PreflightFinding[]) {
  const others = findings.filter(({ id }) => !OBSTACLES.has(id));
  if (others.some(({ severity }) => severity === 'stop')) return undefined;
  const clocks = cluster.hosts.flatMap((view) => planClockFixes(cluster, remediation, view));
  const names = cluster.hosts.flatMap((view) => planNameFixes(cluster, remediation, view));
  const actions = [...clocks, ...names];
  if (actions.length === 0) return undefined;
  const listHosts = (steps: readonly Action[]) => steps.map(({ host }) => host);
  const first = [
    ...(clocks.length === 0
      ? []
      : [
          note('clocks-first', listHosts(clocks), {
            what: t`The clock on ${formatList(listHosts(clocks))} will be set first.`,
            why: t`Certificate validation depends on a correct clock. The remaining steps are planned and shown afterward.`,
          }),
        ]),
    ...(names.length === 0 ? [] : [noteNamesFirst(names)]),
  ];
  return { findings: [...others, ...first], actions, unfinished: true as const };
}

function planClockFixes(cluster: ClusterView, { clocks }: Remediation, view: HostView): Action[] {
  const { name, facts } = view;
  const { service, unit, synchronised } = facts.clock;
  if (!clocks.includes(name)) return [];
  const off = getClockError(facts.clock, findTrueClock(cluster.hosts.map((each) => each.facts.clock)));
  if (off === 0) return [];
  const commands = [
    // By the difference, which stays true until the plan is accepted.
    ...(service === undefined || synchronised === false
      ? [`date -s "@$(($(date +%s) + ${Math.round(-off / 1000)}))"`]
      : []),
    // The choice of a time service is left to the user.
    ...((service ?? unit) === undefined ? [] : getClockCommands({ ...facts, privilege: 'root' })),
  ];
  return planAction('mend', name, {
    id: `clock:${name}`,
    title: t`set the clock, which is ${Math.round(Math.abs(off) / 1000)} s ${off < 0 ? t`behind` : t`ahead`}: ${commands.join('; ')}`,
    why: t`Members and clients validate certificates against their own clocks.`,
    commands,
  });
}

/** Opens folders that the member's user cannot enter, except those that directly contain files of this cluster. */
function planFolderFixes(remediation: Remediation, { name, layout }: HostView): Action[] {
  const own = new Set(layout.folders.map(({ path }) => path));
  const used = [...own, layout.confFile, layout.certificateRoot];
  const closed = remediation.closed.filter(
    ({ host, path }) =>
      host === name &&
      path !== '/' &&
      !HOME.test(path) &&
      posix.normalize(path) === path &&
      !own.has(path) &&
      used.some((each) => each.startsWith(`${path}/`)),
  );
  return [...new Set(closed.map(({ path }) => path))].flatMap((path) => {
    const command = quoteAll(['chmod', 'o+x', path]);
    return planAction('mend', name, {
      id: `passable:${name}:${path}`,
      title: t`allow users to traverse ${path}: ${command}`,
      why: t`The member’s user must traverse it to reach its files; permission to list it is unchanged.`,
      commands: [command],
    });
  });
}

/**
 * Lines of /etc/hosts come before the answers of name servers, and etcd reads them without a restart. Once one host needs them, they are
 * also written where the next boot would lose a name.
 */
function planNameFixes(cluster: ClusterView, { names = [] }: Remediation, view: HostView): Action[] {
  const isNeeded = cluster.hosts.some((target) =>
    target.host.dnsNames.some(
      (name) =>
        (names.includes(view.name) && !leadsTo(target, view.facts.resolves[name])) ||
        (names.length > 0 && isLostAtBoot(view, target, name)),
    ),
  );
  return isNeeded ? planNames(cluster, view) : [];
}

/** Home folders stay closed: the data should move elsewhere instead. */
const HOME = /^(?:\/root|\/home|\/run\/user)(?:\/|$)/;

/** Drop-ins that override a setting of this cluster's file. */
function findOverridingDropIns(cluster: ClusterView, { effective }: Remediation, view: HostView): string[] {
  const { layout, name } = view;
  const given = effective[name];
  const dropIns = view.runtime.listOverrides(view);
  if (given === undefined || dropIns.length === 0) return [];
  const { variables } = renderMemberFiles(cluster, view);
  const values = new Map(given.map(({ flag, value, from }) => [toVariableName(flag), { value, from, flag }]));
  const wrong = [...values, ...Object.keys(variables).map((each) => [each, values.get(each)] as const)].filter(
    ([variable, found]) =>
      !variable.startsWith('ETCD_INITIAL_') &&
      variable.startsWith('ETCD_') &&
      found?.value !== variables[variable] &&
      // Settings that a profile may set itself, such as a log level, are left alone.
      (variables[variable] !== undefined || (found !== undefined && checkExtraArgs({ [found.flag]: '' }).length > 0)),
  );
  if (wrong.length === 0) return [];
  const places = wrong.map(([, found]) => found?.from.replace(/:\d+$/, '') ?? '');
  const named = dropIns.filter((path) => places.includes(path));
  // The value is from a file that a drop-in loads, or missing because a drop-in removed our file: any of them may be the cause.
  const elsewhere = places.some((path) => path !== layout.confFile && !dropIns.includes(path));
  return elsewhere ? dropIns : named;
}

/** Drop-ins that the doctor reported and that still exist. */
const findReportedDropIns = ({ dropIns = [] }: Remediation, view: HostView): string[] =>
  dropIns
    .filter(({ host, path }) => host === view.name && view.runtime.listOverrides(view).includes(path))
    .map(({ path }) => path);

/** Fixes of one host that come before its files are written, and reasons to restart a running member after them. */
function planMemberFixes(
  cluster: ClusterView,
  remediation: Remediation,
  view: HostView,
): { actions: Action[]; restart: string[] } {
  const { name } = view;
  const dropIns = [
    ...new Set([...findOverridingDropIns(cluster, remediation, view), ...findReportedDropIns(remediation, view)]),
  ];
  const aside = dropIns.flatMap((from) => {
    const to = getAsidePath(view, from, cluster.input.stamp);
    return planAction('move-aside', name, {
      id: `move-aside:${name}:${from}`,
      title: t`move ${from} aside`,
      why: t`It overrides this cluster’s configuration; nothing is deleted.`,
      commands: [quoteAll(['mv', from, to]), 'systemctl daemon-reload'],
      from,
      to,
    });
  });
  return {
    actions: [...planClockFixes(cluster, remediation, view), ...planFolderFixes(remediation, view), ...aside],
    restart: [
      ...(dropIns.length > 0 ? [t`${formatList(dropIns)} overrode its settings`] : []),
      ...remediation.restarts.filter(({ host }) => host === name).map(({ reason }) => reason),
    ],
  };
}
