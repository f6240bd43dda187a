/**
 * `handoff KIND --disconnect`: moves a program's etcd files aside on its hosts, and removes those hosts from the profile. That
 * needs only the program's hosts, so it also works while the cluster is down or gone. Then their certificate is revoked.
 */
import { WizardError, withResumeCommand } from '../../../base/errors.ts';
import { formatList, formatStamp } from '../../../base/format.ts';
import { t } from '../../../base/language.ts';
import { recordField } from '../../../engine/applied-record.ts';
import { performAction } from '../../../engine/perform.ts';
import type { CommandIo } from '../../../frontends/io.ts';
import { DECLINED, type RunEnd } from '../../../frontends/run-types.ts';
import { planAction } from '../../../plan/action.ts';
import { warn } from '../../../plan/finding.ts';
import type { RunContext } from '../../../plan/interaction.ts';
import {
  CLIENT_TITLES,
  type ClientHost,
  type ClientKind,
  getOwnClient,
  listConnected,
  listConsumerHosts,
} from '../../../profile/consumers.ts';
import type { ProfileFile } from '../../../profile/schema.ts';
import { openProfile, ProfileStore } from '../../../profile/store.ts';
import { type AccessOptions, buildConnectOptions, withTransports } from '../../../runner/connect-options.ts';
import { createOwnFileError } from '../../../runner/profile-edit.ts';
import { SharedRecord } from '../../../runner/shared-record.ts';
import { createEmptyPlan, runStandalone, withMembers } from '../../../runner/standalone.ts';
import { ClusterState } from '../../../state/cluster.ts';
import { type Copy, needsCertificate } from './copies.ts';
import { Disconnector } from './disconnector.ts';
import { formatDisconnectCommand } from './plan.ts';
import { revokeDropped } from './revoke-dropped.ts';
import { readHosts } from './run.ts';

interface DisconnectOptions extends AccessOptions {
  program: ClientKind;
  /** As for `--hosts`. Default: all of the program's hosts. */
  hosts?: string | undefined;
  dryRun?: boolean;
}

/** @returns the exit code: 0, or with `--dry-run` as for `plan` */
export const runDisconnect = (io: CommandIo, name: string, options: DisconnectOptions): Promise<number> =>
  runStandalone(io, name, options, disconnect);

