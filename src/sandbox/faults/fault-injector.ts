/**
 * The tools with which a fault breaks the sandbox cluster of `try`: it can replace files, change settings, and stop or
 * pause members.
 */

import { once } from 'node:events';
import { mkdir, readdir, rm, writeFile } from 'node:fs/promises';
import type { IncomingMessage } from 'node:http';
import { request } from 'node:https';
import { createServer, type Socket } from 'node:net';
import { join } from 'node:path';
import { WizardError } from '../../base/errors.ts';
import { t } from '../../base/language.ts';
import { MAX_BYTES } from '../../base/limits.ts';
import { readStream, readUtf8 } from '../../base/regular-file.ts';
import { formatEnvironmentLine, parseEnvironmentFile } from '../../etcd/environment-file.ts';
import { listMembers, type Member } from '../../etcd/members.ts';
import { toVariableName } from '../../etcd/setting.ts';
import type { Anchor, TlsCredentials } from '../../pki/types.ts';
import type { Profile } from '../../profile/schema.ts';
import { ARGUMENTS_FILE, PID_FILE } from '../../runtimes/embedded.ts';
import { getLayout } from '../../runtimes/index.ts';
import type { Embedded, Layout, PairPaths } from '../../runtimes/layout.ts';
import { type ClusterState, readClientCredentials } from '../../state/cluster.ts';
import type { EmbeddedService } from '../supervisor.ts';
import { type CertificateShape, type IssuedCertificate, issueCertificate, openSigner } from './certificates.ts';

/**
 * How long to wait for a member that the fault may keep from starting. Meanwhile the other members notice the fault.
 */
const START_TIMEOUT_MS = 1500;

/** A member with the address and ports that it had when it was healthy. */
export interface SandboxMember extends Member, Pick<Layout, 'certificates' | 'trust' | 'dataDir' | 'confFile'> {
  folder: string;
}

/** How a client dials the cluster: doctor's --endpoints, --cacert, --cert and --key. */
export interface DialOptions {
  endpoints: string[];
  cacert?: string;
  cert?: string;
  key?: string;
}

/** Contents of the two files; the certificate includes the chain that is sent. */
export interface CertificatePair {
  pem: string | Buffer;
  keyPem: string | Buffer;
}

/** Values by flag name; undefined removes a setting. */
export type Settings = Readonly<Record<string, string | undefined>>;

export interface SandboxCluster {
  profile: Profile;
  embedded: Embedded;
  service: EmbeddedService;
  state: ClusterState;
}

/** Prepares the injection of a fault into a cluster that is still healthy. */
export async function openFaultInjector(cluster: SandboxCluster): Promise<FaultInjector> {
  const { profile, state } = cluster;
  const { ca } = await state.read();
  const loadCa = async (anchor: Anchor) =>
    openSigner({ certificatePem: ca[anchor]?.certificatePem ?? '', keyPem: (await state.cas.key(anchor)) ?? '' });
  const credentials = await readClientCredentials(profile, state);
  if (credentials === undefined) throw new Error(t`the sandbox has no client certificate`);
  const injector = new FaultInjector(
    cluster,
    { client: await loadCa('client'), peer: await loadCa('peer') },
    credentials,
  );
  await injector.writeClientFiles();
  return injector;
}

export class FaultInjector {
  readonly members: readonly SandboxMember[];
  /** The cluster's own CAs: for clients and servers, and for peers. */
  readonly ca: Readonly<Record<Anchor, IssuedCertificate>>;
  /**
   * Copies of the client's files, for a doctor that gets them as flags. A run with the profile uses those in the state
   * folder instead.
   */
  readonly clientFiles: PairPaths & { ca: string };
  /** How the client connects. A fault on the client's side changes this. */
  dialOptions: DialOptions;
  readonly #cluster: SandboxCluster;
  readonly #credentials: Required<TlsCredentials>;
  readonly #cleanups: (() => unknown)[] = [];

