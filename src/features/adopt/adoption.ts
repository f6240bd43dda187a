/**
 * The two steps of an adoption, shared by the `adopt` command and the app: reading a cluster, and saving it as a
 * profile. A "replay" is the later run that makes the hosts match that profile. A "recovered" cluster is one that
 * etcd-wizard built, and whose profile this computer has lost.
 */

import { join } from 'node:path';
import type { FirstRepair, RunningCluster } from '../../../components/services.ts';
import { cleanLine } from '../../base/clean.ts';
import { WizardError } from '../../base/errors.ts';
import { formatList } from '../../base/format.ts';
import { t } from '../../base/language.ts';
import { canServeBoth } from '../../etcd/versions.ts';
import type { CommandIo } from '../../frontends/io.ts';
import { openTransports } from '../../hosts/connect.ts';
import { resolveAddresses } from '../../hosts/resolve.ts';
import { parseHop } from '../../hosts/ssh-target.ts';
import { listNoticeableChanges } from '../../plan/adopted.ts';
import { asReadOnly, type Interaction } from '../../plan/interaction.ts';
import { signsAfterLogin } from '../../profile/authority.ts';
import { NAME_RULE, PROFILE_NAME } from '../../profile/names.ts';
import { parseProfile } from '../../profile/parse.ts';
import type { Profile, ProfileFile } from '../../profile/schema.ts';
import { ProfileStore } from '../../profile/store.ts';
import { type AccessOptions, buildConnectOptions } from '../../runner/connect-options.ts';
import { getLayout } from '../../runtimes/index.ts';
import { buildMemberSettings } from '../../runtimes/settings.ts';
import { ClusterState } from '../../state/cluster.ts';
import { writeAtomic } from '../../state/files.ts';
import { saveLastApplied } from '../../state/last-applied.ts';
import { type AdoptedCluster, readCluster } from './adopt.ts';
import { nameProfile } from './build-profile.ts';
import { AdoptionError } from './error.ts';
import type { FoundCa } from './find-ca.ts';
import { findFirstRepair } from './first-repair.ts';
import { VAULT_CA_HERE } from './vault-settings.ts';

export interface AdoptionRequest extends AccessOptions {
  hosts: readonly string[];
  /** Files on this computer with the keys of CAs that the members trust. */
  caKey: readonly string[];
  interaction: Interaction;
  signal: AbortSignal;
  onReading(host: string): void;
}

/** @throws WizardError `unsupported` with the reasons why the cluster cannot be adopted; `usage` for an invalid SSH host */
export async function readRunningCluster(
  io: CommandIo,
  { hosts, caKey, interaction, signal, onReading, ...access }: AdoptionRequest,
): Promise<RunningCluster> {
  const connectOptions = {
    ...buildConnectOptions(io, asReadOnly(interaction), signal, access),
    onState: (host: string, phase: string) => {
      if (phase === 'connected') onReading(host);
    },
  };
  try {
    const cluster = await readCluster({
      hosts: hosts.map(parseHost),
      connect: (each) => openTransports(each, connectOptions),
      resolve: resolveAddresses,
      keyFiles: caKey,
      ask: async ({ retry, prompt }) =>
        !retry && io.secrets.caPassphrase !== undefined
          ? io.secrets.caPassphrase
          : interaction.secret({ id: 'existing-ca', kind: 'ca-passphrase', prompt, retry }),
      environment: io.environment,
      signal,
      now: Date.now,
    });
    return describeCluster(io, cluster);
  } catch (thrown) {
    if (!(thrown instanceof AdoptionError)) throw thrown;
    throw new WizardError('unsupported', t`This cluster cannot be adopted in its current state.`, {
      why: thrown.problems.map(cleanLine).join('\n'),
      next: [t`Nothing was changed.`],
    });
  }
}

/** Splits the SSH logins that the user typed into one field. */
export const splitLogins = (text: string): string[] => text.split(/[\s,]+/).filter(Boolean);

