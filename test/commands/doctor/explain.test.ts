/** `doctor --explain`: a line, a file, a pipe; what is printed, the JSON, the exit codes. */
import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { beforeAll, describe, expect, it } from 'vitest';
import type { Diagnosis } from '../../../src/doctor/types.ts';
import { rejected } from '../../doctor/answer.ts';
import { Home } from '../../support/home.ts';

const home = new Home();
const at = (name: string) => join(home.path, name);

/** As etcd 3.5 writes it on a member that dials one whose certificate lacks the address. */
const PROBER = (from: string, wanted: string, second = 7) =>
  JSON.stringify({
    level: 'warn',
    ts: `2026-01-01T14:01:0${second}.120Z`,
    caller: 'rafthttp/probing_status.go:68',
    msg: 'prober detected unhealthy status',
    'round-tripper-name': 'ROUND_TRIPPER_RAFT_MESSAGE',
    'remote-peer-id': '8e9e05c52164694d',
    rtt: '0s',
    error: `x509: certificate is valid for ${from}, not ${wanted}`,
  });

const json = async (args: string[], input?: string): Promise<Diagnosis & { next: string[] }> => {
  const { stdout } = await home.run(['--json', 'doctor', ...args], { input });
  expect(stdout.trim().split('\n')).toHaveLength(1);
  return JSON.parse(stdout);
};

beforeAll(async () => {
  await writeFile(at('etcd.log'), `${PROBER('10.0.20.31', '10.0.31.1')}\n`.repeat(400));
  await writeFile(at('utf16.log'), Buffer.from(`\ufeff${PROBER('10.0.20.31', '10.0.31.1')}\r\n`, 'utf16le'));
  await mkdir(at('folder'));
});

describe('doctor --explain with a conclusive log line', () => {
  it('prints cause, evidence, explanation and fix with --verbose, and exits with 5', async () => {
    const result = await home.pin(['doctor', '--verbose', '--explain', PROBER('10.0.20.31', '10.0.31.1')]);
    expect(result.code, result.stderr).toBe(5);
    expect(result.stdout).toMatch(/^✗ A peer certificate is not valid for the address .*\(proved\)$/m);
  });

  it('prints the documented JSON fields', async () => {
    const found = await json(['--explain', PROBER('10.0.20.31', '10.0.31.1')]);
    expect(Object.keys(found).sort()).toEqual([
      'findings',
      'gaps',
      'harmless',
      'matrices',
      'next',
      'repairCommand',
      'unknown',
      'verdict',
    ]);
    expect(found.findings[0]).toMatchObject({
      id: 'peer-san-missing',
      certainty: 'proved',
      hosts: expect.any(Array),
      title: expect.stringMatching(/./),
      explanation: expect.stringMatching(/./),
      fix: { words: expect.any(Array), commands: expect.any(Array) },
    });
    expect(found.findings[0]?.evidence.join(' ')).toContain('not 10.0.31.1');
  });
});

describe('doctor --explain', () => {
  it.each<[what: string, args: string[], input?: string]>([
    ['a pipe', ['--explain', '-'], `${PROBER('10.0.20.31', '10.0.31.1')}\n`.repeat(50)],
    ['a pipe without a last line break', ['--explain', '-'], PROBER('10.0.20.31', '10.0.31.1')],
    ['a file', ['--explain-file', './etcd.log']],
    ['a file named in place of a line', ['--explain', 'etcd.log']],
    ['a UTF-16 log from PowerShell', ['--explain-file', './utf16.log']],
  ])('reads %s', async (_what, args, input) => {
    expect((await json(args, input)).findings[0]?.id).toBe('peer-san-missing');
  });

  it('reads a file whose name has a space', async () => {
    await writeFile(join(home.path, 'etcd log.txt'), PROBER('10.0.20.31', '10.0.31.1'));
    expect((await json(['--explain', 'etcd log.txt'])).findings[0]?.id).toBe('peer-san-missing');
  });
});

describe('doctor --explain with an ambiguous log line', () => {
  it('lists the possible causes and the command that finds the right one', async () => {
    const { stdout, code } = await home.run(['doctor', '--explain', 'remote error: tls: bad certificate']);
    expect(code).toBe(5);
    expect(stdout).toMatch(/^\? Several causes are possible.*\n {2}1\. /);
    expect(stdout).toMatch(/^ {4}etcd-wizard doctor --ssh USER@HOST --fix$/m);
  });

  it('ends with the repair of the saved cluster that the line names', async () => {
    const profile = 'schemaVersion: 1\nname: homelab\nhosts:\n  - { name: pi1, address: 10.0.11.1 }\n';
    await mkdir(at('.config/etcd-wizard/profiles'), { recursive: true, mode: 0o700 });
    await writeFile(at('.config/etcd-wizard/profiles/homelab.yaml'), profile, { mode: 0o600 });
    const line = `{"level":"warn","caller":"clientv3/retry_interceptor.go:62","msg":"retrying of unary invoker failed","target":"etcd-endpoints://0xc00002a380/10.0.11.1:2379","attempt":0,"error":"rpc error: code = DeadlineExceeded desc = latest balancer error: connection error: desc = \\"transport: authentication handshake failed: remote error: tls: bad certificate\\""}`;
    expect(await json(['--explain', line])).toMatchObject({
      next: ['etcd-wizard doctor homelab'],
      repairCommand: 'etcd-wizard doctor homelab --fix',
    });
    const refusal = rejected('10.7.0.30', 'remote error: tls: bad certificate', { 'server-name': '10.0.11.1' });
    expect((await json(['--explain', refusal])).next[0]).toBe('etcd-wizard doctor homelab --watch');
  });
});

