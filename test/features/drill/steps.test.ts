/** The parts of a drill, on members in memory and hosts that write down what they are asked. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { describe, expect, it, onTestFinished } from 'vitest';
import { createQueue, type Queue } from '../../../src/base/parallel.ts';
import { type ApplyContext, REPLAY } from '../../../src/engine/options.ts';
import { type DrillReport, pauseMember, tryRenewal, tryRestore } from '../../../src/features/drill/steps.ts';
import PROBE_TOOLS from '../../../src/hosts/scripts/probe-tools.sh';
import type { ExecOptions } from '../../../src/hosts/transport.ts';
import { listLeafSpecs } from '../../../src/plan/leaves.ts';
import { ClusterState } from '../../../src/state/cluster.ts';
import { formatOutcome, settle } from '../../engine/outcome.ts';
import { profileOf } from '../../etcd/fixtures.ts';
import { fakeTransport } from '../../support/fake-transport.ts';
import { hurryDeadlines } from '../../support/fast.ts';
import { MemoryEtcd } from '../../support/memory-etcd.ts';

type Answer = NonNullable<Parameters<typeof fakeTransport>[1]>;
type Step = (context: ApplyContext, action: never, report: DrillReport, queue: Queue) => Promise<void>;
type Given = Partial<ApplyContext> & { isCrammed?: boolean; names?: string[]; lost?: string; queue?: Queue };

/** Does a step on pi2, by default of two members. */
async function perform(
  step: Step,
  action: object,
  answer: (etcd: MemoryEtcd) => Answer,
  { isCrammed = false, names = ['pi1', 'pi2'], lost, queue = createQueue(), ...more }: Given = {},
) {
  const etcd = Object.assign(new MemoryEtcd(), { isCrammed });
  onTestFinished(async () => void (await etcd.stop()));
  const folder = mkdtempSync(join(tmpdir(), 'etcd-wizard-drill-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const state = new ClusterState(folder, 'lab');
  await state.saveResolved({ token: 'lab-1', versions: {} });
  const hosts = [];
  for (const [index, name] of names.entries())
    hosts.push({ name, address: '127.0.0.1', clientPort: await etcd.start(name), peerPort: 2380 + index });
  if (lost !== undefined) await etcd.halt(lost);
  const calls: string[] = [];
  const events: unknown[] = [];
  const host = fakeTransport('pi2', (script, options) => {
    const args = options.args?.map((each) => (each.includes('systemctl') ? 'SCRIPT' : each)) ?? [];
    calls.push(`${options.privileged ? '#' : '$'} ${[options.label, ...args].join(' | ')}`);
    return answer(etcd)(script, options);
  });
  const context = {
    profile: profileOf({ hosts }),
    profileArg: 'lab',
    plan: { actions: [], resolved: { versions: {} } },
    transports: new Map([['pi2', host]]),
    service: { start: async () => void calls.push('start') },
    operation: REPLAY,
    state,
    credentials: async () => ({ caPem: '' }),
    plain: true,
    touched: new Set(),
    emit: (event: unknown) => void events.push(event),
    signal: new AbortController().signal,
    ...more,
  } as unknown as ApplyContext;
  const report: DrillReport = { restores: [], outages: [] };
  const end = await settle(step(context, { host: 'pi2', ...action } as never, report, queue));
  return formatOutcome({ calls, events, report, end }).replaceAll(/(Ms|count|writes): [\d.]+/g, '$1: SOME');
}

describe('the renewal', () => {
  it.each([
    [0, 'renewal: works'],
    [1, 'what: pi2 could not renew its certificates.\n    why: Vault is sealed.'],
  ])('on a host whose check ends with %i', async (code, expected) => {
    expect(await perform(tryRenewal, {}, () => () => ({ code, stderr: 'first\nVault is sealed.\n' }))).toContain(
      expected,
    );
  });

  const roles = { server: 'etcd', peer: 'etcd', client: 'etcd' };
  const VAULT = { ca: { source: 'vault', vault: { address: 'https://vault.example', mount: 'pki', roles } } };
  const finding = (severity: string) => ({ severity, what: `A ${severity}.`, why: 'Why.', remedy: ['Do this.'] });
  const STOPPED = {
    error: { code: 'pki', what: 'A stop.', step: 'renewal', why: 'Why.', next: ['Do this.'], evidence: [] },
  };
  it.each<[string, Record<string, unknown>, object, object]>([
    ['signs all certificates', {}, { signs: 'now' }, { renewal: 'works', signed: 1 }],
    ['has Vault sign none', VAULT, { signs: 'now' }, { renewal: 'works', signed: 0 }],
    ['cannot try an external CA', {}, { signs: 'requests' }, { renewal: 'by-hand', signed: 0 }],
    ['fails with a CA that cannot sign', {}, { findings: ['warn', 'stop'].map(finding) }, { end: STOPPED, signed: 0 }],
  ])('on this machine %s', async (_, changes, facts, expected) => {
    const profile = profileOf(changes);
    const keyAlgorithms = { 'pi1/peer': 'rsa-2048' } as const;
    const [inspected, signed]: [unknown[], unknown[]] = [[], []];
    const context = {
      profile,
      state: { read: async () => ({ resolved: { keyAlgorithms } }) },
      source: { inspect: async (leaves: unknown) => inspected.push(leaves) && { findings: [], ...facts } },
      authority: async () => ({ issue: async (leaves: unknown) => signed.push(leaves) }),
    } as unknown as ApplyContext;
    const report: DrillReport = { restores: [], outages: [] };
    const end = await settle(tryRenewal(context, { host: 'controller' } as never, report));
    expect({ end, renewal: report.renewal, signed: signed.length }).toEqual(expected);
    expect(inspected).toEqual([listLeafSpecs(profile, keyAlgorithms)]);
  });
});

it('a renewal fails if the CA cannot sign after all', async () => {
  const context = {
    profile: profileOf(),
    state: { read: async () => ({}) },
    source: { inspect: async () => ({ findings: [], signs: 'now' }) },
    authority: async () => ({ issue: () => Promise.reject(new Error('Wrong key.')) }),
  };
  const report: DrillReport = { restores: [], outages: [] };
  await expect(tryRenewal(context as never, { host: 'controller' } as never, report)).rejects.toThrow('Wrong key.');
});

describe('the restore', () => {
  it('takes the present data from the member of its own host', async () => {
    const answer =
      (etcd: MemoryEtcd): Answer =>
      async (script, options) => {
        Object.assign(etcd.members[0] ?? {}, { isDown: true });
        if (script === PROBE_TOOLS) return { stdout: 'version 3.5.16\nfolder /var/tmp\n' };
        await readInput(options);
        return { stdout: 'hash 0 [{"HashKV":{"header":{"revision":9},"hash":77}}]\n' };
      };
    expect(await perform(tryRestore, { version: '3.5.16' }, answer)).toContain('type: restored');
  });

  // One test of this snapshot needs 131,081 kB.
  it.each([
    ['runs beside the others with space for all of them', 300_000, 0, 'type: restored'],
    ['waits for its turn with space for one', 200_000, 1, 'type: restored'],
    ['names its host without space', 100_000, 1, /code: unsupported.*host: pi2/s],
  ])('%s', async (_, freeKb, expectedTurns, expected) => {
    let turns = 0;
    const queue: Queue = (task) => {
      turns += 1;
      return task();
    };
    const answer: Answer = (script, { args = [] }) => ({
      stdout:
        script === PROBE_TOOLS
          ? `version 3.5.16\n${Number(args[0]) < freeKb ? 'folder /var/tmp\n' : ''}`
          : 'hash 0 [{"HashKV":{"header":{"revision":9},"hash":77}}]\n',
    });
    expect(await perform(tryRestore, { version: '3.5.16', snapshot }, () => answer, { queue })).toMatch(expected);
    expect(turns).toBe(expectedTurns);
  });

  it.each([
    ['fails for the present data', undefined, 'The restored data does not match the data on pi2.'],
    ['is reported for a snapshot, which may predate a restore', 9, 'comparison: different'],
  ])('with another checksum than the member’s %s', async (_, revision, expected) => {
    const answer: Answer = (script) => ({
      stdout:
        script === PROBE_TOOLS
          ? 'version 3.5.16\nfolder /var/tmp\n'
          : 'hash 9 [{"HashKV":{"header":{"revision":9},"hash":78}}]\n',
    });
    expect(await perform(tryRestore, { version: '3.5.16', snapshot: revision && snapshot }, () => answer)).toContain(
      expected,
    );
  });

  const snapshot = {
    path: '/srv/lab-pi2-20261121T000000Z-r9-0123456789ab.db',
    bytes: 4096,
    at: Date.UTC(2026, 10, 21),
  };
  const readInput = async ({ input }: ExecOptions) => (typeof input === 'function' ? buffer(input()) : undefined);

  it.each([
    ['the present data', 0, undefined],
    ['the present data', 1, undefined],
    ['a snapshot of the host', 0, snapshot],
    ['a snapshot of the host', 1, snapshot],
  ])('of %s, where etcd ends with %i', async (_, code, snapshot) => {
    const answer =
      (etcd: MemoryEtcd): Answer =>
      async (script, options) => {
        if (script === PROBE_TOOLS) return { stdout: 'version 3.5.16\nfolder /var/tmp\n' };
        const input = (await readInput(options)) ?? Buffer.alloc(0);
        expect(input.subarray(input.indexOf('KEY-----\n\n') + 10)).toEqual(
          snapshot ? Buffer.alloc(0) : etcd.formatSnapshot(),
        );
        return { code, stdout: 'hash 0 [{"HashKV":{"header":{"revision":9},"hash":77}}]\n' };
      };
    expect(await perform(tryRestore, { version: '3.5.16', snapshot }, answer)).toContain(
      code === 0 ? 'comparison: equal' : 'The snapshot could not be verified on pi2: the check ended early.',
    );
  });
});

describe('the pause', () => {
  const pause = (answer: (etcd: MemoryEtcd) => Answer, more?: Given) =>
    perform(pauseMember, { seconds: 5 }, answer, more);

  it('reports how long a client could not write', async () => {
    const answer: Answer = (_, { onLine, timeoutMs }) => {
      expect(timeoutMs).toBe(365_000);
      for (const line of ['@stopped', 'a warning']) onLine?.(line, 'stdout');
      return {};
    };
    expect(await pause(() => answer)).toMatch(/line: a warning.*type: outage.*lost: 0/s);
  });

  it('starts the member if its script fails', async () => {
    expect(await pause(() => () => ({ code: 1 }))).toMatch(/\n {2}- start\n.*etcd could not be stopped and restarted/s);
  });

  it('leaves the start to the host after an interruption', async () => {
    const controller = new AbortController();
    const interrupt = () => () => {
      controller.abort();
      return {};
    };
    const shown = await pause(interrupt, { signal: controller.signal });
    expect(shown).toContain('Interrupted; pi2 will restart etcd automatically.');
    expect(shown).not.toContain('- start\n');
  });

  it('fails if an acknowledged key is gone', async () => {
    const lose = (etcd: MemoryEtcd) => () => {
      etcd.keys.delete([...etcd.keys.keys()][0] ?? '');
      return {};
    };
    expect(await pause(lose)).toMatch(/1 of \d+ keys were lost while pi2 was down\./);
  });

  it('stops no member if another one was lost since the plan', async () => {
    hurryDeadlines(1000);
    const shown = await pause(() => () => ({}), { names: ['pi1', 'pi2', 'pi3'], lost: 'pi3' });
    expect(shown).toContain('code: quorum');
    expect(shown).not.toContain('calls:');
  });

  it('stops no member if nothing can be written', async () => {
    const shown = await pause(() => () => ({}), { isCrammed: true });
    expect(shown).toContain('Cannot write to homelab: etcd reports: mvcc: database space exceeded.');
    expect(shown).not.toContain('calls:');
  });
});
