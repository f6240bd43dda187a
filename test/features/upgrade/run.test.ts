/** What `upgrade` asks of its run, and what it does if that fails. */
import { describe, expect, it } from 'vitest';
import { type ErrorCode, WizardError } from '../../../src/base/errors.ts';
import { buildRequest, type UpgradeOptions } from '../../../src/features/upgrade/run.ts';
import { type FakeEnd, RequestHome, runAround } from '../request-home.ts';

const home = new RequestHome();
const ARCHIVE = 'etcd: { install: archive, version: "3.5.33" }';
const TO = { to: '3.5.37' };
const build = async (more: string, options: UpgradeOptions) =>
  buildRequest(home.io(), await home.load(more), 'lab', options);
const fail =
  (code: ErrorCode, step = 'start'): FakeEnd =>
  async () => {
    const details = { host: 'pi2', step, why: 'It ended.', evidence: ['pi2: panic'], next: ['(its advice)'] };
    throw new WizardError(code, 'pi2 does not start.', details);
  };

it.each([
  ['runtime: static-pod', 'The pod image determines the version.'],
  ['topology: stacked', 'The pod image determines the version.'],
  ['etcd: { install: present }', 'The profile marks etcd as preinstalled (etcd.install: present).'],
])('refuses %s', (more, why) => expect(build(more, {})).rejects.toMatchObject({ code: 'bad-input', why }));

describe('an upgrade', () => {
  const findNothing =
    (version: string): FakeEnd =>
    async () => ({ outcome: 'nothing-to-do', summary: [], plan: { resolved: { versions: { pi1: version } } } });
  const putBack: FakeEnd = async (_, { interaction }) =>
    expect(await interaction.acceptPlan({} as never, false)).toBe(true);

  const NONE_LATER = expect.stringContaining('may provide a newer package.');

  it.each<[string, string, UpgradeOptions, FakeEnd, unknown[]]>([
    ['of packages that succeeds', '', {}, 'healthy', ['(its summary)']],
    ['to the present release', ARCHIVE, { to: '3.5.33' }, 'nothing-to-do', ['(its summary)']],
    ['of packages that finds no later one', '', {}, findNothing('3.9.9'), [NONE_LATER]],
    [
      'of packages that finds none for a faulty release',
      '',
      {},
      findNothing('3.5.1'),
      [NONE_LATER, 'To use an upstream etcd release instead:', '  etcd-wizard upgrade lab --to 3.5.37'],
    ],
  ])('%s ends with its summary', async (_, more, options, result, summary) => {
    expect((await runAround(await build(more, options), [result])).end).toMatchObject({ summary });
  });

  const UNDONE = 'It ended. All members were rolled back to the previous etcd version.';

  it.each<[string, string, UpgradeOptions, FakeEnd[], why: string, savedVersions: (string | undefined)[]]>([
    ['of packages that fails is not undone', '', {}, [fail('partly-applied')], 'It ended.', [undefined]],
    ['that fails before any change is not undone', ARCHIVE, TO, [fail('start')], 'It ended.', ['3.5.37']],
    [
      'that the profile already has is not undone, since that would go on upgrading',
      ARCHIVE,
      { to: '3.5.33' },
      [fail('partly-applied')],
      'It ended.',
      ['3.5.33'],
    ],
    ['that does not start is undone', ARCHIVE, TO, [fail('partly-applied'), putBack], UNDONE, ['3.5.37', '3.5.33']],
    [
      'from packages returns to them',
      '',
      TO,
      [fail('partly-applied', 'files'), putBack],
      UNDONE,
      ['3.5.37', undefined],
    ],
    [
      'that cannot be undone says so',
      ARCHIVE,
      TO,
      [fail('partly-applied'), fail('start')],
      'It ended. Could not roll back to the previous etcd version: pi2 does not start.',
      ['3.5.37', '3.5.33'],
    ],
  ])('%s', async (_, more, options, ends, why, savedVersions) => {
    const { requests, end } = await runAround(await build(more, options), ends);
    expect(end).toMatchObject({ error: { what: 'pi2 does not start.', why, evidence: ['pi2: panic'] } });
    expect(requests.map(({ edit, profile }) => edit?.apply(profile.file).etcd?.version)).toEqual(savedVersions);
  });

  it('is undone under the name of its profile, also after an error without a reason', async () => {
    const failure: FakeEnd = () => Promise.reject(new WizardError('partly-applied', 'It ended.'));
    const { requests, end } = await runAround(await build(ARCHIVE, TO), [failure, 'healthy']);
    expect(requests.map(({ profileName }) => profileName)).toEqual(['lab', 'lab']);
    expect(end).toMatchObject({ error: { why: 'All members were rolled back to the previous etcd version.' } });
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

it.each([
  ['', 'etcd: { install: archive, version: "3.5.37" }'],
  [
    'etcd: { install: archive, archives: [{ arch: arm64, path: ./etcd-v3.5.33-linux-arm64.tar.gz }] }',
    '- {"arch":"arm64","path":"./etcd-v3.5.37-linux-arm64.tar.gz"}',
  ],
])('names the line for a file of the user’s own with "%s"', (more, line) =>
  home.expectAdvice('upgrade ./lab.yaml --to 3.5.37', more, line),
);