/** Splits the paths that the user typed into one field. Only commas separate them, because a path may have spaces. */
export const splitPaths = (text: string): string[] =>
  text
    .split(',')
    .map((path) => path.trim())
    .filter(Boolean);

function parseHost(text: string): ReturnType<typeof parseHop> {
  try {
    return parseHop(text.trim());
  } catch (cause) {
    if (cause instanceof WizardError && cause.code === 'usage') throw cause;
    throw new WizardError('usage', t`"${text}" is not a valid SSH host.`, {
      why: t`Expected user@host, host, or user@host:port.`,
      next: ['etcd-wizard adopt pi@10.0.11.1 --name homelab'],
      cause,
    });
  }
}

/**
 * Summarizes the cluster for the user.
 * @throws AdoptionError if the profile built from it is invalid
 */
function describeCluster(io: CommandIo, cluster: AdoptedCluster): RunningCluster {
  const { file, members, unreadMembers, droppedSettings } = cluster;
  const isControlPlane = members.some(({ running }) => running.isControlPlane);
  const parsed = parseProfile(file);
  if (!parsed.ok)
    throw new AdoptionError(parsed.problems.map(({ field, expected }) => t`${field}: a profile requires ${expected}.`));
  // A repair that the user should make first, if the cluster needs one.
  const repair = findFirstRepair(cluster, parsed.profile, Date.now());
  return {
    name: file.name,
    ...(cluster.isRecovered && { isRecovered: true }),
    ...(repair && { repair }),
    members: members.map(({ running, listEntry, address }) => ({
      name: listEntry.name,
      address,
      version: running.version,
      service: running.service,
      dataDir: running.dataDir,
    })),
    failed: unreadMembers.map(({ listEntry }) => listEntry.name),
    // A replay does not change the settings of a control plane, which kubeadm manages.
    changes: [...new Set([...droppedSettings, ...(isControlPlane ? [] : listChanges(parsed.profile, cluster))])],
    about: [
      ...(repair ? [repair.text] : []),
      ...describeFailed(cluster),
      ...describeMissingKeys(cluster, repair),
      ...(cluster.isListUnconfirmed
        ? [t`The member list comes from the hosts’ files. It is checked once the cluster responds.`]
        : []),
      ...(repair ? [] : [describeReplay(cluster, isControlPlane)]),
      ...describeSwitchToTls(cluster),
    ],
    save: (name) => saveCluster(io, cluster, name),
  };
}

function describeSwitchToTls({ file, members }: AdoptedCluster): string[] {
  if (!file.etcd?.plainHttp) return [];
  if (members.every(({ running }) => canServeBoth(running.version)))
    return [t`Members and clients switch from http to https. Clients can use both until you turn off http.`];
  return [
    t`Members and clients switch from http to https. This etcd version cannot serve both to clients; the plan explains how to choose.`,
  ];
}

function describeReplay({ isRecovered }: AdoptedCluster, isControlPlane: boolean): string {
  if (isControlPlane)
    return t`This etcd belongs to a Kubernetes control plane: kubeadm still manages its settings, version and members, and a replay does not change its manifests. The wizard handles health checks, diagnosis, certificates, backups and restores.`;
  if (isRecovered) return t`etcd-wizard built this cluster: a replay changes only what differs from the profile.`;
  return t`Applying the profile (replay) keeps the data, names, addresses and membership. It replaces the configuration, certificates and service, one member at a time.`;
}

function describeFailed({ unreadMembers, isRecovered }: AdoptedCluster): string[] {
  if (unreadMembers.length === 0) return [];
  if (isRecovered)
    return unreadMembers.map(({ listEntry, reason = '' }) => t`${listEntry.name} was not read: ${cleanLine(reason)}`);
  const names = unreadMembers.map(({ listEntry }) => listEntry.name);
  return [
    t`${formatList(names, t`does`, t`do`)} not serve requests. You can replace members right away, before a replay.`,
  ];
}