  constructor(cluster: SandboxCluster, ca: FaultInjector['ca'], credentials: Required<TlsCredentials>) {
    const { profile, embedded } = cluster;
    this.#cluster = cluster;
    this.#credentials = credentials;
    this.ca = ca;
    const inClientFolder = (name: string) => join(embedded.root, 'client', name);
    this.clientFiles = {
      ca: inClientFolder('ca.pem'),
      cert: inClientFolder('cert.pem'),
      key: inClientFolder('key.pem'),
    };
    this.members = listMembers(profile).map((member) => ({
      ...getLayout(profile, member, embedded),
      ...member,
      folder: join(embedded.root, member.name),
    }));
    const { ca: cacert, ...pair } = this.clientFiles;
    this.dialOptions = { endpoints: this.members.map(({ clientUrl }) => clientUrl), cacert, ...pair };
  }

  /** etcd's version, such as 3.4.23. */
  get version(): string {
    return this.#cluster.embedded.etcdVersion;
  }

  get first(): SandboxMember {
    return this.members[0] as SandboxMember;
  }

  /** The member with the fault: the last one. */
  get target(): SandboxMember {
    return this.members.at(-1) as SandboxMember;
  }

  /** The setting initial-cluster of the healthy members. */
  get initialCluster(): string {
    return this.members.map(({ name, peerUrl }) => `${name}=${peerUrl}`).join(',');
  }

