/** The script that runs before a member's start, in the computer's own shell. etcdctl is a fake; the system test has the real one. */
import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { LEFT_OUT, REVOKED, WAL_MISSING } from '../../src/doctor/checks/start-refused.ts';
import { listMembers } from '../../src/etcd/members.ts';
import { getLayout } from '../../src/runtimes/index.ts';
import { listFirstStartFolders, renderStartCheck } from '../../src/runtimes/start-check/index.ts';
import START_CHECK from '../../src/runtimes/start-check/start-check.sh';
import type { MemberConfiguration, RuntimeHost } from '../../src/runtimes/types.ts';
import { profileOf } from './fixtures.ts';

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
  answer({});
  writeProgram('openssl', 'exit 1');
});
afterEach(() => rmSync(folder, { recursive: true }));

const writeProgram = (name: string, script: string) =>
  writeFileSync(join(folder, name), `#!/bin/sh\n${script}\n`, { mode: 0o755 });

/** The output of each etcdctl command that succeeds, and the error of the others. */
type Answers = Partial<Record<'get' | 'member list' | 'endpoint status' | 'error', string>>;

/** What the two other members answer. */
function answer(last: Answers, first: Answers = {}): void {
  const cases = [first, last].flatMap(({ error = '', ...outputs }, index) => {
    const url = otherMembers[index]?.clientUrl;
    return [
      ...Object.entries(outputs).map(([command, output]) => `*'${url} '*' ${command}'*) echo '${output}' ;;`),
      `*'${url} '*) echo '${error}' >&2; exit 1 ;;`,
    ];
  });
  writeProgram('etcdctl', `case $* in\n${cases.join('\n')}\nesac`);
}

function writeWal(walDir = join(dataDir, 'member/wal')): void {
  mkdirSync(walDir, { recursive: true });
  writeFileSync(join(walDir, '0000000000000000-0000000000000000.wal'), '');
}

const run = (env: Record<string, string> = {}, ...args: string[]) =>
  spawnSync('sh', [join(folder, 'check'), ...args], {
    env: { PATH: `${folder}:${process.env.PATH}`, ...env },
    encoding: 'utf8',
  });

function check(env: Record<string, string> = {}, ...args: string[]): string {
  const { status, stderr } = run(env, ...args);
  if (status === 0) return `starts${stderr}`;
  if (WAL_MISSING.test(stderr)) return 'no log';
  if (REVOKED.test(stderr)) return 'revoked';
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
  beforeEach(() => writeWal());

  const list = (...members: (typeof member)[]) =>
    members.map(({ name, peerUrl, clientUrl }) => `1, started, ${name}, ${peerUrl}, ${clientUrl}`).join('\n');
  const record = `${profile.name} ${member.name}`;
  const SERVES = { get: '', 'member list': list(member, ...otherMembers), 'endpoint status': '' };
  const RESCUED = { get: `${profile.name} pi9\n${record}`, 'member list': list(...otherMembers) };
  const CLOSES = { error: 'connection error: desc = "error reading server preface: EOF"' };
  const WITHOUT_QUORUM = { 'endpoint status': '', error: 'context deadline exceeded' };

  it.each<[string, Answers]>([
    ['no member answers', {}],
    ['its own cluster answers', SERVES],
    ['another cluster with the same CA answers', { ...RESCUED, get: '' }],
    ['another cluster has left out a member of the same name', { ...RESCUED, get: `other ${member.name}` }],
    ['it has joined again after a rescue', { ...SERVES, get: record }],
    ['the member list of a rescued cluster cannot be read', { get: record }],
  ])('starts if %s', (_, answers) => {
    answer(answers);
    expect(check()).toBe('starts');
  });

  it.each([
    '{"error":"all SubConns are in TransientFailure"}',
    'transport: authentication handshake failed: read: connection reset by peer',
    'error reading server preface: read: connection reset by peer',
    'write: broken pipe',
    'error reading server preface: remote error: tls: expired certificate',
    'transport: Error while dialing: connect: connection refused',
  ])('starts after the error "%s"', (error) => {
    answer({ error });
    expect(check()).toBe('starts');
  });

  it('starts if a member closes one connection while it stops', () => {
    writeProgram('etcdctl', `case $* in *' get '*) echo '${CLOSES.error}' ;; *) echo 'while dialing' ;; esac; exit 1`);
    expect(check()).toBe('starts');
  });

  it.each(['{"error":"all SubConns are in TransientFailure"}', 'write: broken pipe'])(
    'does not start if openssl sees a revocation behind the error "%s"',
    (error) => {
      answer({ error });
      writeProgram('openssl', 'echo closed');
      writeProgram('timeout', 'shift; "$@"');
      expect(check()).toBe('revoked');
    },
  );

  it.each([
    ['revoked', CLOSES],
    ['left out', RESCUED],
  ])('does not start once it is %s, also while no member answers, until one serves it', (verdict, answers) => {
    const checkWith = (each: Answers) => {
      answer(each);
      return check();
    };
    expect([answers, {}, SERVES, {}].map(checkWith)).toEqual([verdict, verdict, 'starts', 'starts']);
  });

  it('starts if one member refuses it and another serves it', () => {
    answer(CLOSES, SERVES);
    expect(check()).toBe('starts');
  });

  it.each([
    ['the one that had revoked it', CLOSES, [WITHOUT_QUORUM, {}], 'starts'],
    ['another one', CLOSES, [{}, WITHOUT_QUORUM], 'revoked'],
    ['the one that has left it out', RESCUED, [WITHOUT_QUORUM, {}], 'left out'],
  ])('asks a member without a quorum that accepts it: %s', (_, refusal, [last = {}, first], verdict) => {
    answer(refusal);
    check();
    answer(last, first);
    expect(check()).toBe(verdict);
  });

  it('starts without a quorum once the file in its refusal is deleted', () => {
    answer(CLOSES);
    const { stderr } = run();
    answer({});
    rmSync(REVOKED.exec(stderr)?.groups?.record ?? expect.fail(stderr));
    expect(check()).toBe('starts');
  });

  it('keeps a refusal that 2.0.0 has recorded for a revocation, but not one for another cluster’s ID', () => {
    writeFileSync(join(dataDir, 'member/left-out'), `${otherMembers[0]?.clientUrl}\n`);
    expect(check()).toBe('starts');
    writeFileSync(join(dataDir, 'member/refused'), `${otherMembers[0]?.clientUrl}\n`);
    expect(check()).toBe('revoked');
  });

  it('starts only with a revocation list that it can read', () => {
    const list = join(folder, 'revoked.crl');
    expect(check({ ETCD_CLIENT_CRL_FILE: list })).toContain('etcd-wizard replay');
    writeFileSync(list, 'x');
    expect(check({}, 'etcd', `--client-crl-file=${list}`)).toBe('starts');
  });
});
