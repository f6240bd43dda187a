/**
 * Reads the shared record (state/shared/entries.ts) at each login to a member, merges it with the state folder, and
 * writes it back. One instance serves the connections of one command.
 */

import { join } from 'node:path';
import { uniq } from 'es-toolkit/array/uniq';
import { t } from '../base/language.ts';
import { createQueue } from '../base/parallel.ts';
import type { ConnectHost } from '../hosts/connect.ts';
import type { RecordReader } from '../hosts/password-gate.ts';
import { readHostFile } from '../hosts/read-file.ts';
import type { Transport } from '../hosts/transport.ts';
import { SHARED_RECORD_FILE } from '../plan/applied/shared-file.ts';
import type { Profile } from '../profile/schema.ts';
import { listFolder } from '../state/files.ts';
import type { ControllerPaths } from '../state/paths.ts';
import type { Entries } from '../state/shared/entries.ts';
import type { WithheldEntry } from '../state/shared/kinds.ts';
import { listClusters } from '../state/withheld.ts';

/** A host that one member lists as withheld, although most members have not confirmed that. */
export interface Suspect {
  cluster: string;
  host: WithheldEntry;
  reportedBy: string;
}

/** A host that hangs must not hold up the login for long. */
const READ_TIMEOUT_MS = 10_000;

export class SharedRecord implements RecordReader {
  readonly #paths: ControllerPaths;
  readonly #signal: AbortSignal;
  readonly #ownProfile: Profile | undefined;
  #profiles: Promise<Profile[]> | undefined;
  /** By cluster and member: the text of its file. */
  readonly #texts = new Map<string, Map<string, string>>();
  readonly #unmerged = new Set<Profile>();
  readonly #suspects = new Map<string, Suspect[]>();
  readonly #enqueue = createQueue();

  /** @param profile the command's own, which may not be saved. Its hosts are the members whose majority counts */
  constructor(paths: ControllerPaths, signal: AbortSignal, profile?: Profile) {
    this.#paths = paths;
    this.#signal = signal;
    this.#ownProfile = profile;
  }

