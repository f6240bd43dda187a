/** `rescue`: saves the data that is left, and rebuilds the cluster on the hosts that are left. */

import { existsSync } from 'node:fs';
import { readdir, readFile, rename, writeFile } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { WizardError } from '../../base/errors.ts';
import { formatList } from '../../base/format.ts';
import { t } from '../../base/language.ts';
import { quote, quoteAll } from '../../base/quote.ts';
import { getQuorum } from '../../etcd/members.ts';
import { parseSnapshotName } from '../../etcd/snapshot-file.ts';
import type { CommandIo } from '../../frontends/io.ts';
import type { RunEnd } from '../../frontends/run-types.ts';
import { formatLogin } from '../../hosts/service-commands.ts';
import { formatRescueCommand } from '../../plan/recovery.ts';
import type { ProfileFile } from '../../profile/schema.ts';
import { type LoadedProfile, openProfile } from '../../profile/store.ts';
import { canAsk } from '../../runner/confirm.ts';
import { buildConnectOptions, withTransports } from '../../runner/connect-options.ts';
import type { Converge, OperationRequest } from '../../runner/run.ts';
import { ClusterState } from '../../state/cluster.ts';
import { withLastSeen } from '../../state/last-seen.ts';
import { buildRequest as buildMemberChange } from '../members/run.ts';
import { getRescueFolder } from '../snapshots/backups/find.ts';
import { takeSnapshot } from '../snapshots/file/save.ts';
import { listNextSteps } from '../snapshots/restore/run.ts';
import { buildRebuild, type Rescue, type RescueOptions, type Salvage, withHosts } from './rebuild.ts';
import { pickOpen, surveyHosts } from './survey.ts';

/** @throws WizardError `usage` */
export async function buildRequest(
  io: CommandIo,
  loaded: LoadedProfile,
  reference: string,
  options: RescueOptions,
): Promise<OperationRequest> {
  const { name, hosts } = loaded.profile;
  const { over, without = [], takeOver = [] } = options;
  if (over !== undefined && over !== name)
    throw new WizardError('usage', t`--over specifies ${over}, but the cluster is named ${name}.`);
  const unknown = [...without, ...takeOver].find((host) => hosts.every((each) => each.name !== host));
  if (unknown !== undefined)
    throw new WizardError('usage', t`The profile has no host ${unknown}.`, {
      next: [t`Its hosts: ${formatList(hosts)}.`],
    });
  const state = new ClusterState(io.paths.state, name);
  return {
    profile: loaded,
    profileName: reference,
    around: (converge, run) => rescueCluster({ io, loaded, reference, options, state, run }, converge),
  };
}

async function rescueCluster(rescue: Rescue, converge: Converge): Promise<RunEnd> {
  const { loaded, reference, options, run } = rescue;
  const salvage = (await findInterrupted(rescue)) ?? (await saveData(rescue));
  const { gone, survivor, file } = salvage;
  const { hosts } = loaded.profile;
  // Those hosts could form a quorum of the old cluster, unless a member with its ID tells them that they were removed.
  const canSplit = gone.length >= getQuorum(hosts.length);
  // The cluster's ID is in the log.
  const keepsCluster = canSplit && salvage.logProblem === undefined;
  const present = hosts.map(({ name }) => name).filter((name) => !gone.includes(name));
  const first = keepsCluster ? [survivor] : present;
  const takeOver = options.takeOver?.map((name) => `--take-over ${name}`) ?? [];
  const command = [formatRescueCommand(reference, gone, options.over), ...takeOver].join(' ');
  const request = await buildRebuild(rescue, { ...salvage, members: first, canSplit, keepsCluster, command }, converge);
  const { outcome, summary, plan } = await converge(request, run);
  const saved = [t`The data from ${survivor} is saved in:`, `  ${file}`];
  if (outcome === 'declined') return { outcome, summary: [...summary, ...saved] };

  let health = summary;
  const missing = [...gone];
  for (const name of present.filter((each) => !first.includes(each))) {
    const added = await converge(await buildAddition(rescue, name), run);
    if (added.outcome === 'declined') missing.push(name);
    else health = added.summary;
  }
  return {
    outcome: 'healthy',
    summary: [...health, ...listNextSteps(plan), ...saved, ...listFollowUps(rescue, missing)],
  };
}

