/** What `upgrade` asks of its run, and what it does if that fails. */
import { describe, expect, it } from 'vitest';
import { type ErrorCode, WizardError } from '../../../src/base/errors.ts';
import { buildRequest, type UpgradeOptions } from '../../../src/operations/upgrade/run.ts';
import { settle } from '../../replay/outcome.ts';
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
