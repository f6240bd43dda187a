/** This computer as a client's host. Files are read with the rights of the user who runs the doctor. */
import { readdir } from 'node:fs/promises';
import { userInfo } from 'node:os';
import { join } from 'node:path';
import type { Duplex } from 'node:stream';
import { createSecureContext, type SecureContextOptions } from 'node:tls';
import { legacyHookDecode } from '@exodus/bytes/encoding-lite.js';
import { MAX_BYTES } from '../../../base/limits.ts';
import { readRegularFile, UnreadableFileError } from '../../../base/regular-file.ts';
import { isWindows } from '../../../base/system.ts';
import { openTls, TIMEOUTS } from '../../../etcd-client/connect.ts';
import { dialFromHere } from '../../../hosts/dial-name.ts';
import { readLocalFile } from '../client.ts';
import { waitForVerdict } from '../handshake.ts';
import { type Channel, type ClientHost, DIAL_TIMEOUT_MS, SYSTEM_CA_FILES, type TlsRequest } from './host.ts';

export function createLocalHost(
  environment: NodeJS.ProcessEnv,
  /** Services and their users are looked up by the same scripts as on other hosts. */
  scripts: Pick<
    ClientHost,
    'findUse' | 'findLaunch' | 'findIds' | 'findValue' | 'readFiles' | 'findEtcds' | 'listContainers'
  > & {
    dialInNetwork(address: string, port: number, timeoutMs: number, networkPid: number): Promise<Duplex>;
  },
): ClientHost {
  // The contents of the files that were read, by path. `connect` takes the key from here, since evidence holds none.
  const texts = new Map<string | undefined, string>();
  const isRoot = process.getuid?.() === 0;
  const dial = (host: string, port: number, timeoutMs = DIAL_TIMEOUT_MS, networkPid?: number) =>
    networkPid === undefined
      ? dialFromHere(host, port, { timeoutMs })
      : scripts.dialInNetwork(host, port, timeoutMs, networkPid);
  const isLinux = process.platform === 'linux';
  const login = getLogin();
  return {
    login,
    hasRoot: isRoot,
    workingFolder: process.cwd(),
    now: Date.now,
    getSudo: (owner) => (isRoot || isWindows() || owner === undefined || owner === login ? '' : 'sudo '),
    findUse: async (config, file) => (isLinux ? scripts.findUse(config, file) : {}),
    findLaunch: async (file) => (isLinux ? scripts.findLaunch(file) : undefined),
    findOwner: async (path) => (isLinux ? (await readLocalFile(path)).evidence : {}),
    findIds: async (user) => (isLinux && user !== login ? scripts.findIds(user) : undefined),
    listContainers: async () => (isLinux ? scripts.listContainers() : []),
    async findValue(name) {
      if (name === `~${login}` && environment.HOME) return environment.HOME;
      return isLinux ? scripts.findValue(name) : undefined;
    },
    async readFiles(paths, account) {
      // Reading a file shows this user's own access, and root may read everything.
      const needsAccessTest = account !== undefined && ![login, 'root'].includes(account.name);
      const [files, access] = await Promise.all([
        Promise.all(paths.map(readLocalFile)),
        needsAccessTest && isLinux ? scripts.readFiles(paths, account) : [],
      ]);
      return files.map(({ evidence, text }, index) => {
        texts.set(evidence.path, text);
        if (!needsAccessTest) return evidence;
        // Another account's access is tested only on Linux.
        const { denied, blockedAt, target, isAccessUntested } = access[index] ?? { isAccessUntested: true as const };
        return { ...evidence, denied, blockedAt, target, isAccessUntested };
      });
    },
    readText: (path) =>
      readRegularFile(path, MAX_BYTES.clientConfig).then(
        ({ bytes }) => ({ text: legacyHookDecode(bytes) }),
        (thrown: unknown) => ({ refusal: thrown instanceof UnreadableFileError ? thrown.failure : undefined }),
      ),
    listFolder: async (folder) => (await readdir(folder).catch(() => [])).sort().map((name) => join(folder, name)),
    async readSystemCas() {
      for (const path of [environment.SSL_CERT_FILE ?? [], SYSTEM_CA_FILES].flat()) {
        const file = await readRegularFile(path, MAX_BYTES.pem).catch(() => undefined);
        if (file !== undefined) return file.bytes.toString('latin1');
      }
      return undefined;
    },
    findEtcds: async (name) => (isLinux ? scripts.findEtcds(name) : { etcds: [] }),
    dial,
    async connect(request) {
      const { ca, certificate, key } = request.files;
      const credentials = { ca: ca?.text, cert: certificate?.text, key: texts.get(key?.path) };
      return connectTls(await dial(request.host, request.port, undefined, request.networkPid), request, credentials);
    },
  };
}

function getLogin(): string {
  try {
    return userInfo().username;
  } catch {
    // In a container, the user may have no name.
    return String(process.getuid?.());
  }
}

/** @throws EndpointError if the handshake fails */
export async function connectTls(
  raw: Duplex,
  request: TlsRequest,
  credentials: SecureContextOptions,
): Promise<Channel> {
  // Whether a key is strong enough is for etcd to decide.
  const context = createSecureContext({ ...credentials, ca: credentials.ca ?? [], ciphers: 'DEFAULT:@SECLEVEL=0' });
  // `chain` is an output, and unused here.
  const secured = await openTls(raw, { host: request.name, port: request.port, secure: true }, context, {
    clientCertificate: credentials.cert !== undefined,
    timeoutMs: TIMEOUTS.tls,
    chain: [],
    isHttp2: request.alpn === 'h2',
    tolerant: true,
  });
  const { socket } = secured;
  // Over an SSH channel, an alert does not close the socket by itself.
  for (const event of ['error', 'end']) socket.once(event, () => socket.destroy());
  // In TLS 1.3, the server rejects a client certificate only after the handshake.
  if (socket.getProtocol() === 'TLSv1.3') await waitForVerdict(socket);
  // The alert or reset that ends the connection is recorded later.
  return { socket, readFailure: async () => String(secured.ending) };
}