/** A file that tells a second run why the snapshot was made without the log. */
const getNoLogMarker = (snapshot: string): string => `${snapshot}.without-log`;

/** Once members have been stopped, their data may already lie aside. */
async function findInterrupted({ io, loaded: { profile }, options, state }: Rescue): Promise<Salvage | undefined> {
  const { restore } = await state.read();
  if (!restore?.exchanges) return undefined;
  const folder = getRescueFolder(io, profile.name);
  const snapshots = (await readdir(folder).catch((): string[] => [])).flatMap((name) => {
    const parsed = parseSnapshotName(name);
    return parsed ? { ...parsed, name } : [];
  });
  const [latest] = snapshots.toSorted((a, b) => b.at.getTime() - a.at.getTime());
  if (latest === undefined || !restore.command.startsWith('etcd-wizard rescue '))
    throw new WizardError('preflight', t`A snapshot restore has not finished.`, {
      next: [t`To continue:`, restore.command],
    });
  const wasLeftOut = (name: string) => `${restore.command} `.includes(` --without ${name} `);
  const gone = profile.hosts
    .map(({ name }) => name)
    .filter((name) => wasLeftOut(name) || options.without?.includes(name));
  const file = join(folder, latest.name);
  const survivor = latest.cluster.slice(profile.name.length + 1);
  const marker = getNoLogMarker(file);
  return { gone, survivor, file, logProblem: existsSync(marker) ? await readFile(marker, 'utf8') : undefined };
}

async function saveData({ io, loaded: { profile }, reference, options, state, run }: Rescue): Promise<Salvage> {
  const { interaction, emit, signal } = run;
  const { without = [], over, asks = canAsk(io) } = options;
  const connect = {
    ...buildConnectOptions(io, interaction, signal, options),
    onState: (host: string, progress: 'connecting' | 'connected' | 'failed', detail: string) =>
      emit({ type: 'host', host, state: progress, detail }),
  };
  const hosts = withLastSeen(profile.hosts, await state.read()).filter(({ name }) => !without.includes(name));
  return withTransports(hosts, connect, async (opened) => {
    const gone = await surveyHosts(opened, { profile, state, reference, without, over, asks, signal });
    const folder = getRescueFolder(io, profile.name);
    const left = { ...profile, hosts: profile.hosts.filter(({ name }) => !gone.includes(name)) };
    const place = { folder, folderOption: 'XDG_STATE_HOME' };
    const saved = await takeSnapshot(
      { profile: left, profileName: reference, state, emit, signal },
      pickOpen(opened),
      place,
    );
    // Named like a scheduled backup, so that a second run knows whose data it is.
    const file = join(folder, basename(saved.file).replace(profile.name, `${profile.name}-${saved.member}`));
    if (saved.logProblem !== undefined) await writeFile(getNoLogMarker(file), saved.logProblem);
    await rename(saved.file, file);
    return { gone, survivor: saved.member, file, logProblem: saved.logProblem, unread: saved.unread };
  });
}

/** The host returns to the profile with all its settings. */
async function buildAddition({ io, loaded: before, reference }: Rescue, name: string) {
  const add = (file: ProfileFile) => ({
    ...file,
    hosts: [
      ...file.hosts.filter((host) => host.name !== name),
      ...before.file.hosts.filter((host) => host.name === name),
    ],
  });
  const loaded = await openProfile(io, reference);
  const options = { verb: 'add' as const, member: name, takeOver: [name] };
  const request = await buildMemberChange(io, withHosts(loaded, add), reference, options);
  return { ...request, edit: { apply: add, when: 'signed' as const } };
}

function listFollowUps({ loaded: { profile }, reference }: Rescue, missing: readonly string[]): string[] {
  const additions = profile.hosts
    .filter(({ name }) => missing.includes(name))
    .map((host) => quoteAll(['etcd-wizard', 'member', 'add', reference, host.name, '--address', formatLogin(host)]));
  return [
    '',
    t`Save a new recovery kit:`,
    `  etcd-wizard snapshot save ${quote(reference)} --with-state`,
    ...(additions.length > 0
      ? ['', t`When you have new hosts, add them:`, ...additions.map((each) => `  ${each}`)]
      : []),
  ];
}
