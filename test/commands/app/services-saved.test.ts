/** What the app's services keep: files of a client, drafts, secrets, and a Vault's address that was typed. */
import { mkdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { createAppServices } from '../../../src/commands/app/services.ts';
import { acceptTypedAddress } from '../../../src/commands/app/typed-address.ts';
import type { Interaction } from '../../../src/plan/interaction.ts';
import type { ProfileFile } from '../../../src/profile/schema.ts';
import type { WizardDraft } from '../../../src/wizard/types.ts';
import { FakeCluster } from '../../support/fake-cluster.ts';
import { FakeVault } from '../../support/fake-vault.ts';
import { CAUTIOUS, fakeIo } from './fake-io.ts';

const cluster = new FakeCluster('serving');
const at = (name: string) => join(cluster.path, name);
const open = () => createAppServices(fakeIo(cluster.path));
const { signal } = new AbortController();

it('replaces another’s file by a client’s or by a reminder only on request', async () => {
  const [profile, folder] = [at('lab.yaml'), at('out')];
  const [ca, calendar] = [at('out/ca.pem'), at('out/lab.ics')];
  await mkdir(folder);
  for (const file of [ca, calendar]) await writeFile(file, 'mine');
  const { rows } = await open().listCertificates(profile);
  const known = rows.filter(({ state }) => state !== 'missing');
  const save = (replace: boolean) =>
    Promise.all([
      open().exportClient(profile, 'root', folder, replace),
      open().saveReminder(profile, calendar, replace, known),
    ]);
  expect(await save(false)).toEqual([{ existing: ca }, { existing: calendar }]);
  expect(await save(true)).toMatchObject([
    { files: [ca, at('out/root.pem'), at('out/root-key.pem')] },
    { files: [calendar] },
  ]);
  expect(await readFile(ca, 'utf8')).toBe(cluster.authority?.caPem);
});

it('has written each draft when its saving ends', async () => {
  const services = open();
  const draft = (name: string): WizardDraft => ({
    version: 1,
    answers: { name },
    answered: ['name'],
    typed: {},
    current: 'hosts',
  });
  for (const each of [draft('a'), draft('b'), undefined]) {
    await services.saveDraft(each);
    expect(await services.loadDraft()).toEqual(each);
  }
});

describe('with Vault', () => {
  const vault = new FakeVault();
  beforeAll(() => vault.start());
  afterAll(vault.stop);
  const profile = (address = vault.address): ProfileFile => ({
    schemaVersion: 1,
    name: 'attic',
    hosts: [{ name: 'pi1', address: '10.0.11.1' }],
    ca: {
      source: 'vault',
      vault: { address, plainHttp: true, mount: 'pki', roles: { server: 'etcd', peer: 'etcd', client: 'etcd' } },
    },
  });

  it('sends credentials unasked only to the address that was typed', async () => {
    const ask = (typed: string, address: string) =>
      acceptTypedAddress(CAUTIOUS, profile(typed)).sendCredentials({ address } as never);
    expect([
      await ask('https://vault.example:8200/ui', 'https://vault.example:8200'),
      await ask('https://vault.example:8200', 'https://other.example:8200'),
      await ask('no address', 'no address'),
    ]).toEqual([true, false, false]);
  });

  it('asks no command to confirm an address that was saved in the app', async () => {
    const prepare = async (name: string) => {
      const line = ['vault', 'prepare', name, '--dry-run', '--json'];
      return (await cluster.run(line, { env: { VAULT_TOKEN: 'root' } })).code;
    };
    await writeFile(at('attic.yaml'), JSON.stringify(profile()));
    expect(await prepare('./attic.yaml')).not.toBe(2);
    await open().saveProfile(profile());
    expect(await prepare('attic')).toBe(2);
  });

  it('takes a secret that is not entered as a canceled check', async () => {
    expect(await open().probeAuthority(profile(), CAUTIOUS, signal)).toEqual({
      lines: [
        {
          state: 'warn',
          text: 'Check canceled because a secret was not entered. You can check again or continue.',
          next: [],
        },
      ],
    });
  });

  it('says what to do about a missing role', async () => {
    const person: Interaction = { ...CAUTIOUS, secret: async () => 'fake-vault-token' };
    const { lines } = await open().probeAuthority(profile(), person, signal);
    expect(lines.find(({ state }) => state === 'failed')?.next.join('\n')).toContain('vault prepare attic');
  });
});
