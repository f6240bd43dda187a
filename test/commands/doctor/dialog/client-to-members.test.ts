/** Where `doctor --client --fix` goes after its test of a client. The members and their hosts are fakes. */
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { PassThrough } from 'node:stream';
import { describe, expect, it } from 'vitest';
import { MemberSettingsError } from '../../../../src/commands/doctor/client/client.ts';
import { testClient } from '../../../../src/commands/doctor/client/client-result.ts';
import { followClient } from '../../../../src/commands/doctor/dialog/command-line.ts';
import { createInspectOptions } from '../../../../src/commands/doctor/inspect/inspect-options.ts';
import type { DoctorOptions } from '../../../../src/commands/doctor/options.ts';
import type { ClientResult } from '../../../../src/doctor/route/choose-step.ts';
import { renderHeader } from '../../../../src/etcd/render.ts';
import { ADDRESSES, FakeCluster, PORTS } from '../../../support/fake-cluster.ts';
import { variant } from '../../../support/variants.ts';
import { fakeIo } from '../../app/fake-io.ts';
import { describeEtcd } from '../shared-host.ts';

const cluster = new FakeCluster('built');
const LOGIN = `pi@${ADDRESSES.pi2}:${PORTS.ssh}`;
const OPTIONS = { ssh: [], timeout: 30, acceptNewHostKeys: true } as unknown as DoctorOptions;
const CLIENT_URL = `https://${ADDRESSES.pi2}:${PORTS.client}`;

/** Without a profile, the doctor recognizes a stopped member only by its unit and its settings. */
const FAILED_UNIT = describeEtcd('production', {
  isRunning: false,
  file: '/etc/etcd/etcd.conf',
  header: `${renderHeader('lab')}\n`,
  more: {
    ETCD_NAME: 'pi2',
    ETCD_LISTEN_CLIENT_URLS: CLIENT_URL,
    ETCD_ADVERTISE_CLIENT_URLS: CLIENT_URL,
    ETCD_LISTEN_PEER_URLS: `https://${ADDRESSES.pi2}:${PORTS.peer}`,
    ETCD_INITIAL_ADVERTISE_PEER_URLS: `https://${ADDRESSES.pi2}:${PORTS.peer}`,
  },
});

function showFailedUnit(): void {
  const host = cluster.hosts.pi2;
  host.records.push(...FAILED_UNIT);
  host.answer = () => ({ stdout: '@etcd-wizard-facts\nend\t\n' });
}

interface Situation {
  /** Replaces parts of the test's result. */
  result?: Partial<ClientResult>;
  flags?: { yes?: true; json?: true };
  /** The user's first answers. All further ones are "n". */
  replies?: string[];
  /** The user gave these instead of a client's settings. */
  memberSettings?: MemberSettingsError;
  isStopped?: true;
  lacksKey?: true;
}

/** Tests a client of pi2, and follows the result. */
async function follow({ result, flags = {}, replies = [], memberSettings, isStopped, lacksKey }: Situation) {
  const { ca, cert, key } = cluster.state.clients.paths('root');
  const target = { file: join(cluster.path, 'job.sh') };
  const files = `--cacert ${ca} --cert ${cert} --key ${key}${lacksKey ? '.missing' : ''}`;
  await writeFile(target.file, `etcdctl --endpoints ${CLIENT_URL} ${files} get a\n`);
  if (isStopped) await cluster.etcd.halt('pi2');
  cluster.refresh();
  if (isStopped && result !== undefined) showFailedUnit();

  const [stdin, stdout, stderr] = [new PassThrough(), new PassThrough().resume(), new PassThrough()];
  const [lines, questions]: [string[], string[]] = [[], []];
  stderr.on('data', (chunk: Buffer) => {
    if (!/[:>\]] $/.test(chunk.toString())) return;
    const reply = replies[questions.push(chunk.toString()) - 1] ?? 'n';
    setImmediate(() => stdin.write(`${reply}\n`));
  });
  const io = fakeIo(cluster.path, {}, { stdin, stdout, stderr, flags, out: (line: string) => lines.push(line) });
  const end = await testClient(io, target, await createInspectOptions(io, OPTIONS), {});
  const code = await followClient(io, target, OPTIONS, {
    found: memberSettings ?? end.found,
    result: { ...end.result, login: LOGIN, ...result },
  });
  return { code, questions, output: lines.join('\n'), hasLoggedIn: cluster.hosts.pi2.connections > 0 };
}

