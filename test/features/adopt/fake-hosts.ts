/** Fake hosts on which etcd runs, and which note what is asked of them. */
import type { Duplex } from 'node:stream';
import { WizardError } from '../../../src/base/errors.ts';
import { encodeMessage } from '../../../src/etcd/protobuf.ts';
import type { AdoptOptions } from '../../../src/features/adopt/adopt.ts';
import { dialDirectly } from '../../../src/hosts/dial.ts';
import { DialError, type ExecOptions, type Transport } from '../../../src/hosts/transport.ts';
import { readPublicKey } from '../../../src/pki/private-key.ts';
import { startFakeEtcd } from '../../health/fake-etcd.ts';
import type { EtcdTls } from '../../health/servers.ts';
import { process, type Records, record, unit } from '../../hosts/discovery/report.ts';

export interface FakeHost {
  /** Of its etcd; absent: none runs. */
  flags?: Record<string, string>;
  address: string;
  files?: Record<string, string>;
  /** In place of a process that systemd runs. */
  records?: Records;
}

export interface Listed {
  name: string;
  peerUrl: string;
  clientUrls?: string[];
}

/** The member `piN` at 10.0.0.N. */
export const hostOf = (number: number, flags: FakeHost['flags'] = {}, scheme = 'http'): FakeHost => ({
  address: `10.0.0.${number}`,
  flags: {
    name: `pi${number}`,
    'data-dir': '/data',
    'initial-advertise-peer-urls': `${scheme}://10.0.0.${number}:2380`,
    'advertise-client-urls': `${scheme}://10.0.0.${number}:2379`,
    'listen-client-urls': `${scheme}://0.0.0.0:2379`,
    ...flags,
  },
});

export const listedOf = (number: number, more: Partial<Listed> = {}, scheme = 'http'): Listed => ({
  name: `pi${number}`,
  peerUrl: `${scheme}://10.0.0.${number}:2380`,
  clientUrls: [`${scheme}://10.0.0.${number}:2379`],
  ...more,
});

function reportFacts({ flags, address, files = {}, records }: FakeHost, questions: string): string {
  const argv = Object.entries(flags ?? {}).map(([flag, value]) => `--${flag}=${value}`);
  const service = [
    process({ pid: 7, service: 'etcd', argv }),
    unit('etcd', '[Service]\nExecStart=/usr/bin/etcd\n', { MainPID: 7 }),
  ];
  const found = [record('ip', [`2: eth0 inet ${address}/24`]), ...(records ?? (flags ? service : [])).flat()];
  for (const [path, text] of Object.entries(files)) {
    const isAsked = (kind: string) => questions.split('\n').includes(`${kind}\t${path}`);
    if (['files', 'secrets', 'paths'].some(isAsked))
      found.push(record('stat', [path, '600', 'root', 'root', '1', 'regular file', '1700000000']));
    if (isAsked('files')) found.push(record('content', [path], text));
    if (isAsked('secrets') && questions.includes('publicKeys\t'))
      found.push(record(`publickey\t${path}\n${readPublicKey(text)}`, []));
  }
  return [
    `\n@etcd-wizard-clock ${Date.now()}000000\n@etcd-wizard-look root uid=0(root) gid=0(root)\n@etcd-wizard-facts`,
    ...found.flatMap(({ key, fields, data }) => [
      [key, ...fields].join('\t'),
      ...(data.length > 0 ? [data.toString('base64')] : []),
    ]),
    'end\t\n',
  ].join('\n');
}

/** @returns the output of a script that prints facts or files; undefined if it fails */
function runScript(host: FakeHost, script: string, { args = [], input = Buffer.alloc(0), privileged }: ExecOptions) {
  if (args[0]?.includes('@etcd-wizard') || script.includes('@etcd-wizard')) return reportFacts(host, String(input));
  const read = (path = '') => (privileged ? host.files?.[path] : undefined);
  if (script.startsWith('head ')) return args.flatMap((path) => read(path)?.split('\n')[0] ?? []).join('\n');
  if (script.startsWith('sed ')) return `${/"role_id":"(.*?)"/.exec(read(args[0]) ?? '')?.[1] ?? ''}\n`;
  return read(args[0] ?? String(input).trim());
}

interface FakeCluster {
  /** By the name or address to log in to; others refuse the login. */
  hosts: Record<string, FakeHost>;
  list: Listed[];
  /** `address:port` at which etcd answers; default: where those of `hostOf` advertise. */
  serving?: string[];
  names?: Record<string, string[]>;
  tls?: EtcdTls;
}

/** @param named what the user typed: hosts to log in to as pi */
export async function startCluster({ hosts, list, serving, names = {}, tls }: FakeCluster, ...named: string[]) {
  const memberList = list.map(({ name, peerUrl, clientUrls = [] }, index) => ({
    2: encodeMessage({ 1: BigInt(index + 1), 2: name, 3: peerUrl, 4: clientUrls }),
  }));
  const etcd = await startFakeEtcd({ memberList }, tls);
  const answering = serving ?? Object.values(hosts).map(({ address }) => `${address}:2379`);
  const seen = { logins: [] as string[], dials: [] as string[], open: new Set<Transport>(), sockets: [] as Duplex[] };
  const open = (name: string, host: FakeHost): Transport => {
    const transport: Transport = {
      host: name,
      kind: 'ssh',
      label: name,
      privilege: 'root',
      exec: async (script, options = {}) => {
        const output = runScript(host, script, options);
        const code = output === undefined ? 42 : 0;
        return { code, stdout: Buffer.from(output ?? ''), stderr: Buffer.alloc(0), elapsedMs: 0 };
      },
      dial: async (address, port) => {
        seen.dials.push(`${name} → ${address}:${port}`);
        if (!answering.includes(`${address}:${port}`)) throw new DialError('refused', 'refused');
        const socket = await dialDirectly('127.0.0.1', etcd.port, { timeoutMs: 3000 });
        seen.sockets.push(socket);
        return socket;
      },
      close: async () => {
        await new Promise(setImmediate);
        seen.open.delete(transport);
        throw new Error('closed already');
      },
    };
    seen.open.add(transport);
    return transport;
  };
  const options: AdoptOptions = {
    hosts: named.map((host) => ({ host, user: 'pi' })),
    connect: async (wanted) =>
      new Map<string, Transport | WizardError>(
        wanted.map(({ name, address, ssh }): [string, Transport | WizardError] => {
          seen.logins.push(`${ssh.user}@${address}`);
          const host = hosts[address];
          const details = { host: name, why: 'No key fits.', next: ['ssh-copy-id'] };
          return [name, host ? open(name, host) : new WizardError('connect', `${name} refuses the login.`, details)];
        }),
      ),
    resolve: async (name) => names[name] ?? [],
    keyFiles: [],
    ask: async () => undefined,
    environment: {},
    signal: new AbortController().signal,
    now: Date.now,
  };
  return { options, seen };
}