  async listFellows({ name, address }: ConnectHost): Promise<ConnectHost[]> {
    const hasAddress = (host: { address: string }) => host.address === address;
    const hasHost = ({ hosts, consumers }: Profile) =>
      hosts.some(hasAddress) || consumers.some((each) => typeof each === 'object' && each.hosts.some(hasAddress));
    // The command's own cluster also counts for a host that its profile no longer lists.
    const clusters = (await this.#listProfiles()).filter((each) => each === this.#ownProfile || hasHost(each));
    const members = clusters.flatMap(({ hosts }) => hosts);
    return members.filter((host) => host.name !== name || !hasAddress(host));
  }

  async read({ name, address }: ConnectHost, transport: Transport): Promise<boolean> {
    const profiles = await this.#listProfiles();
    const clusters = profiles.filter(({ hosts }) =>
      hosts.some((host) => host.name === name && host.address === address),
    );
    const results = await Promise.all(clusters.map((profile) => this.#readFile(profile, name, transport)));
    return results.includes(true);
  }

  /** Saves what the members read so far agree on. Damaged files of the state folder are left to the command to report. */
  async merge(): Promise<Suspect[]> {
    return this.#enqueue(async () => {
      for (const profile of [...this.#unmerged]) await this.#merge(profile).catch(() => undefined);
      return [...this.#suspects.values()].flat();
    });
  }

  /** Call it before a change that is made without a login to the members. It can then be told from older knowledge. */
  async prepareChange(profile: Profile): Promise<void> {
    await this.#enqueue(() => this.#merge(profile));
  }

  /**
   * Gives the members what they lack. Nothing is written if they have it all.
   * @returns the members that did not get it
   * @throws WizardError `state`
   */
  async write(profile: Profile, members: ReadonlyMap<string, Transport>): Promise<string[]> {
    const [{ formatSharedRecord }, { putFile }] = await Promise.all([
      import('../state/shared/entries.ts'),
      import('../engine/write-record.ts'),
    ]);
    const findOutdated = async () => {
      const entries = await this.#enqueue(() => this.#merge(profile));
      const text = formatSharedRecord(entries, profile.name);
      // A member's unconfirmed report stays there, for the next command and the other computers.
      const isReporter = (name: string) => this.#suspects.get(profile.name)?.some((each) => each.reportedBy === name);
      const isOutdated = (name: string) => entries.size > 0 && this.#getTexts(profile).get(name) !== text;
      return { text, outdated: new Map([...members].filter(([name]) => isOutdated(name) && !isReporter(name))) };
    };
    if ((await findOutdated()).outdated.size === 0) return [];
    // Another computer may have added something since the login.
    await Promise.all([...members].map(([name, transport]) => this.#readFile(profile, name, transport)));
    const { text, outdated } = await findOutdated();
    const failedHosts = await putFile(outdated, { path: SHARED_RECORD_FILE, text, isPublic: true }, this.#signal);
    for (const name of outdated.keys()) if (!failedHosts.includes(name)) this.#getTexts(profile).set(name, text);
    return failedHosts;
  }

  #getTexts({ name }: Profile): Map<string, string> {
    return this.#texts.getOrInsert(name, new Map());
  }

  async #readFile(profile: Profile, member: string, transport: Transport): Promise<boolean> {
    const options = { signal: this.#signal, timeoutMs: READ_TIMEOUT_MS, label: t`read the shared record` };
    const text = await readHostFile(transport, SHARED_RECORD_FILE, options).catch(() => null);
    if (text === null) return false;
    const texts = this.#getTexts(profile);
    if (!text) texts.delete(member);
    else if (text !== texts.get(member)) {
      texts.set(member, text);
      this.#unmerged.add(profile);
    }
    return true;
  }

  async #merge(profile: Profile): Promise<Entries> {
    this.#unmerged.delete(profile);
    // Loaded on demand: every login comes here, and most clusters have no such record.
    const [{ findAgreed, parseSharedRecord }, { mergeSharedRecord }, { ClusterState }] = await Promise.all([
      import('../state/shared/entries.ts'),
      import('../state/shared/merge.ts'),
      import('../state/cluster.ts'),
    ]);
    const texts = [...this.#getTexts(profile)].filter(([name]) => profile.hosts.some((host) => host.name === name));
    const records = new Map(texts.map(([member, text]) => [member, parseSharedRecord(text, profile.name)]));
    // This comes first too, so that a state folder that is damaged or full does not let a password through.
    this.#suspects.set(profile.name, listSuspects(profile, records, new Map()));
    const cluster = { paths: this.#paths, profile, state: new ClusterState(this.#paths.state, profile.name) };
    const entries = await mergeSharedRecord(cluster, findAgreed([...records.values()], profile.hosts.length));
    this.#suspects.set(profile.name, listSuspects(profile, records, entries));
    return entries;
  }

  #listProfiles(): Promise<Profile[]> {
    this.#profiles ??= this.#ownProfile ? Promise.resolve([this.#ownProfile]) : listKnownProfiles(this.#paths);
    return this.#profiles;
  }
}

/**
 * One member's word is enough to hold back a password, but is not saved. Otherwise a compromised member could lock the
 * user out of the others for good.
 */
function listSuspects(profile: Profile, records: ReadonlyMap<string, Entries>, merged: Entries): Suspect[] {
  const listReports = (entries: Entries) =>
    [...entries].flatMap(([key, { kind, value, version, isRemoved }]) =>
      kind === 'withheld' && !isRemoved ? { key, version, host: value as WithheldEntry } : [],
    );
  const isWithheld = (member: string) =>
    listReports(merged).some(({ host }) =>
      profile.hosts.some(({ name, address }) => name === member && address === host.address),
    );
  const isNews = ({ key, version }: { key: string; version: number }) => {
    const known = merged.get(key);
    return known === undefined || (known.isRemoved && version > known.version);
  };
  return [...records].flatMap(([reportedBy, entries]) =>
    isWithheld(reportedBy)
      ? []
      : listReports(entries)
          .filter(isNews)
          .map(({ host }) => ({ cluster: profile.name, host, reportedBy })),
  );
}

/** The saved profiles, and the last applied ones of clusters that are managed by path. */
async function listKnownProfiles(paths: ControllerPaths): Promise<Profile[]> {
  const [withState, files] = await Promise.all([
    listClusters(paths).catch(() => []),
    listFolder(join(paths.config, 'profiles')).catch(() => []),
  ]);
  const names = uniq([...withState, ...files.flatMap(({ name }) => /^(.+)\.yaml$/.exec(name)?.[1] ?? [])]);
  if (names.length === 0) return [];
  const [{ openProfile }, { readLastApplied }] = await Promise.all([
    import('../profile/store.ts'),
    import('../state/last-applied.ts'),
  ]);
  const profiles = names.map(async (name) => {
    const saved = await openProfile({ paths }, name).catch(() => undefined);
    return (saved ?? (await readLastApplied({ folder: join(paths.state, name) })))?.profile ?? [];
  });
  return (await Promise.all(profiles)).flat();
}
