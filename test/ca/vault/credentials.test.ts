import { describe, expect, it } from 'vitest';
import { RememberedSecrets } from '../../../src/ca/remembered-secrets.ts';
import { promptCredential } from '../../../src/ca/vault/credentials.ts';
import { type Auth, getVariable, listIdentities } from '../../../src/ca/vault/identity.ts';
import type { Interaction } from '../../../src/plan/interaction.ts';

const identities = (auth: Auth, subjects: string[], byVariable = {}) =>
  listIdentities(
    { auth, username: 'etcd-{host}', roleId: 'role-{host}' } as Parameters<typeof listIdentities>[0],
    subjects,
    byVariable,
  );

describe('promptCredential', () => {
  const prompt = async (auth: Auth, answer: string | undefined) => {
    const asked: string[] = [];
    const [identity] = identities(auth, ['pi1']);
    if (identity === undefined) throw new Error('no identity');
    const secret = async ({ prompt: text, kind, retry }: { prompt: string; kind: string; retry: boolean }) => {
      asked.push(`${kind} ${retry}: ${text}`);
      return answer;
    };
    const sources = { profile: 'homelab', origin: 'https://vault.home', given: undefined, environment: {} };
    return { asked, credential: await promptCredential(identity, true, { ...sources, interaction: { secret } }) };
  };

  it('asks for the secret of a login by its name, and trims it', async () => {
    expect(await prompt('userpass', ' word\n')).toEqual({
      asked: ['vault-password true: Password for etcd-pi1 (Vault at https://vault.home)'],
      credential: { value: 'word' },
    });
    expect((await prompt('token', 'word')).asked).toEqual(['vault-token true: Token for Vault at https://vault.home']);
  });

  it('asks again for another server, which must not get the secret of the first', async () => {
    const asked: string[] = [];
    const person = { secret: async ({ prompt }) => `secret ${asked.push(prompt)}` } as Partial<Interaction>;
    const interaction = new RememberedSecrets().wrap(person as Interaction);
    const [identity] = identities('userpass', ['pi1']);
    if (identity === undefined) throw new Error('no identity');
    const values: string[] = [];
    for (const origin of ['https://vault.home', 'https://vault.home', 'https://vault.hom']) {
      const sources = { profile: 'homelab', origin, given: undefined, environment: {}, interaction };
      values.push((await promptCredential(identity, false, sources)).value);
    }
    expect(values).toEqual(['secret 1', 'secret 1', 'secret 2']);
  });

  it('names the variable if the prompt is skipped', async () => {
    await expect(prompt('approle', undefined)).rejects.toMatchObject({
      code: 'no-terminal',
      next: ['Try again and enter it, or set this environment variable:', 'ETCD_WIZARD_VAULT_PI1_SECRET_ID'],
    });
  });
});

describe('variables of secrets', () => {
  it.each([
    ['pi1', 'ETCD_WIZARD_VAULT_PI1_PASSWORD'],
    ['etcd-az1', 'ETCD_WIZARD_VAULT_ETCD_AZ1_PASSWORD'],
    ['pi.1_x', 'ETCD_WIZARD_VAULT_PI_1_X_PASSWORD'],
    ['admin@home:x', 'ETCD_WIZARD_VAULT_ADMIN_HOME_X_PASSWORD'],
  ])('are named after the host or client: %s, %s', (subject, variable) =>
    expect(getVariable('userpass', subject)).toBe(variable),
  );

  it('are refused when set for two hosts at once', () => {
    const both = ['pi-1', 'pi.1'];
    expect(identities('userpass', both)).toHaveLength(2);
    expect(() => identities('userpass', both, { ETCD_WIZARD_VAULT_PI_1_PASSWORD: 'x' })).toThrow(
      'ETCD_WIZARD_VAULT_PI_1_PASSWORD would hold the secret for both pi-1 and pi.1.',
    );
  });
});