  async writeClientFiles(): Promise<void> {
    const { caPem, certPem, keyPem } = this.#credentials;
    await mkdir(join(this.#cluster.embedded.root, 'client'), { recursive: true, mode: 0o700 });
    await replaceFile(this.clientFiles.ca, caPem);
    await this.writePair(this.clientFiles, { pem: certPem, keyPem });
  }

  issue(anchor: Anchor, shape: CertificateShape): Promise<IssuedCertificate> {
    return issueCertificate({ issuer: this.ca[anchor], ...shape });
  }

  async writePair({ cert, key }: PairPaths, { pem, keyPem }: CertificatePair): Promise<void> {
    await replaceFile(cert, pem);
    await replaceFile(key, keyPem);
  }

  /** Replaces the client's certificate and key in both places: in the state folder and in `clientFiles`. */
  async replaceClientPair(pair: CertificatePair): Promise<void> {
    // The state folder keeps a client's key and certificate in one file.
    await replaceFile(this.#cluster.state.clients.paths('root').cert, `${pair.keyPem}${pair.pem}`);
    await this.writePair(this.clientFiles, pair);
  }

  /** Makes the client trust this CA instead of the cluster's, and stores the CA with its key in the state folder. */
  async replaceClusterCa({ pem, keyPem }: IssuedCertificate): Promise<void> {
    const { state } = this.#cluster;
    await replaceFile(this.clientFiles.ca, pem);
    await replaceFile(state.clients.paths('root').ca, pem);
    await replaceFile(state.cas.path('client', 'key'), keyPem);
  }

  async changeSettings({ confFile }: SandboxMember, changes: Settings): Promise<void> {
    const settings: Record<string, string | undefined> = parseEnvironmentFile(
      await readUtf8(confFile, MAX_BYTES.settings),
    );
    for (const [flag, value] of Object.entries(changes)) settings[toVariableName(flag)] = value;
    const lines = Object.entries(settings).flatMap(([name, value]) =>
      value === undefined ? [] : [`${formatEnvironmentLine(name, value)}\n`],
    );
    await replaceFile(confFile, lines.join(''));
  }

  /** Changes settings of the first member, and restarts it. */
  async reconfigureFirst(changes: Settings): Promise<void> {
    await this.changeSettings(this.first, changes);
    await this.restart(this.first);
  }

  /** Flags on the command line, in addition to the environment file. */
  setArguments({ folder }: SandboxMember, flags: readonly string[]): Promise<void> {
    return replaceFile(join(folder, ARGUMENTS_FILE), flags.map((each) => `${each}\n`).join(''));
  }

  /** Restarts members; a member that does not start is no error here. */
  async restart(...members: readonly SandboxMember[]): Promise<void> {
    await this.stop(...members);
    await Promise.all(
      members.map(async ({ name }) => {
        try {
          await this.#cluster.service.start({ host: name }, { restart: true, timeoutMs: START_TIMEOUT_MS });
        } catch (thrown) {
          // A failed start is the fault itself: the log has its reason.
          if (!(thrown instanceof WizardError) || !['start', 'timeout'].includes(thrown.code)) throw thrown;
        }
      }),
    );
  }

  async stop(...members: readonly SandboxMember[]): Promise<void> {
    await Promise.all(members.map(({ name }) => this.#cluster.service.stop({ host: name }, { timeoutMs: 2000 })));
  }

  /**
   * Occupies a port until `releaseResources`. The listener never answers, closes each connection, or answers in plain
   * HTTP.
   */
  async startListener(port: number, how: 'silent' | 'closing' | 'http'): Promise<void> {
    const sockets = new Set<Socket>();
    const server = createServer((socket) => {
      sockets.add(socket);
      // A client may close the connection at any moment.
      socket.on('error', () => socket.destroy()).on('close', () => sockets.delete(socket));
      if (how === 'closing') socket.destroy();
      if (how === 'http')
        socket.once('data', () => socket.end('HTTP/1.1 400 Bad Request\r\nConnection: close\r\n\r\n400 Bad Request'));
    });
    await once(server.listen(port, '127.0.0.1'), 'listening');
    this.#cleanups.push(() => {
      for (const socket of sockets) socket.destroy();
      return once(server.close(), 'close');
    });
  }

  /** Pauses the process: the port accepts connections, but never answers. */
  async pauseProcess({ folder }: SandboxMember): Promise<void> {
    const pid = Number(await readUtf8(join(folder, PID_FILE), MAX_BYTES.settings));
    process.kill(pid, 'SIGSTOP');
    // The process must be resumed before the cluster is stopped, or it would not react.
    this.#cleanups.push(() => {
      try {
        process.kill(pid, 'SIGCONT');
      } catch (error) {
        // ESRCH: the process is gone, because the doctor's fix has restarted the member.
        if ((error as NodeJS.ErrnoException).code !== 'ESRCH') throw error;
      }
    });
  }

  /** Calls the JSON gateway of a healthy member with the client's certificate, such as `/v3/auth/enable`. @returns the body */
  async callGateway(path: string, body: unknown): Promise<Record<string, unknown>> {
    const { caPem: ca, certPem: cert, keyPem: key } = this.#credentials;
    const options = { method: 'POST', ca, cert, key, agent: false };
    const outgoing = request(new URL(path, this.first.clientUrl), options);
    outgoing.end(JSON.stringify(body));
    const [incoming] = (await once(outgoing, 'response')) as [IncomingMessage];
    const answer = (await readStream(incoming, MAX_BYTES.commandOutput)).toString();
    if (incoming.statusCode !== 200) throw new Error(`${path}: ${incoming.statusCode} ${answer}`);
    return JSON.parse(answer) as Record<string, unknown>;
  }

  /** Closes the listeners and continues paused processes. */
  async releaseResources(): Promise<void> {
    await Promise.all(this.#cleanups.splice(0).map((cleanup) => cleanup()));
  }
}

/** Also replaces a link or a folder. @param content undefined: only removes what is there */
export async function replaceFile(path: string, content: string | Buffer | undefined): Promise<void> {
  await rm(path, { recursive: true, force: true });
  if (content !== undefined) await writeFile(path, content, { mode: 0o600 });
}

/** Keeps the folder and its mode. */
export async function emptyFolder(folder: string): Promise<void> {
  for (const name of await readdir(folder)) await rm(join(folder, name), { recursive: true, force: true });
}
