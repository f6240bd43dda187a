/** What `replay` does around its run. */
import { afterEach, describe, expect, it } from 'vitest';
import { type ErrorCode, WizardError } from '../../../src/base/errors.ts';
import { forgetKnown } from '../../../src/base/secrets/known.ts';
import { listNextSteps } from '../../../src/features/replay/next-steps.ts';
import { buildRequest, type ReplayOptions } from '../../../src/features/replay/run.ts';
import type { CommandIo } from '../../../src/frontends/io.ts';
import { makeAuthority } from '../../health/cluster.ts';
import { type FakeEnd, RequestHome, runAround } from '../request-home.ts';

const home = new RequestHome();
const build = async (options: ReplayOptions, io: Partial<CommandIo> = {}) =>
  buildRequest(home.io(io), await home.load(), 'lab', options);
afterEach(forgetKnown);

it.each([
  ['healthy', false, true],
  ['healthy', true, false],
  ['declined', false, false],
] as const)(
  'a run that is %s, of a cluster that was there: %s, names next steps: %s',
  async (outcome, wasThere, names) => {
    if (wasThere) await home.state.markBootstrapped(1);
    const request = await build({});
    const summary = ['(its summary)', ...(names ? listNextSteps(request.profile.profile, 'lab') : [])];
    expect((await runAround(request, [outcome])).end).toEqual({ outcome, summary });
  },
);

it('--take-over takes hosts of the profile only', async () => {
  expect((await build({ takeOver: ['pi2'] })).takeOver).toEqual(['pi2']);
  await expect(build({ takeOver: ['pi8', 'pi2', 'pi9'] })).rejects.toMatchObject({
    code: 'usage',
    message: '--take-over specifies pi8, pi9, but lab has no such host.',
    next: ['Available hosts: pi1, pi2'],
  });
});

describe('the passphrase of a new CA', () => {
  const [GIVEN, TYPED] = ['a passphrase of a file', 'a passphrase as typed'];
  it.each([
    [true, GIVEN, GIVEN],
    [true, undefined, TYPED],
    [false, GIVEN, undefined],
  ])('with --encrypt-ca: %s, and %s, is %s', async (encryptCa, caPassphrase, expected) => {
    const request = await build({ encryptCa }, { secrets: { caPassphrase } });
    const { requests } = await runAround(request, ['declined'], { secret: async () => TYPED });
    expect(requests.map(({ newCaPassphrase }) => newCaPassphrase)).toEqual([expected]);
  });

  it('is needed before the run', async () => {
    const { end } = await runAround(await build({ encryptCa: true }), [], { secret: async () => undefined });
    expect(home.format(end)).toMatchSnapshot();
  });
});

describe('a replay that is stopped', () => {
  const FIX = { remediation: {} } as ReplayOptions;
  const USER = { interactive: true };
  const stopFor =
    (id: string, code: ErrorCode = 'preflight'): FakeEnd =>
    async (_, { emit }) => {
      emit({ type: 'plan', plan: { findings: [{ id, severity: 'stop', hosts: ['pi1', 'pi2'] }] } as never });
      throw new WizardError(code, 'It is stopped.');
    };

  it.each<[string, ReplayOptions, Partial<CommandIo>, FakeEnd]>([
    ['without the doctor', {}, USER, stopFor('ca-mismatch')],
    ['for another reason', FIX, USER, stopFor('clock-skew')],
    ['after its checks', FIX, USER, stopFor('ca-mismatch', 'remote')],
    ['without a user', FIX, {}, stopFor('ca-mismatch')],
    ['with --yes', FIX, { ...USER, flags: { yes: true } as never }, stopFor('ca-mismatch')],
    ['with --json', FIX, { ...USER, flags: { json: true } as never }, stopFor('ca-mismatch')],
  ])('%s replaces no CA', async (_, options, io, stopped) => {
    const { end, notes } = await runAround(await build(options, io), [stopped]);
    expect({ end, notes }).toMatchObject({ end: { error: { what: 'It is stopped.' } }, notes: ['(plan)'] });
  });

  it('by a lost CA alone goes on with a new one', async () => {
    const { caPem } = await makeAuthority();
    for (const anchor of ['client', 'peer'] as const) await home.state.saveCa(anchor, { certificatePem: caPem });
    await home.state.markBootstrapped(1);
    const { requests, ...shown } = await runAround(await build(FIX, USER), [
      stopFor('ca-mismatch'),
      'healthy',
      'declined',
    ]);
    expect(home.format({ ...shown, commands: requests.map(({ operation }) => operation?.command) })).toMatchSnapshot();
  });
});
