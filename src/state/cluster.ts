/**
 * What this computer keeps of one cluster, in `$XDG_STATE_HOME/etcd-wizard/CLUSTER/` (0700):
 * CA certificates and keys, public certificates of members, clients' certificates and keys, and the journal of steps.
 */

import { join } from 'node:path';
import { uniq } from 'es-toolkit/array/uniq';
import { isObject } from '../base/objects.ts';
import { createQueue } from '../base/parallel.ts';
import { hideInValue } from '../base/secrets/hide.ts';
import type { Anchor, TlsCredentials } from '../pki/types.ts';
import { canServeWithoutTls } from '../plan/adopted.ts';
import type { ClientPlace } from '../plan/client-places.ts';
import type { ControllerState, Resolved, RevokedCertificate } from '../plan/controller-state.ts';
import { listClientsByRights } from '../profile/client-access.ts';
import type { Profile } from '../profile/schema.ts';
import { AcceptedWarnings } from './accepted-warnings.ts';
import { CaFiles } from './cas.ts';
import { ClientLog } from './client-log.ts';
import { findClientPlaces } from './client-places.ts';
import { ClientBundles } from './clients.ts';
import { type ClusterRecord, isClusterRecord, STATE_FORMAT } from './cluster-record.ts';
import { CopySecretFiles } from './copies.ts';
import { appendLine, peekJson, prepareFolder, readIfExists, readJson, writeJson } from './files.ts';
import { forgetHighestRevision } from './highest-revision.ts';
import { InstalledClients } from './installed-clients.ts';
import { LastHealthy } from './last-healthy.ts';
import { assertKnownFormat, migrateClusterRecord, migrateInstalledClients } from './migrations.ts';
import { NotifySecret } from './notify-secret.ts';
import { OperationsFile } from './operations.ts';
import { RequestFolder } from './requests/folder.ts';

type Issued = ControllerState['issued'];

const isIssued = (value: unknown): value is Issued =>
  isObject(value) &&
  Object.values(value).every(
    (entry) => isObject(entry) && typeof entry.certificatePem === 'string' && typeof entry.keySha256 === 'string',
  );

/** The state folder of one cluster. Every write is atomic; keys are 0600. */
export class ClusterState {
  readonly folder: string;
  readonly requests: RequestFolder;
  readonly cas: CaFiles;
  readonly clientLog: ClientLog;
  readonly clients: ClientBundles;
  readonly installedClients: InstalledClients;
  readonly operations: OperationsFile;
  readonly acceptedWarnings: AcceptedWarnings;
  readonly lastHealthy: LastHealthy;
  readonly copies: CopySecretFiles;
  readonly notifySecret: NotifySecret;
  /** A revocation that is being planned. `read` includes it, although it is saved only when the plan is accepted. */
  revocation: { certificates: RevokedCertificate[] } | undefined;
  /** Hosts finish in parallel, and each update must see the previous one. */
  readonly #enqueue = createQueue();

