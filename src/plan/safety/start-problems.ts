/**
 * Finds the problems that a member of a saved cluster would have at a start. It works out which settings the host's
 * files would give etcd, and compares them with those that the member runs with or that the plan intends. Pure.
 */

import type { ProgramFact } from '../../base/facts.ts';
import { t } from '../../base/language.ts';
import {
  type Expectations,
  findStartProblems,
  refuseStart,
  type StartProblem,
  sortProblems,
} from '../../etcd/next-start/compare.ts';
import { describeNextStart, describeRunning, type ExpectedStart, listValues } from '../../etcd/next-start/describe.ts';
import type { HostTexts } from '../../runtimes/types.ts';
import { isRestore } from '../allowed.ts';
import { getPresentVersion } from '../archive-actions.ts';
import { wasStarted } from '../first-start.ts';
import { renderMemberFiles } from '../member-files.ts';
import type { Action } from '../types.ts';
import type { ClusterView, HostView } from '../view.ts';
import { listWrittenTexts, readHostTexts, toHostTexts } from './host-files.ts';
import { checkTlsFiles } from './tls-files.ts';

export interface PlannedStart {
  /** The host's actions that come before the start. */
  after: readonly Action[];
  /** The plan already checks and reports the change to the host's version of etcd, so that change is expected. */
  isUpgradePlanned: boolean;
  /** The plan adds members to the cluster. */
  addsMembers: boolean;
}

export function listStartProblems(cluster: ClusterView, view: HostView, start: PlannedStart): StartProblem[] {
  const texts = readHostTexts(view, start.after);
  const programs = listPrograms(view, start.after);
  const expectations = listExpectations(cluster, view, start);
  // A "launch" is the command line and environment with which the host's files would start etcd.
  const problems = view.runtime.listLaunches(view, texts).flatMap(({ launch, files }) => {
    const [file = view.layout.confFile] = files;
    // An adopted member that still has its original setup may run as a service of another name.
    if (launch === undefined && view.originalSetup) return [];
    if (launch === undefined) return refuseStart(t`nothing defines etcd’s command`, file);
    const next = describeNextStart({ launch, files, programs, readText: texts.read });
    return [...findStartProblems(next, expectations), ...checkTlsFiles(cluster, view, next, start.after)];
  });
  return sortProblems(problems);
}

const INSTALLS: readonly Action['kind'][] = ['install-package', 'switch-etcd'];

/** The etcd binaries that the host has after these actions. */
function listPrograms(view: HostView, actions: readonly Action[]): ProgramFact[] {
  const { facts, binary, version, rollbackTarget } = view;
  const planned = { path: binary, exists: true, version };
  const present = [...(facts.launch?.programs ?? []), ...(facts.etcd ? [{ ...facts.etcd, exists: true }] : [])];
  const getsPlannedBinary = rollbackTarget !== undefined || actions.some(({ kind }) => INSTALLS.includes(kind));
  return getsPlannedBinary ? [planned, ...present] : present;
}

function listExpectations(cluster: ClusterView, view: HostView, start: PlannedStart): Expectations {
  const { profile, observed } = cluster.input;
  const { process, layout, facts, hasStarted: hasOwnWal, originalSetup } = view;
  const presentFiles = readHostTexts(view, []);
  const renderedFiles = renderMemberFiles(cluster, view).files;
  const writtenFiles = listWrittenTexts(start.after);
  // A start may have the profile's settings, or those of an intermediate stage that this plan writes.
  const stageFiles = writtenFiles.length > 0 ? [...renderedFiles, ...writtenFiles] : [];
  const intended = [stageFiles, renderedFiles].flatMap((files) => describeStartWith(view, toHostTexts(files)) ?? []);
  const running = process && describeRunning(process, { readText: presentFiles.read });
  const runningVersion = observed?.versions?.[view.name] ?? getPresentVersion(view);
  const acceptable: ExpectedStart[] = [...intended];
  if (originalSetup) acceptable.push({ settings: originalSetup.settings });
  // kubeadm's manifest is the intended state, and after a restore's stop there is no process to compare it with.
  if (view.isControlPlane && isRestore(cluster.input)) acceptable.push(describeStartWith(view, presentFiles) ?? {});
  if (start.isUpgradePlanned) acceptable.push({ version: view.version });
  if (process === undefined) {
    // A stopped member may start with any version that another member runs. If those are unknown, only with its own.
    const versions = Object.values(observed?.versions ?? { own: runningVersion });
    acceptable.push(describePresentAddresses(view, presentFiles), ...versions.map((version) => ({ version })));
  }
  // The running process does not use the files that are in its data directory now.
  const isDataReplaced = process !== undefined && facts.dataDirs[layout.dataDir]?.notUsedBy?.includes(process.pid);
  let data: Expectations['data'];
  if (isDataReplaced) data = { state: 'replaced', path: layout.dataDir };
  else if (wasStarted(cluster, view) && !hasOwnWal) data = { state: 'lost', path: layout.walDir ?? layout.dataDir };
  return {
    running: running && { ...running, version: runningVersion },
    planned: acceptable,
    // The plan replaces the data of a host that joins, is restored or is taken over, so its state does not matter.
    data: view.getsNewData || view.takeOver ? undefined : data,
    isFirstStart: !hasOwnWal && process === undefined,
    isAlone: !start.addsMembers && profile.hosts.length === 1 && (observed?.members.length ?? 1) === 1,
  };
}

/** The settings that these files give the member. */
function describeStartWith(view: HostView, texts: HostTexts): ExpectedStart | undefined {
  const [{ launch, files } = {}] = view.runtime.listLaunches(view, texts);
  const next = launch && files && describeNextStart({ launch, files, programs: [], readText: texts.read });
  return next && { settings: listValues(next), user: next.user && [next.user.value] };
}

/** During a move, a stopped member first starts at the addresses that it had. */
function describePresentAddresses(view: HostView, present: HostTexts): ExpectedStart {
  const { confFile, unitFile = '', stagedConfFile = '' } = view.layout;
  const ownFiles = [confFile, unitFile, stagedConfFile].flatMap((path) => present.read(path) ?? []);
  const { settings = {} } = describeStartWith(view, toHostTexts(ownFiles)) ?? {};
  const urls = Object.entries(settings).filter(([flag]) => flag.endsWith('-urls'));
  return { settings: Object.fromEntries(urls), isPartial: true };
}
