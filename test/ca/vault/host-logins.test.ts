/** The test of the login that is installed on a host, and the login that the host gets. */
import { expect, it } from 'vitest';
import { digestSecret, readLoginRecord, updateLoginRecord } from '../../../src/ca/vault/access/record.ts';
import { AccessVault, RIGHT, WRONG } from './access-run.ts';

const vault = new AccessVault();
const HOUR = 3_600_000;
const toLogin = (secret_id: string) => JSON.stringify({ role_id: 'pi1', secret_id });

it('lets a host keep a login that works, although this computer has another', async () => {
  const { access, plan } = await vault.startRun({ secrets: { pi1: WRONG } });
  expect(await access.testHostLogin('pi1', toLogin(RIGHT))).toBe('works');
  expect((await plan([], ['pi1'])).withoutLogin).toEqual([]);
  expect([await access.getHostLogin('pi1'), vault.countLogins()]).toEqual([toLogin(RIGHT), 1]);
});

it('gives a host this computer’s secret in place of a refused one', async () => {
  const { access } = await vault.startRun({ secrets: { pi1: RIGHT } });
  expect(await access.testHostLogin('pi1', toLogin(WRONG))).toBe('refused');
  expect(await access.getHostLogin('pi1')).toBe(toLogin(RIGHT));
});

it.each([
  ['believes Vault', RIGHT, 'works'],
  ['believes the record if the secret cannot be tested', 'limited', 'refused'],
  ['accepts the new secret untested', 'new', 'limited'],
])('after a secret was replaced, %s', async (_title, secret, result) => {
  const { access, state } = await vault.startRun();
  await updateLoginRecord(state, ({ replaced }) => Object.assign(replaced, { pi1: digestSecret('pi1', 'new') }));
  expect(await access.testHostLogin('pi1', toLogin(secret))).toBe(result);
});

it('tries no secret ID in a Vault that the wizard has not set up', async () => {
  const { access } = await vault.startRun({ isPrepared: false });
  expect([await access.testHostLogin('pi1', toLogin(RIGHT)), vault.countLogins()]).toEqual(['limited', 0]);
});

it.each([
  [HOUR - 1, 'refused'],
  [HOUR, 'works'],
])('%i ms after a refusal, the login is reported as: %s', async (elapsed, result) => {
  const now = Date.now();
  const { access, state } = await vault.startRun({ overrides: { now: () => now } });
  const refusal = { [digestSecret('pi1', RIGHT)]: now - elapsed };
  await updateLoginRecord(state, ({ refused }) => Object.assign(refused, refusal));
  expect(await access.testHostLogin('pi1', toLogin(RIGHT))).toBe(result);
});

it('keeps only the last hour’s refusals', async () => {
  const { access, state } = await vault.startRun();
  await updateLoginRecord(state, ({ refused }) => Object.assign(refused, { old: 1, recent: Date.now() }));
  await access.testHostLogin('pi1', toLogin(WRONG));
  const { refused } = await readLoginRecord(state);
  expect(new Set(Object.keys(refused))).toEqual(new Set(['recent', digestSecret('pi1', WRONG)]));
});

it('does not take an interruption for a test result', async () => {
  const { access } = await vault.startRun({ overrides: { signal: AbortSignal.abort() } });
  await expect(access.testHostLogin('pi1', toLogin(RIGHT))).rejects.toMatchObject({ code: 'interrupted' });
});