describe('the plain-text menu', () => {
  it('explains a log pasted up to an empty line, and returns to the menu', async () => {
    const input = `1\n${PROBER('10.0.20.31', '10.0.31.1')}\nanother line\n\n<\n`;
    const { stdout, stderr, code } = await home.run(['--plain', 'doctor'], { input });
    expect(code, stderr).toBe(0);
    expect(stdout).toMatch(/^✗ A peer certificate is not valid for /m);
    expect(stderr.match(/Diagnose endpoints/g)?.length).toBeGreaterThan(1);
  });

  it('offers the check that decides', async () => {
    const input = '1\nhttp://10.7.0.5:2379 is unhealthy: context deadline exceeded\n\n\n';
    const { stderr } = await home.run(['--plain', 'doctor'], { input });
    expect(stderr).toMatch(/Next step[\s\S]*Check the cluster[\s\S]*Which cluster is this about\?/);
  });

  it('lists the possible causes of a symptom chosen by its number', async () => {
    const { stdout, stderr, code } = await home.run(['--plain'], {
      input: 'Troubleshoot\n2\nA specific error message…\n1\n',
    });
    expect(code).toBe(0);
    // The line that etcd prints, and what it says in words.
    expect(stderr).toMatch(/remote error: tls: bad certificate - A client\s+rejected this member/);
    expect(stdout).toMatch(/^ {2}1\. /m);
  });
});

describe('doctor --explain without a finding', () => {
  it('exits with 0 and reports how many lines were read', async () => {
    const log =
      '{"level":"info","ts":"2026-01-01T14:01:07.120Z","caller":"embed/serve.go:210","msg":"serving client traffic securely","address":"10.0.11.1:2379"}\n';
    const result = await home.run(['doctor', '--explain', '-'], { input: log.repeat(3) });
    expect(result.code).toBe(0);
    expect(result.stdout).toContain('No problems found in these 3 lines');
  });

  it('returns unknown lines and the evidence to gather', async () => {
    const found = await json(['--explain', 'E0101 frobnicator: the quux failed']);
    expect(found.findings).toEqual([]);
    expect(found.unknown.lines).toHaveLength(1);
    expect(found.unknown.gather.length).toBeGreaterThan(0);
  });
});

describe('doctor with invalid arguments', () => {
  it.each<[args: string[], code: number, words: RegExp]>([
    [[], 64, /Nothing to diagnose/],
    [['--explain'], 64, /--explain requires a value/],
    [['--explain', ' '], 64, /No log line was provided/],
    [['--explain', 'x', '--explain-file', 'y'], 64, /not both/],
    [['homelab', '--explain', 'x'], 64, /reads only the log lines you provide/],
    [['--explain', 'x', '--ssh', 'pi@10.0.11.1'], 64, /reads only the log lines you provide/],
    [['--timeout', '0', '--explain', 'x'], 64, /between 1 and 3600/],
    [['--explain-file', './nowhere.log'], 65, /It does not exist/],
    [['--explain-file', './folder'], 65, /It is a folder/],
  ])('refuses %j with exit code %d', async (args, code, words) => {
    const result = await home.run(['doctor', ...args]);
    expect(result.code, result.stderr).toBe(code);
    expect(result.stderr).toMatch(words);
    expect(result.stderr).toContain('Next:');
  });
});

it.each([
  ['a profile', ['homelab'], 'etcd-wizard doctor homelab\n'],
  ['endpoints', ['--endpoints', 'https://10.0.11.1:2379'], 'etcd-wizard doctor --endpoints '],
])('a line together with %s is refused with the command for the second', async (_, given, next) => {
  const { stderr } = await home.run(['doctor', ...given, '--explain', 'x']);
  expect(stderr).toContain(next);
});

describe('doctor --explain with control characters', () => {
  it('escapes them in every output format', async () => {
    const line = `x509: certificate is valid for \u001b]0;owned\u0007\u202egpj.10, not 10.0.31.1\u0000`;
    for (const args of [['doctor'], ['doctor', '--verbose'], ['--json', 'doctor']]) {
      const { stdout } = await home.run([...args, '--explain', '-'], { input: line });
      expect(stdout).toContain('10.0.31.1');
      expect(stdout).not.toMatch(/[\u0000-\u0008\u000b-\u001f\u007f-\u009f\u202a-\u202e]/);
    }
  });
});
