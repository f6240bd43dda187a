/** When a run asks for an admin token or a secret, and what it advises without one. */
import { writeFileSync } from 'node:fs';
import { chmod } from 'node:fs/promises';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { WizardError } from '../../../src/base/errors.ts';
import { AccessVault, ADMIN_TOKEN, RIGHT, type RunOptions, WRONG } from './access-run.ts';

const vault = new AccessVault();
const STEPS = ['approle:approle/pi1'];

describe('the prompt for an admin token', () => {
  const RUNNING = { bootstrappedAt: 1, resolved: { versions: { pi1: '3.6.0' } }, clients: { root: {} } };

  it.each<[string, object, RunOptions, string, number]>([
    ['comes for a new host of a running cluster', RUNNING, {}, 'pi2', 1],
    ['does not come for a known host', RUNNING, {}, 'pi1', 0],
    ['does not come for a known client', RUNNING, {}, 'root', 0],
    ['does not come for a new host that shares a known login', RUNNING, { settings: { roleId: 'all' } }, 'pi2', 0],
    ['does not come for a new host that only lacks its role', RUNNING, { secrets: { pi2: RIGHT } }, 'pi2', 0],
    ['does not come before the first setup', {}, {}, 'pi2', 0],
    ['does not come from a timer', RUNNING, { overrides: { isUnattended: true } }, 'pi2', 0],
  ])('in a Vault that this computer has not set up %s', async (_title, records, options, subject, prompts) => {
    const { plan, state, prompt } = await vault.startRun({ isPrepared: false, ...options });
    const empty = await state.read();
    state.read = async () => ({ ...empty, ...records });
    vault.objects.delete('pki/roles/pi2');
    await plan([subject]);
    expect(prompt).toHaveBeenCalledTimes(prompts);
  });

  it.each([
    ['VAULT_TOKEN', ADMIN_TOKEN, STEPS],
    ['no token file', undefined, []],
  ])('is replaced by %s on a computer that has not set Vault up', async (_title, token, steps) => {
    const { plan, prompt, home } = await vault.startRun({ isPrepared: false, token });
    writeFileSync(join(home, '.vault-token'), ADMIN_TOKEN, { mode: 0o600 });
    expect([(await plan()).steps, prompt.mock.calls]).toEqual([steps, []]);
  });

  it('follows a token file that others can read', async () => {
    const { plan, prompt, home } = await vault.startRun();
    writeFileSync(join(home, '.vault-token'), 'exposed');
    await chmod(join(home, '.vault-token'), 0o644);
    prompt.mockResolvedValue(ADMIN_TOKEN);
    expect((await plan()).steps).toEqual(STEPS);
    expect(vault.seen.join()).not.toContain('exposed');
  });

  it('follows a token without an admin’s rights', async () => {
    const { plan, prompt } = await vault.startRun({ token: 's.of-pi1' });
    vault.rights.set('sys/', ['deny']);
    expect([(await plan()).steps, prompt.mock.calls.length]).toEqual([[], 1]);
  });

  it.each([
    ['is not repeated', undefined, 1],
    ['does not come', ADMIN_TOKEN, 0],
  ])('%s after an error that is not the token’s', async (_title, token, prompts) => {
    const { plan, prompt } = await vault.startRun({ token, replies: { 'sys/auth': { errors: ['broken'] } } });
    prompt.mockResolvedValue(ADMIN_TOKEN);
    await expect(plan()).rejects.toBeInstanceOf(WizardError);
    expect(prompt).toHaveBeenCalledTimes(prompts);
  });

  it.each([
    ['no-terminal', []],
    ['interrupted', 'interrupted'],
  ] as const)('ends the run only if it is interrupted: %s', async (code, outcome) => {
    const { plan, prompt } = await vault.startRun();
    prompt.mockRejectedValue(new WizardError(code, 'No answer.'));
    const result = await plan().catch((error) => ({ steps: error.code }));
    expect(result.steps).toEqual(outcome);
  });

  it('needs no access to the CAs', async () => {
    const { plan } = await vault.startRun({ token: ADMIN_TOKEN });
    expect((await plan()).steps).toEqual(STEPS);
    expect(vault.seen.filter((line) => /\/(?:issuers|cert\/ca) by/.test(line))).toEqual([]);
  });
});

describe('the prompt for a login’s secret', () => {
  it('does not come if the mount is missing', async () => {
    const replies = { 'pki/issuer/default/json': { status: 404, errors: ['no handler for route "pki/issuer"'] } };
    const { listStops, prompt } = await vault.startRun({ replies });
    await expect(listStops()).rejects.toMatchObject({ kind: 'mount' });
    expect(prompt).not.toHaveBeenCalled();
  });

  it.each<[string, RunOptions, string[]]>([
    ['a reset of the password', { settings: { auth: 'userpass' }, token: ADMIN_TOKEN }, ['--new-credentials pi1']],
    ['an admin token', {}, ['VAULT_TOKEN']],
    ['neither in a Vault that its owner manages', { isPrepared: false }, []],
    ['neither if the saved secret is refused', { secrets: { pi1: WRONG }, isSaved: true }, []],
  ])('leads to %s', async (_title, options, advice) => {
    const { plan, getSigner } = await vault.startRun(options);
    await plan(['pi1'], ['pi1']);
    const { next } = await getSigner().catch((error) => error);
    expect(next.join().match(/--new-credentials pi1|\bVAULT_TOKEN/g) ?? []).toEqual(advice);
  });
});
