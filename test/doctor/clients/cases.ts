/** Builds a fault for real: an etcd that all clients share, and a folder for each client. */
import { appendFile, mkdir, mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { EtcdBinaries, EtcdVersion } from '../../setup/etcd.ts';
import { must, type Running, sleep, start } from '../../setup/process.ts';
import { type Certificates, convertKey, type KeyPair } from './certificates.ts';
import { type Client, type Launch, PATH, type Settings } from './client.ts';
import { FAULTS, type Fault } from './faults.ts';

const PASSWORD = 'plum-orbit-71';
/** Without a terminal no program can prompt. It ends with this process. */
const DETACHED = ['--pdeathsig', 'KILL', 'setsid'];

/**
 * An etcd has its own loopback address and the standard ports, unless its name has to resolve: tests may look up only
 * "localhost".
 */
function locateMember(version: EtcdVersion, fault: Fault) {
  const number = FAULTS.indexOf(fault) + (version === '3.4' ? 11 : 111);
  const listen = `127.0.43.${number}`;
  return fault.isByAddress && fault.sans === undefined
    ? { address: `127.0.42.${number}`, name: `etcd${number}.example.test`, port: 2379, listen }
    : { address: '127.0.0.1', name: 'localhost', port: 10_079 + 100 * number, listen };
}

export interface Member {
  version: EtcdVersion;
  fault: Fault;
  certificates: Certificates;
  etcd: Running;
  /** Puts back its certificate and key, if a repair has replaced them. */
  restoreFault(): Promise<void>;
}

export async function startMember(
  { version, fault, certificates }: Omit<Member, 'etcd' | 'restoreFault'>,
  binaries: EtcdBinaries,
): Promise<Member> {
  const { address, name, port } = locateMember(version, fault);
  const sans = (fault.sans ?? ['name', 'address']).map((kind) => (kind === 'name' ? `DNS:${name}` : `IP:${address}`));
  const subject = `/O=Example/CN=${sans.length > 0 ? 'etcd-server' : name}`;
  const { certificate, key } = await certificates.issue('server', { subject, sans, ...fault.server });
  const cwd = await mkdtemp(join(certificates.folder, 'member-'));
  const writeFiles = async (): Promise<void> => {
    await writeFile(join(cwd, 'server.crt'), certificate);
    await writeFile(join(cwd, 'server.key'), key);
  };
  await writeFiles();
  const ca = await certificates.findCa('root');
  const scheme = fault.isPlain ? 'http' : 'https';
  const host = fault.isByAddress && !fault.advertisesName ? address : name;
  const tls = ['cert-file=server.crt', 'key-file=server.key', `trusted-ca-file=${ca}`, 'client-cert-auth'];
  const flags = [
    ...['name=etcd1', 'data-dir=data', 'heartbeat-interval=100', 'election-timeout=500'],
    ...[`listen-client-urls=${scheme}://${address}:${port}`, `advertise-client-urls=${scheme}://${host}:${port}`],
    ...[
      `listen-peer-urls=${scheme}://${address}:${port + 1}`,
      `initial-advertise-peer-urls=${scheme}://${address}:${port + 1}`,
    ],
    `initial-cluster=etcd1=${scheme}://${address}:${port + 1}`,
    ...(fault.isPlain ? [] : tls.flatMap((flag) => [flag, `peer-${flag}`])),
  ].map((flag) => `--${flag}`);
  const env = { PATH, ...(process.arch === 'arm64' && { ETCD_UNSUPPORTED_ARCH: 'arm64' }) };
  const startEtcd = async (): Promise<Running> => {
    const etcd = start('setpriv', [...DETACHED, binaries.etcd, ...flags], { cwd, env, timeoutMs: 0 });
    await etcd.until(/serving (insecure )?client (requests|traffic)/);
    return etcd;
  };
  const restoreFault = async (): Promise<void> => {
    if ((await readFile(join(cwd, 'server.crt'), 'utf8')) === certificate) return;
    // Without a restart, etcd's gateway keeps the connection that it made with the repaired certificate.
    member.etcd.child.kill('SIGKILL');
    await member.etcd.done;
    await writeFiles();
    member.etcd = await startEtcd();
  };
  const member: Member = { version, fault, certificates, etcd: await startEtcd(), restoreFault };
  if (fault.hasAuth) {
    const connection = [
      `--endpoints=https://${address}:${port}`,
      `--cacert=${ca}`,
      '--cert=server.crt',
      '--key=server.key',
    ];
    const users = ['root', 'app'].flatMap((user) => [`user add ${user}:${PASSWORD}`, `user grant-role ${user} root`]);
    for (const command of ['role add root', ...users, 'auth enable'])
      await must(binaries.etcdctl, [...connection, ...command.split(' ')], { cwd, env });
  }
  return member;
}

export interface Case {
  member: Member;
  client: Client;
  launch(settings: Settings): Launch | Promise<Launch>;
  settings: Settings;
  /** The path of the configuration. */
  file: string;
}

const issueClient = (certificates: Certificates, holder: string, options: Fault['client']): Promise<KeyPair> =>
  certificates.issue(holder, {
    subject: '/O=Example/CN=app',
    usages: 'clientAuth',
    ...(options !== 'none' && options),
  });

/** Writes the configuration and the files that it names, and no others. */
export async function writeCase(
  parts: Pick<Case, 'member' | 'client' | 'launch'>,
  folder: string,
  ownAddress?: string,
): Promise<Case> {
  const { client } = parts;
  const { version, fault, certificates } = parts.member;
  const { address, name, listen, port: clientPort } = locateMember(version, fault);
  const scheme = fault.scheme ?? 'https';
  const host = fault.isByAddress ? address : name;
  const port = clientPort + (fault.isPeerPort ? 1 : 0);
  const settings: Settings = {
    scheme,
    host,
    port,
    url: `${scheme}://${host}:${port}`,
    name,
    folder,
    listen: ownAddress ?? listen,
  };
  await rm(folder, { recursive: true, force: true });
  await mkdir(folder, { recursive: true });
  const put = async (file: string, text: string): Promise<string> => {
    await writeFile(join(folder, file), text, { mode: 0o600 });
    return join(folder, file);
  };
  if (fault.hasAuth) settings.password = PASSWORD;
  if (fault.ca !== 'none')
    settings.ca = await put('ca.crt', await readFile(await certificates.findCa(fault.ca ?? 'root'), 'utf8'));
  if (fault.client !== 'none') {
    let { certificate, key } = await issueClient(certificates, 'client', fault.client);
    if (fault.key === 'other') ({ key } = await issueClient(certificates, 'other', fault.client));
    if (fault.key === 'encrypted' || fault.key === 'traditional') key = await convertKey(key, fault.key);
    const isSwapped = fault.key === 'swapped';
    if (client.hasCombinedFile)
      settings.cert = await put('client.pem', isSwapped ? key + certificate : certificate + key);
    else {
      const paths = [await put('client.crt', certificate), await put('client.key', key)];
      [settings.cert, settings.key] = isSwapped ? paths.reverse() : paths;
    }
  }
  const lines = client.configure(settings).filter((line) => typeof line === 'string');
  const configuration = `${lines.join('\n')}\n`;
  for (const file of await readdir(folder)) if (!configuration.includes(file)) await rm(join(folder, file));
  for (const [file, text] of Object.entries(client.createOtherFiles?.() ?? {})) await put(file, text);
  return { ...parts, settings, file: await put(client.file, configuration) };
}

/** Puts files that work beside the case's own. */
export async function addSpareFiles({ member: { certificates, fault }, client, settings }: Case): Promise<void> {
  const options = fault.hasAuth ? { subject: '/O=Example' } : {};
  const { certificate, key } = await issueClient(certificates, 'spare', options);
  const put = (file: string, text: string) => appendFile(join(settings.folder, file), text, { mode: 0o600 });
  await put('root.pem', await readFile(await certificates.findCa('root'), 'utf8'));
  await put('app.pem', certificate);
  await put(client.hasCombinedFile ? 'app.pem' : 'app-key.pem', key);
}

export interface ClientRun {
  works: boolean;
  output: string;
  /** What etcd logged meanwhile. */
  log: string;
}

/** Runs the client from its configuration file until its first verdict. */
export async function runClient(
  { member: { etcd }, client, launch, settings }: Case,
  timeoutMs = 90_000,
): Promise<ClientRun> {
  const { command, env } = await launch(settings);
  const logStart = etcd.output().length;
  const options = { cwd: settings.folder, env: { PATH, HOME: settings.folder, LANG: 'C.UTF-8', ...env } };
  const running = start('setpriv', [...DETACHED, ...command], { ...options, timeoutMs });
  const { child } = running;
  const { verdict } = client;
  let polled = '';
  const getOutput = () => running.output() + polled;
  const hasVerdict = () => verdict?.works.test(getOutput()) || verdict?.fails.test(getOutput());
  while (child.exitCode === null && child.signalCode === null && !hasVerdict()) {
    await sleep(client.poll ? 200 : 50);
    polled ||= (await client.poll?.(settings).catch(() => '')) ?? '';
  }
  // The rest of a stack trace, and etcd's line about the connection.
  await sleep(verdict ? 300 : 100);
  const log = etcd.output().slice(logStart);
  child.kill('SIGKILL');
  const { code } = await running.done;
  // etcd logs the killed connections, which must not count for the next client.
  if (code === null) await sleep(100);
  return { works: verdict ? verdict.works.test(getOutput()) : code === 0, output: getOutput(), log };
}