  /** @throws WizardError `state` for a folder of a newer format, so that none of its files is misread or changed */
  constructor(stateFolder: string, cluster: string) {
    this.folder = join(stateFolder, cluster);
    this.#assertKnownFormat();
    this.requests = new RequestFolder(this.folder, cluster);
    this.cas = new CaFiles(this.folder);
    this.clientLog = new ClientLog(this.#path('issued-clients.ndjson'));
    this.installedClients = new InstalledClients(this.#path('installed-clients.json'), (saved) =>
      migrateInstalledClients(saved, this),
    );
    this.operations = new OperationsFile(this.#path('operations.json'));
    this.acceptedWarnings = new AcceptedWarnings(this.#path('accepted-warnings.json'));
    this.lastHealthy = new LastHealthy(this.#path('last-healthy.json'));
    this.copies = new CopySecretFiles(this.folder);
    this.notifySecret = new NotifySecret(this.folder);
    this.clients = new ClientBundles(this.folder, this.cas, this.clientLog);
  }

  /** Everything that planning needs; no secret in it. @throws WizardError `state` for damaged files */
  async read(): Promise<ControllerState> {
    const [{ format: _, ...record }, issued, client, peer, clients, requests, rotation, formerCas, operations] =
      await Promise.all([
        this.#readStored().then((stored) => migrateClusterRecord(stored, this.folder)),
        this.issued(),
        this.cas.read('client'),
        this.cas.read('peer'),
        this.clients.list(),
        this.requests.read(),
        this.cas.rotation(),
        this.cas.former(),
        this.operations.read(),
      ]);
    const { certificates = [] } = this.revocation ?? {};
    const recorded = record.resolved?.revoked ?? [];
    // A leaked certificate replaces its entry from a departure, which may wait for a successor.
    const others = recorded.filter(({ serial }) => certificates.every((each) => each.serial !== serial));
    const revoked = [...others, ...certificates];
    return {
      ...record,
      ...(revoked.length > 0 && { resolved: { ...record.resolved, revoked } }),
      ca: { ...(client && { client }), ...(peer && { peer }) },
      issued,
      clients,
      ...(Object.keys(requests).length > 0 && { requests }),
      ...(rotation && { rotation }),
      ...(this.cas.next && { beginsPhase: true }),
      ...(formerCas.length > 0 && { formerCas }),
      ...(operations.length > 0 && { operations }),
    };
  }

  /** Where this computer has put the files of clients, the latest first. */
  async readClientPlaces(): Promise<ClientPlace[]> {
    return findClientPlaces(await this.clientLog.read());
  }

  /** What was recorded of certificates on hosts. @throws WizardError `state` when the file is damaged */
  async issued(): Promise<Issued> {
    return (await readJson(this.#path('issued.json'), isIssued)) ?? {};
  }

  /** `chainPem`: the CAs above it, nearest first. */
  async saveCa(anchor: Anchor, ca: { certificatePem: string; keyPem?: string; chainPem?: string }): Promise<void> {
    await prepareFolder(this.folder);
    await this.cas.save(anchor, ca);
  }

  /** Saves the values that planning chose and later runs must reuse, such as the cluster token. */
  async saveResolved(resolved: Resolved): Promise<void> {
    await this.#update((record) => ({ ...record, resolved }));
  }

  /** Records that this cluster exists already, and how its members run. */
  async saveAdopted(adopted: NonNullable<ControllerState['adopted']>, at: number): Promise<void> {
    await this.#update((record) => ({ ...record, adopted, bootstrappedAt: record.bootstrappedAt ?? at }));
  }

  /**
   * Records that the cluster passed its verification. "Adopted" members ran before this program managed them.
   * @param options.keepsAdopted adopted members may still run with their original configuration; otherwise all have
   *   this program's, except the members of a Kubernetes control plane
   * @param options.caPlace where the profile locates the external CA, if there is one
   * @param options.isWhole false if members that are down were skipped
   */
  async markBootstrapped(
    at: number,
    {
      keepsAdopted = false,
      caPlace,
      isWhole = true,
    }: { keepsAdopted?: boolean; caPlace?: string | undefined; isWhole?: boolean } = {},
  ): Promise<void> {
    await this.#update(({ adopted = {}, ...record }) => {
      const kept = Object.entries(adopted).filter(([, { isControlPlane }]) => keepsAdopted || isControlPlane);
      return {
        ...record,
        ...(kept.length > 0 && { adopted: Object.fromEntries(kept) }),
        ...(caPlace !== undefined && { caPlace }),
        ...(isWhole && { provedAt: at }),
        bootstrappedAt: record.bootstrappedAt ?? at,
      };
    });
  }

  /**
   * Forgets that the cluster was verified. Call it before hosts are changed, so that only a later verification counts.
   */
  async forgetProof(): Promise<void> {
    await this.#update(({ provedAt: _, ...record }) => record);
  }

  /** Records the command of an uninstall, before it changes the first host. */
  async saveUninstall(command: string): Promise<void> {
    await this.#update((record) => ({ ...record, uninstall: command }));
  }

  /**
   * Forgets the cluster after it was removed from all hosts. The CA, the client certificates and the list of
   * hosts that may be stolen (`withheld`) stay for the next cluster of this name.
   */
  async forgetCluster(): Promise<void> {
    // Ends a CA rotation, deletes its test certificate (the "probe"), and drops every unfinished operation.
    await this.cas.conclude();
    await this.clients.deleteProbe();
    await this.operations.end(() => true);
    await forgetHighestRevision(this);
    await this.#update(({ resolved: { token: _token, disks: _disks, ...resolved } = {}, withheld }) => ({
      resolved,
      withheld,
    }));
  }

  /** Records whether a running member has yet to restart, to read its replaced CA file or to end open connections. */
  async saveUnreadTrust(host: string, isUnread: boolean): Promise<void> {
    await this.#update(({ unreadTrust = [], ...record }) => {
      const others = unreadTrust.filter((each) => each !== host);
      const hosts = isUnread ? [...others, host] : others;
      return { ...record, ...(hosts.length > 0 && { unreadTrust: hosts }) };
    });
  }

  /** Changes the list of members that a thief may have, to which this program must not log in. */
  async saveWithheld(change: (hosts: string[]) => string[]): Promise<void> {
    await this.#update(({ withheld = [], ...record }) => {
      const hosts = uniq(change(withheld));
      return { ...record, ...(hosts.length > 0 && { withheld: hosts }) };
    });
  }

  /** @param ids hexadecimal; earlier ones are kept */
  async saveMemberIds(ids: readonly string[]): Promise<void> {
    await this.#update(({ memberIds = [], ...record }) => ({
      ...record,
      memberIds: [...new Set([...memberIds, ...ids])],
    }));
  }

  /** @param restore undefined once all members have the data of the snapshot */
  async saveRestore(restore: ControllerState['restore']): Promise<void> {
    await this.#update(({ restore: _, ...record }) => {
      if (restore === undefined) return record;
      const { checksum, token, revisionBump, begunAt, command, exchanges, rescue } = restore;
      const optional = { ...(exchanges && { exchanges }), ...(rescue && { rescue }) };
      return { ...record, restore: { checksum, token, revisionBump, begunAt, command, ...optional } };
    });
  }

  /** Records that the cluster passed its verification in the current phase of a CA rotation, if there is one. */
  async concludePhase(): Promise<void> {
    await this.cas.concludePhase();
    if ((await this.cas.rotation()) === undefined) await this.clients.deleteProbe();
  }

  /** Records certificates that were put on hosts, with the checksum of each key file. */
  async saveIssued(entries: Issued): Promise<void> {
    return this.#enqueue(async () => {
      await prepareFolder(this.folder);
      const before = await this.issued();
      await writeJson(this.#path('issued.json'), { ...before, ...entries }, 2);
    });
  }

  /** Appends one line to the journal. */
  async journal(entry: Record<string, unknown>): Promise<void> {
    await prepareFolder(this.folder);
    await appendLine(this.#path('journal.ndjson'), JSON.stringify(entry, hideInValue));
  }

  /** Counts the certificates that a client was given, by the journal. The client log may lack replaced ones. */
  async countIssued(client: string): Promise<number> {
    const text = (await readIfExists(this.#path('journal.ndjson'))) ?? '';
    const actions = ['issue', 'import'].map(
      (verb) => `"action":${JSON.stringify(`${verb}-client:${client}`)},"state":"done"`,
    );
    return text.split('\n').filter((line) => actions.some((action) => line.includes(action))).length;
  }

  /** Hosts on which steps of that kind were completed, by the journal. */
  async listDone(kind: string): Promise<string[]> {
    const text = (await readIfExists(this.#path('journal.ndjson'))) ?? '';
    const hosts = text.split('\n').flatMap((line) => {
      // An action's name is KIND:HOST, and may have a further part: `stop-foreign:pi1:etcd`.
      const [, action = '', host = ''] = /"action":"([a-z-]{1,40}):([^":]{1,100})[":]/.exec(line) ?? [];
      return action === kind && line.includes('"state":"done"') ? [host] : [];
    });
    return [...new Set(hosts)];
  }

  /** Time of the last completed step in the journal. Epoch milliseconds. */
  async lastDoneAt(): Promise<number | undefined> {
    const lines = ((await readIfExists(this.#path('journal.ndjson'))) ?? '').split('\n');
    const last = lines.findLast((line) => line.includes('"state":"done"'));
    const at = Date.parse(/"at":"([^"]{1,40})"/.exec(last ?? '')?.[1] ?? '');
    return Number.isNaN(at) ? undefined : at;
  }

  #path(name: string): string {
    return join(this.folder, name);
  }

  #assertKnownFormat(): void {
    assertKnownFormat(peekJson(this.#path('cluster.json')), STATE_FORMAT, this.folder);
  }

  async #readStored(): Promise<ClusterRecord> {
    // A newer version may have written the folder since it was opened.
    this.#assertKnownFormat();
    return (await readJson(this.#path('cluster.json'), isClusterRecord)) ?? {};
  }

  async #update(change: (record: ClusterRecord) => ClusterRecord): Promise<void> {
    return this.#enqueue(async () => {
      const stored = await this.#readStored();
      const { format, ...before } = await migrateClusterRecord(stored, this.folder);
      const after = change(before);
      if (JSON.stringify(after) === JSON.stringify(before)) return;
      await prepareFolder(this.folder);
      // The number is saved last, so that an interrupted migration is repeated.
      if (format !== STATE_FORMAT) await this.installedClients.save([]);
      await writeJson(this.#path('cluster.json'), { format: STATE_FORMAT, ...after }, 2);
    });
  }
}

/** Reads the certificate of the first client that has one on this machine, and may manage the cluster. */
export async function readClientCredentials(
  profile: Profile,
  state: ClusterState,
): Promise<Required<TlsCredentials> | undefined> {
  // root comes first: it can manage the cluster even if a restored snapshot has enabled etcd's authentication.
  const names = listClientsByRights(profile).map(({ commonName }) => commonName);
  for (const commonName of uniq([...names.filter((name) => name === 'root'), ...names])) {
    const bundle = await state.clients.read(commonName);
    if (bundle) return bundle;
  }
  return undefined;
}

/**
 * Returns the credentials with which to query the members, and whether they may serve without TLS (`plain`). An adopted
 * cluster may do so, and have no CA yet, until this program has first applied its profile.
 * @returns undefined if this machine has no client certificate that the members need
 */
export async function readMemberAccess(
  profile: Profile,
  state: ClusterState,
): Promise<{ credentials: TlsCredentials; plain: boolean } | undefined> {
  // Damaged records prevent planning, but must not prevent querying the members.
  const plain = await state.read().then(canServeWithoutTls, () => false);
  const credentials = (await readClientCredentials(profile, state)) ?? (plain ? { caPem: '' } : undefined);
  return credentials && { credentials, plain };
}
