/** What `upgrade` asks of its run, and what it does if that fails. */
import { readdir } from 'node:fs/promises';
import { describe, expect, it, onTestFinished } from 'vitest';
import { type ErrorCode, WizardError } from '../../../src/base/errors.ts';
import { buildRequest, type UpgradeOptions } from '../../../src/features/upgrade/run.ts';
import { settle } from '../../engine/outcome.ts';
import { MemoryEtcd } from '../../support/memory-etcd.ts';
import { type FakeEnd, RequestHome, runAround } from '../request-home.ts';

const home = new RequestHome();
const ARCHIVE = 'etcd: { install: archive, version: "3.5.33" }';
const TO = { to: '3.5.36' };
const build = async (more: string, options: UpgradeOptions) =>
  buildRequest(home.io(), await home.load(more), 'lab', options);
const fail =
  (code: ErrorCode, step = 'start'): FakeEnd =>
  async () => {
    const details = { host: 'pi2', step, why: 'It ended.', evidence: ['pi2: panic'], next: ['(its advice)'] };
    throw new WizardError(code, 'pi2 does not start.', details);
  };

it.each(['runtime: static-pod', 'topology: stacked', 'etcd: { install: present }'])('refuses %s', async (more) => {
  expect(home.format(await settle(build(more, {})))).toMatchSnapshot();
});

describe('an upgrade', () => {
  const findNothing =
    (version: string): FakeEnd =>
    async () => ({ outcome: 'nothing-to-do', summary: [], plan: { resolved: { versions: { pi1: version } } } });
  const putBack: FakeEnd = async (_, { interaction }) =>
    expect(await interaction.acceptPlan({} as never, false)).toBe(true);

  it.each<[string, string, UpgradeOptions, FakeEnd[]]>([
    ['of packages that succeeds', '', {}, ['healthy']],
    ['of packages that finds no later one', '', {}, [findNothing('3.9.9')]],
    ['of packages that finds none for a faulty release', '', {}, [findNothing('3.5.1')]],
    ['of packages that fails is not undone', '', {}, [fail('partly-applied')]],
    ['to the present release', ARCHIVE, { to: '3.5.33' }, ['nothing-to-do']],
    ['that fails before any change', ARCHIVE, TO, [fail('start')]],
    ['that does not start is undone', ARCHIVE, TO, [fail('partly-applied'), putBack]],
    ['from packages returns to them', '', TO, [fail('partly-applied', 'files'), putBack]],
    ['that cannot be undone', ARCHIVE, TO, [fail('partly-applied'), fail('start')]],
  ])('%s', async (_, more, options, ends) => {
    const { requests, ...shown } = await runAround(await build(more, options), ends);
    const runs = requests.map(({ operation, edit, profile: { profile, file } }) => ({
      ...{ ...operation, begin: operation?.begin && 'a snapshot', version: profile.etcd.version },
      saves: edit && `${JSON.stringify(edit.apply(file).etcd ?? {})} when ${edit.when}`,
    }));
    expect(home.format({ runs, ...shown })).toMatchSnapshot();
  });

  it('saves the data once, into the named folder, and says where', async () => {
    const etcd = new MemoryEtcd(() => undefined);
    onTestFinished(async () => void (await etcd.stop()));
    const hosts = `hosts: [{ name: pi1, address: 127.0.0.1, clientPort: ${await etcd.start('pi1')} }]`;
    // No machine has this release, so none tries the snapshot out.
    for (const member of etcd.members) member.version = '3.9.1';
    await home.state.saveAdopted({ pi1: { settings: {} } }, 1);
    const request = await buildRequest(home.io(), await home.load(ARCHIVE, { hosts }), 'lab', {
      ...TO,
      snapshots: '~/kept',
    });
    const beginTwice: FakeEnd = async ({ operation, profile: { profile } }, run) => {
      for (const _ of [1, 2]) await operation?.begin?.({ ...run, profile, state: home.state } as never, new Map());
      return { outcome: 'healthy', summary: [] };
    };
    const { end, notes } = await runAround(request, [beginTwice]);
    const [name] = await readdir(`${home.path}/kept`);
    expect(end).toMatchObject({ summary: ['The data as it was before:', `  ${home.path}/kept/${name}`] });
    expect(notes.filter((note) => note === '(snapshot)')).toHaveLength(1);
  });

  it('is undone under the name of its profile, also after an error without a reason', async () => {
    const failure: FakeEnd = () => Promise.reject(new WizardError('partly-applied', 'It ended.'));
    const { requests, end } = await runAround(await build(ARCHIVE, TO), [failure, 'healthy']);
    expect(requests.map(({ profileName }) => profileName)).toEqual(['lab', 'lab']);
    expect(end).toMatchObject({ error: { why: 'All members have the etcd of before again.' } });
  });

  it('is not undone after an interruption', async () => {
    const { requests, end } = await runAround(
      await build(ARCHIVE, TO),
      [fail('partly-applied')],
      {},
      AbortSignal.abort(),
    );
    expect(requests).toHaveLength(1);
    expect(end).toMatchObject({ error: { why: 'It ended.', next: ['(its advice)'] } });
  });
});