/** @throws WizardError `usage` without hosts, `bad-input` for a profile that is the user's own file */
export async function disconnect(
  io: CommandIo,
  name: string,
  options: DisconnectOptions,
  run: RunContext,
): Promise<RunEnd> {
  const { program: kind } = options;
  const title = CLIENT_TITLES[kind];
  const loaded = await openProfile(io, name);
  const { profile } = loaded;
  const profileHosts = listConsumerHosts(profile, kind);
  const namedHosts = options.hosts === undefined ? profileHosts : readHosts(profile, options.hosts);
  const hosts = namedHosts.map((host) => profileHosts.find(({ address }) => address === host.address) ?? host);
  if (hosts.length === 0)
    throw new WizardError('usage', t`The profile lists no ${kind} hosts.`, {
      next: [t`To remove files from a host anyway, name it after --disconnect.`],
    });
  const stayingHosts = profileHosts.filter((host) => !hosts.includes(host));
  const changesProfile = stayingHosts.length < profileHosts.length;
  const edit = (file: ProfileFile) => withoutHosts(file, kind, hosts);
  const command = formatDisconnectCommand({ profile, profileName: name }, kind, hosts);
  // etcd-wizard edits only the profiles that it stores itself.
  if (changesProfile && !loaded.stored)
    throw createOwnFileError(loaded, [t`Remove these hosts under consumers in the file, then run:`, command]);

  const state = new ClusterState(io.paths.state, profile.name);
  const shared = new SharedRecord(io.paths, run.signal, profile);
  const connect = buildConnectOptions(io, run.interaction, run.signal, options, undefined, shared);
  const connected = listConnected(profile).find((each) => each.kind === kind);
  const isSetUp = (await state.read()).bootstrappedAt !== undefined;
  // Only the members' record shows what another computer has copied with `--install`. A login reads it.
  if (changesProfile && isSetUp && !connected) await withTransports(profile.hosts, connect, async () => undefined);
  const records = (await state.installedClients.read()).filter(
    (record) => record.kind === kind && hosts.some((host) => host.name === record.host),
  );
  const client = connected?.client ?? records[0]?.certificate?.client ?? getOwnClient(kind);
  // A copy is a client's files on one host. A host without a record gets one too, because another computer may have installed it.
  const copies = hosts.flatMap((host): Copy[] => {
    const hostRecords = records.filter((record) => record.host === host.name);
    // The disconnector skips copies that are not connected, so all of these are marked as connected.
    const copy = { kind, host, isConnected: true, isHostsOwn: false, isRevoked: false };
    // A Prometheus that has moved to the metrics port still has the files of its client.
    const keepsFormerFiles =
      kind === 'prometheus' && profile.certificates.clients.some(({ commonName }) => commonName === client);
    const usedClient = needsCertificate(profile, kind, host) || keepsFormerFiles ? client : undefined;
    return (hostRecords.length > 0 ? hostRecords : [undefined]).map((record) => ({
      ...copy,
      client: usedClient,
      record,
    }));
  });
  // No member is connected yet, so the disconnector opens all connections itself. That is why the last arguments here
  // and of `extendPlan` are empty.
  const disconnector = new Disconnector(
    { io: { ...io, signal: run.signal }, profile, profileName: name, state, connect },
    copies,
    [],
  );
  try {
    const plan = await disconnector.extendPlan(run, createEmptyPlan(profile.name), new Map());
    const edits = changesProfile ? planProfileEdit(title, hosts) : [];
    plan.actions.push(...edits);
    const hadCertificate = copies.some((copy) => copy.client !== undefined && (connected || copy.record));
    const revokes = changesProfile && hadCertificate && isSetUp;
    if (revokes) plan.findings.push(warnOfRevocation(client, stayingHosts));
    run.emit({ type: 'plan', plan });
    const listMissed = () => disconnector.warnings.flatMap(({ id, isUndone }) => (isUndone ? id : []));
    if (plan.actions.length === 0) {
      const summary = [t`Nothing was changed.`, ...(await disconnector.conclude())];
      return { outcome: 'nothing-to-do', summary, undone: listMissed() };
    }
    const isShownAgain = false;
    if (!(await run.interaction.acceptPlan(plan, isShownAgain))) return DECLINED;
    // The set receives the hosts that were changed, which this command does not need.
    await disconnector.apply(run, plan, formatStamp(Date.now()), new Set());
    await shared.prepareChange(profile);
    // The record of a revoked copy stays as it is, in case the host returns to the profile.
    await state.installedClients.save(
      records.filter(({ isRevoked }) => !isRevoked).map((each) => ({ ...each, isGone: true })),
    );
    for (const action of edits)
      await performAction(action, run, async () => {
        await new ProfileStore(io.paths.config).record(loaded, edit);
        // The run that revokes the certificate updates the members' record.
        if (revokes) return undefined;
        const { profile: editedProfile } = await openProfile(io, name);
        const change = { state, profile: editedProfile, path: ['consumers', kind], version: io.version };
        // The members' record of the profile is updated too. If no member can be reached, the next replay does that.
        await withMembers(editedProfile, connect, run, (members) =>
          recordField(members, change, run).then(() => shared.write(profile, members)),
        ).catch(() => undefined);
        return undefined;
      });

    const isPartial = disconnector.warnings.length > 0;
    const headline = isPartial
      ? t`${title} is disconnected, but some of its files remain.`
      : t`${title} is disconnected on ${formatList(hosts)}.`;
    const summary = [headline, ...(await disconnector.conclude())];
    const missed = listMissed();
    if (!revokes) return { outcome: 'saved', summary, undone: missed };
    // A replay finishes a revocation, but no longer knows the hosts whose files stay.
    io.outcomes?.setReplayCompletes(missed.length > 0 ? 'never' : 'once-begun');
    const revocation = await revokeDropped(io, name, options, run);
    const undone = [...missed, ...(revocation.undone ?? [])];
    return { outcome: 'saved', summary: [...summary, '', ...revocation.summary], undone };
  } catch (thrown) {
    throw withResumeCommand(thrown, command);
  } finally {
    await disconnector.close();
  }
}

const planProfileEdit = (program: string, hosts: readonly ClientHost[]) =>
  // "controller" is this computer.
  planAction('client-files', 'controller', {
    title: t`remove ${program} on ${formatList(hosts)} from the profile`,
    why: t`Otherwise a replay would connect it again.`,
    program,
    files: [],
  });

const warnOfRevocation = (client: string, staying: readonly ClientHost[]) =>
  warn('access-revoked', [], {
    what: t`The certificates of ${client} are revoked.`,
    why: staying.length > 0 ? t`A new one is installed on ${formatList(staying)} first.` : '',
    isLoss: true,
  });

function withoutHosts(file: ProfileFile, kind: ClientKind, removedHosts: readonly ClientHost[]): ProfileFile {
  const consumers = file.consumers?.map((consumer) => {
    if (typeof consumer === 'string' || consumer.kind !== kind) return consumer;
    const members = consumer.members?.filter((name) => !removedHosts.some((host) => host.name === name));
    const hosts = consumer.hosts?.filter(({ address }) => !removedHosts.some((host) => host.address === address));
    // Without hosts, the entry is only the program's name.
    if (!members?.length && !hosts?.length) return kind;
    return { ...consumer, ...(members && { members }), ...(hosts && { hosts }) };
  });
  return { ...file, consumers };
}