function describeMissingKeys({ file, ca }: AdoptedCluster, repair: FirstRepair | undefined): string[] {
  // Vault keeps its CA's key, and a cluster without TLS has no CA.
  if (signsAfterLogin(file) || ca === undefined) return [];
  if (repair?.kind === 'new-ca') return [];
  return ca.casWithoutKey.map(
    (name) =>
      t`No member has the key of the CA "${name}", so no certificates can be issued. If you have the key file, pass it with --ca-key. If it is lost, use "certs rotate-ca" to switch to a new CA.`,
  );
}

/** The changes of the members' settings that a replay would make and that the user may notice. */
const listChanges = (profile: Profile, { members }: AdoptedCluster): string[] =>
  members.flatMap(({ running, listEntry }) => {
    const host = profile.hosts.find((each) => each.name === listEntry.name);
    if (host === undefined) return [];
    const layout = getLayout(profile, { name: host.name, init: running.facts.init });
    // Any token will do: a change of the initial-… flags is not reported.
    const settings = buildMemberSettings(profile, host, { version: running.version, token: '', layout });
    return listNoticeableChanges(running.settings, Object.fromEntries(settings));
  });

/**
 * @returns the profile's path
 * @throws WizardError as {@link assertNameFree}
 */
export async function saveCluster(
  io: Pick<CommandIo, 'paths'>,
  {
    ca,
    client,
    adopted,
    file,
    vaultCa,
    copySecrets,
    record,
  }: Pick<AdoptedCluster, 'client' | 'adopted' | 'file' | 'vaultCa' | 'copySecrets' | 'record'> & {
    ca?: Pick<FoundCa, 'trusted' | 'keys'>;
  },
  name: string,
): Promise<string> {
  await assertNameFree(io, name);
  const state = new ClusterState(io.paths.state, name);
  const namedFile: ProfileFile = nameProfile(file, name, state.folder);
  // The order makes an interrupted run harmless. The adoption record comes first, because it lets another attempt reuse the
  // name. The profile comes last, because it takes the name for good.
  await state.saveAdopted(adopted, Date.now());
  for (const anchor of ['client', 'peer'] as const) {
    const certificatePem = ca?.trusted[anchor];
    if (certificatePem !== undefined) await state.saveCa(anchor, { certificatePem, keyPem: ca?.keys[anchor] });
  }
  if (client) await state.clients.save(client);
  if (record) await saveLastApplied(state, record);
  if (copySecrets) await state.copies.save(copySecrets);
  if (vaultCa !== undefined) await writeAtomic(join(state.folder, VAULT_CA_HERE), vaultCa, 0o600);
  return new ProfileStore(io.paths.config).save(namedFile);
}

/** @throws WizardError `bad-input` if this computer has a profile or a cluster of that name; `usage` for an invalid name */
export async function assertNameFree(io: Pick<CommandIo, 'paths'>, name: string): Promise<void> {
  const store = new ProfileStore(io.paths.config);
  if (!PROFILE_NAME.test(name))
    throw new WizardError('usage', t`"${cleanLine(name).slice(0, 80)}" is not a valid profile name. ${NAME_RULE}`);
  const state = await new ClusterState(io.paths.state, name).read();
  const hasProfile = await store.has(name);
  // An interrupted adoption leaves a state folder without a profile. Another attempt may overwrite it.
  const hasAdoptionRecord = state.adopted !== undefined;
  const hasClusterState = state.bootstrappedAt !== undefined || state.ca.client !== undefined;
  if (!hasProfile && (hasAdoptionRecord || !hasClusterState)) return;
  throw new WizardError('bad-input', t`A cluster named ${name} already exists on this computer.`, {
    next: [
      t`Choose another name:`,
      'etcd-wizard adopt … --name NAME',
      t`List the existing profiles:`,
      'etcd-wizard profile list',
    ],
  });
}
