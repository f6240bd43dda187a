/** The script that runs before a member's start, in the computer's own shell. etcdctl is a fake; the lab has the real one. */
import { spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { LEFT_OUT, WAL_MISSING } from '../../src/doctor/checks/start-refused.ts';
import { listMembers } from '../../src/etcd/members.ts';
import { getLayout } from '../../src/runtimes/index.ts';
import { listFirstStartFolders, renderStartCheck } from '../../src/runtimes/start-check/index.ts';
import START_CHECK from '../../src/runtimes/start-check/start-check.sh';
import type { MemberConfiguration, RuntimeHost } from '../../src/runtimes/types.ts';
import { profileOf } from './fixtures.ts';

/** The first bytes of a log that etcd wrote, and the ID that its cluster reported. It is above 2^63. */
const WAL_START = Buffer.from(
  '040000000000008408041000000000002000000000000000080110bb81c7fc051a1608cdd2918bd2b881cf8e0110b298eaf1948386fccd01',
  'hex',
);
const CLUSTER_ID = '14841639068965178418';

const profile = profileOf();
const [member = expect.fail(), ...otherMembers] = listMembers(profile);
let folder: string;
let dataDir: string;

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'start-check-'));
  dataDir = join(folder, 'data');
  const layout = { ...getLayout(profile, member), dataDir };
  const configuration = { cluster: profile.name, member, otherMembers } as Partial<MemberConfiguration>;
  const host = { layout, binary: join(folder, 'etcd') } as RuntimeHost;
  writeFileSync(join(folder, 'check'), renderStartCheck(configuration as MemberConfiguration, host, START_CHECK).text);
  answer(undefined);
});
afterEach(() => rmSync(folder, { recursive: true }));

/** What the last member answers. The other one is always silent. */
function answer(list: { clusterId: string; peerUrls: string[] } | undefined): void {
  const members = JSON.stringify(list?.peerUrls.map((url) => ({ peerURLs: [url] })));
  const print = list ? `echo '{"header":{"cluster_id":${list.clusterId}},"members":${members}}'` : 'exit 1';
  const script = `#!/bin/sh\n[ "$2" = ${otherMembers.at(-1)?.clientUrl} ] || exit 1\n${print}\n`;
  writeFileSync(join(folder, 'etcdctl'), script, { mode: 0o755 });
}

function writeWal(walDir = join(dataDir, 'member/wal')): void {
  mkdirSync(walDir, { recursive: true });
  writeFileSync(join(walDir, '0000000000000000-0000000000000000.wal'), WAL_START);
}

function check(env: Record<string, string> = {}, ...args: string[]): string {
  const { status, stderr } = spawnSync('sh', [join(folder, 'check'), ...args], {
    env: { PATH: process.env.PATH, ...env },
    encoding: 'utf8',
  });
  if (status === 0) return `starts${stderr}`;
  if (WAL_MISSING.test(stderr)) return 'no log';
  return LEFT_OUT.test(stderr) ? 'left out' : stderr;
}

describe('a member without its write-ahead log', () => {
  it.each([undefined, '', 'member/snap', 'member/wal'])('does not start if its data folder has only "%s"', (left) => {
    if (left !== undefined) mkdirSync(join(dataDir, left), { recursive: true });
    expect(check()).toBe('no log');
  });

  it.each([undefined, 'wal'])('starts for the first time, until it has had a log (folder: %s)', (name) => {
    const walDir = name && join(folder, name);
    const env: Record<string, string> = walDir ? { ETCD_WAL_DIR: walDir } : {};
    for (const each of listFirstStartFolders({ dataDir, walDir })) mkdirSync(each, { recursive: true });
    expect([check(env), check(env)]).toEqual(['starts', 'starts']);
    writeWal(walDir);
    expect(check(env)).toBe('starts');
    rmSync(walDir ?? join(dataDir, 'member/wal'), { recursive: true });
    expect(check(env)).toBe('no log');
  });

  it('starts with data that was restored into another folder, however etcd is told of it', () => {
    const restored = join(folder, 'restored');
    writeWal(join(restored, 'member/wal'));
    writeFileSync(join(folder, 'conf.yml'), `name: "pi1"\ndata-dir: "${restored}"\n`);
    expect([
      check(),
      check({ ETCD_DATA_DIR: restored }),
      check({}, 'etcd', `--data-dir=${restored}`),
      check({}, 'etcd', `--config-file=${join(folder, 'conf.yml')}`),
    ]).toEqual(['no log', 'starts', 'starts', 'starts']);
  });

  it('leaves any other error to etcd', () => {
    writeFileSync(dataDir, '');
    expect(check()).toBe('starts');
  });
});

describe('a member with its log', () => {
  const others = otherMembers.map(({ peerUrl }) => peerUrl);
  beforeEach(() => writeWal());

  it.each([
    ['nobody answers', undefined],
    ['its own cluster answers', { clusterId: CLUSTER_ID, peerUrls: [member.peerUrl, ...others] }],
    ['a member answers that has missed its joining', { clusterId: CLUSTER_ID, peerUrls: others }],
    ['the members are restored one after another', { clusterId: '4711', peerUrls: [member.peerUrl, ...others] }],
  ])('starts if %s', (_, list) => {
    answer(list);
    expect(check()).toBe('starts');
    expect(existsSync(join(dataDir, 'member/left-out'))).toBe(false);
  });

  /** Every other member makes etcdctl fail with this error. */
  const failWith = (error: string) =>
    writeFileSync(join(folder, 'etcdctl'), `#!/bin/sh\necho '${error}' >&2; exit 1\n`);
  const CLOSED = 'connection error: desc = "error reading server preface: EOF"';

  it('does not start while its certificate is refused as revoked, even once nobody answers', () => {
    failWith(CLOSED);
    expect(check()).toBe('left out');
    answer(undefined);
    expect(check()).toBe('left out');
    answer({ clusterId: CLUSTER_ID, peerUrls: [member.peerUrl, ...others] });
    expect(check()).toBe('starts');
  });

  it('reads the refusal from the debug log of etcdctl 3.4', () => {
    failWith('desc = "transport is closing" {"error":"all SubConns are in TransientFailure"}');
    expect(check()).toBe('left out');
  });

  it.each([
    '{"error":"all SubConns are in TransientFailure"}',
    'transport: authentication handshake failed: read: connection reset by peer',
    'error reading server preface: remote error: tls: expired certificate',
    'transport: Error while dialing: connect: connection refused',
  ])('starts after the error "%s"', (error) => {
    failWith(error);
    expect(check()).toBe('starts');
  });

  it('starts only with a revocation list that it can read', () => {
    const list = join(folder, 'revoked.crl');
    expect(check({ ETCD_CLIENT_CRL_FILE: list })).toContain('etcd-wizard replay');
    writeFileSync(list, 'x');
    expect(check({}, 'etcd', `--client-crl-file=${list}`)).toBe('starts');
  });

  it('does not start after a rescue without it, even once nobody answers, until it has new data', () => {
    answer({ clusterId: '4711', peerUrls: others });
    expect(check()).toBe('left out');
    answer(undefined);
    expect(check()).toBe('left out');
    rmSync(dataDir, { recursive: true });
    writeWal();
    expect(check()).toBe('starts');
  });
});