describe('a client of a stopped member', () => {
  const UNSAVED = { profile: undefined, login: 'app1', memberLogins: [LOGIN] };

  it('works once the user has let the doctor start the member', async () => {
    expect(await follow({ isStopped: true, replies: ['y'] })).toMatchObject({ code: 0 });
    expect(cluster.etcd.isRunning('pi2')).toBe(true);
  });

  it('leads to no login that the user declines', async () => {
    const end = await follow({ isStopped: true, result: UNSAVED });
    expect(end).toMatchObject({ code: 5, hasLoggedIn: false, questions: [expect.stringContaining(LOGIN)] });
  });

  variant('leads through an accepted login to all hosts of the saved cluster', async () => {
    await follow({ isStopped: true, result: UNSAVED, replies: ['y'] });
    expect(cluster.hosts.pi1.connections).toBeGreaterThan(0);
  });

  it('does not lead a script through a given login to the other hosts', async () => {
    const result = { ...UNSAVED, allowedLogins: [LOGIN] };
    const { code, hasLoggedIn, output } = await follow({ isStopped: true, result, flags: { yes: true } });
    expect([code, hasLoggedIn, output.match(/job\.sh, line 1/g)?.length]).toEqual([5, true, 1]);
    expect(cluster.hosts.pi1.connections).toBe(0);
  });

  it('gets one document and no login with --json', async () => {
    const result = { ...UNSAVED, allowedLogins: [LOGIN] };
    const { code, output, hasLoggedIn } = await follow({ isStopped: true, result, flags: { json: true } });
    expect([code, hasLoggedIn, JSON.parse(output).verdict.result]).toEqual([5, false, 'fails']);
  });
});

describe('a member’s own settings', () => {
  const memberSettings = new MemberSettingsError('');

  it('lead a user to the check of its saved cluster', async () => {
    expect(await follow({ memberSettings, result: { fault: 'own-settings' } })).toMatchObject({
      code: 0,
      hasLoggedIn: true,
    });
  });

  it('are an error if no members are to be checked', async () => {
    await expect(follow({ memberSettings, result: { fault: 'other' } })).rejects.toBe(memberSettings);
  });
});

describe('a command in a container', () => {
  const IN_CONTAINER = { isHiddenInContainer: true, fault: 'other' } as const;
  const flags = { yes: true } as const;

  it('ends with the result of its host’s members if it has no finding', async () => {
    const end = await follow({ result: { ...IN_CONTAINER, fault: 'member' }, flags });
    expect(end).toMatchObject({ code: 0, hasLoggedIn: true });
  });

  variant('ends with a declined repair of its host’s member', async () => {
    const end = await follow({ isStopped: true, result: { ...IN_CONTAINER, fault: 'member' } });
    expect([end.code, end.questions.length]).toEqual([5, 1]);
  });

  variant('keeps its own finding if the members have nothing to repair', async () => {
    const end = await follow({ lacksKey: true, result: IN_CONTAINER });
    expect(end).toMatchObject({ code: 5, hasLoggedIn: true });
    expect(end.output).not.toContain('The fault is on a member');
  });

  it('goes to the members at once if its host was just checked', async () => {
    const result = { ...IN_CONTAINER, fault: 'member', isHostChecked: true } as const;
    const { output } = await follow({ isStopped: true, result, flags });
    expect(output.match(/etcd-wizard doctor lab --fix/g)).toHaveLength(1);
    expect(output).not.toContain('runs in a container');
  });
});
