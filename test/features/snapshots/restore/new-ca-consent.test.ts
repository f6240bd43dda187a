/** Which failures of a restore lead to a new CA, and only with whose consent. The run is a fake. */
import { describe, expect, it } from 'vitest';
import { type ErrorCode, WizardError } from '../../../../src/base/errors.ts';
import { adviseOnLostPassphrase, UNLOCK_STEP } from '../../../../src/ca/own.ts';
import { VaultError } from '../../../../src/ca/vault/errors.ts';
import { convergeWithOffer } from '../../../../src/features/snapshots/restore/offer-new-ca.ts';
import type { RunContext } from '../../../../src/plan/interaction.ts';
import type { Plan } from '../../../../src/plan/types.ts';
import { openProfile } from '../../../../src/profile/store.ts';
import { fakeIo } from '../../../commands/app/fake-io.ts';
import { FakeCluster } from '../../../support/fake-cluster.ts';

const cluster = new FakeCluster('built', { members: ['pi1'] });
const command = 'etcd-wizard snapshot restore lab a.db';
type Attempt = (run: RunContext) => Promise<unknown>;

/** @param attempt the run with the old CA @param secret what the user types at every prompt for a secret */
async function restore(attempt: Attempt, { typesName = true, newCa = false, secret = '' } = {}) {
  const events: { plan?: Plan }[] = [];
  const interaction = { readsPlans: true, typeName: async () => typesName, secret: async () => secret || undefined };
  const io = fakeIo(cluster.path);
  const request = { operation: { command }, profileName: 'lab', profile: await openProfile(io, 'lab') };
  const emit = (event: object) => events.push(event);
  const context = { io, run: { emit, interaction, signal: io.signal }, options: { newCa } };
  const converge = async (given: unknown, run: RunContext) =>
    given === request ? attempt(run) : { outcome: 'new CA' };
  const { outcome, code, next } = await convergeWithOffer(request as never, context as never, converge as never).catch(
    (error) => error,
  );
  return { end: outcome ?? code, next, events };
}

const failWith = (error: WizardError) => () => Promise.reject(error);
const failAfterPrompt =
  (kind: string, code: ErrorCode): Attempt =>
  async ({ interaction }) => {
    await interaction.secret({ kind } as never);
    throw new WizardError(code, 'Failed.');
  };
const endAs = (outcome: string, waiting?: object) => async () => ({ outcome, plan: { waiting } });
const LOCKED = new WizardError('pki', 'Wrong passphrase.', {
  step: UNLOCK_STEP,
  next: ['Try again.', ...adviseOnLostPassphrase('lab', false)],
});

describe('the CA is replaced once the user has typed the cluster’s name', () => {
  it.each<[string, Attempt, string]>([
    ['its key stays locked', failWith(LOCKED), 'pki'],
    ['Vault’s CA file is unusable', failWith(new VaultError('ca-file', 'Missing.')), expect.not.stringMatching('CA')],
    ['its passphrase is not entered', failAfterPrompt('ca-passphrase', 'no-terminal'), 'no-terminal'],
    ['Vault’s token is not entered', failAfterPrompt('vault-token', 'authentication'), 'authentication'],
    ['the user declines to wait for signatures', endAs('declined', {}), 'declined'],
  ])('if %s', async (_title, attempt, end) => {
    expect((await restore(attempt)).end).toBe('new CA');
    expect((await restore(attempt, { typesName: false })).end).toEqual(end);
  });
});

it.each<[string, Attempt, object, string]>([
  ['another secret is missing', failAfterPrompt('sudo-password', 'no-terminal'), {}, 'no-terminal'],
  ['its passphrase was entered', failAfterPrompt('ca-passphrase', 'authentication'), { secret: 'a' }, 'authentication'],
  ['the user interrupts its prompt', failAfterPrompt('ca-passphrase', 'interrupted'), {}, 'interrupted'],
  ['the user declines an ordinary plan', endAs('declined'), {}, 'declined'],
  ['the user accepts to wait for signatures', endAs('waiting', {}), {}, 'waiting'],
  ['the run has --new-ca already', failWith(LOCKED), { newCa: true }, 'pki'],
])('offers no new CA if %s', async (_title, attempt, options, end) => {
  expect((await restore(attempt, options)).end).toBe(end);
});

it('advises --new-ca in place of a rotation, which needs members with data', async () => {
  const { next } = await restore(failWith(LOCKED), { typesName: false });
  expect(next).toEqual(['Try again.', expect.any(String), `${command} --new-ca`]);
});

it.each([
  ['to the last stop if the CA causes all of them', 'vault-sealed', [false, true, false]],
  ['nowhere if something else stops the plan', 'disk-missing', [false, false, false]],
])('adds --new-ca %s', async (_title, id, expected) => {
  const findings = [
    { id: 'ca-expired', severity: 'stop', remedy: [] },
    { id, severity: 'stop', remedy: [] },
    { id: 'last-writes', severity: 'warn', remedy: [] },
  ];
  const { events } = await restore(async ({ emit }) => {
    emit({ type: 'plan', plan: { findings } } as never);
    emit({ type: 'note', text: 'Done.' });
    return { outcome: 'declined', plan: {} };
  });
  expect(events[0]?.plan?.findings.map(({ remedy }) => remedy.join().endsWith('--new-ca'))).toEqual(expected);
  expect(events[1]).toEqual({ type: 'note', text: 'Done.' });
});
