/** The credentials that `vault prepare` writes, against the same servers as the rest of the command. */

import { chownSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { approle, changes, credentials, file, home, logIn, name, run, write } from './preparing.ts';
import { describeVault } from './under-test.ts';

describeVault('vault prepare for credentials', () => {
  it.each([
    ['userpass', write],
    ['approle', approle],
  ])('renews the credentials of one host, and revokes the old ones: %s', async (_auth, profile) => {
    profile();
    await run();
    const before = credentials();
    await run({ newCredentials: ['pi1'] });
    const [variable = '', old] = Object.entries(before).find(([key]) => key.includes('PI1')) ?? [];
    expect(credentials()).toEqual({ ...before, [variable]: expect.not.stringMatching(`^${old}$`) });
    // Still there, and out of use: a run that was cut off may not have told Vault of the new one.
    expect(readFileSync(file(), 'utf8')).toContain(`\n# replaced: ${variable}=${old}\n`);
    expect(await logIn('pi1')).toBeDefined();

    const other = join(home, 'new.env');
    const { out } = await run({ newCredentials: ['pi1'], out: other });
    expect(Object.keys(credentials(other))).toHaveLength(1);
    expect(out).toMatch(/The secret for \S+root was provided .* in another file: merge all lines into one file\./);
    expect(await logIn('pi1')).toBeUndefined();
    expect(await logIn('pi1', other)).toBeDefined();
    expect(await logIn('root')).toBeDefined();
  });

  it('adds a line for a new host and keeps the others', async () => {
    write();
    await run();
    const before = credentials();
    write(
      {},
      {
        hosts: ['pi1', 'pi2'].map((host, index) => ({
          name: host,
          address: `10.0.11.${index + 1}`,
          dnsNames: [`etcd.az${index + 1}.home`],
        })),
      },
    );
    await run();
    expect(credentials()).toMatchObject(before);
    expect(await logIn('pi2')).toBeDefined();
  });

  it('adds a line for a host that is about to join, which the profile does not have yet', async () => {
    write();
    await run();
    const { out } = await run({ newHost: ['pi2=10.0.11.2 etcd.az2.home'] });
    expect(out).toMatch(
      /Next:\n {2}etcd-wizard member add \S+ pi2 --address 10\.0\.11\.2 --dns-name etcd\.az2\.home --vault-credentials/,
    );
    expect(await logIn('pi2')).toBeDefined();
    await expect(run({ newHost: ['pi2'] })).rejects.toMatchObject({ code: 'usage' });
  });

  it.each([
    ['a file of another kind', 'export PATH=/bin\n', 0o600, /something other than credentials/],
    ['a file that others may read', '# mine\n', 0o644, /Other users on this computer can read it/],
  ])('does not overwrite %s', async (_what, text, mode, words) => {
    write();
    writeFileSync(file(), text, { mode });
    await expect(run()).rejects.toMatchObject({ why: expect.stringMatching(words) });
    expect(readFileSync(file(), 'utf8')).toBe(text);
    expect(changes()).toEqual([]);
  });

  it.runIf(process.getuid?.() === 0)('refuses a file of another user', async () => {
    write();
    const variable = 'ETCD_WIZARD_VAULT_PI1_TOKEN=known-to-another\n';
    writeFileSync(file(), variable, { mode: 0o600 });
    chownSync(file(), 65534, 65534);
    await expect(run()).rejects.toMatchObject({ why: 'It belongs to another user on this computer.' });
    expect(changes()).toEqual([]);
  });

  it('refuses --new-credentials for an unknown host', async () => {
    write();
    await expect(run({ newCredentials: ['pi9'] })).rejects.toMatchObject({
      code: 'usage',
      next: ['Valid values: pi1, root'],
    });
  });

  it('records a generated role id in a stored profile, and prints it for a file', async () => {
    write({ auth: 'approle', username: undefined });
    expect((await run()).out).toContain(`Add under ca.vault in the profile: roleId: "${name}-{host}"`);
    const folder = join(home, '.config/etcd-wizard/profiles');
    mkdirSync(folder, { recursive: true });
    write({ auth: 'approle', username: undefined }, {}, join(folder, `${name}.yaml`));
    await run({ stored: true });
    expect(readFileSync(join(folder, `${name}.yaml`), 'utf8')).toMatch(new RegExp(`roleId"?: "?${name}-\\{host\\}`));
    expect((await run({ stored: true })).out).toContain('Nothing to do');
  });
});
