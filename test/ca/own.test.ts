/** The cluster's own CAs, opened from its folder. */
import { createPrivateKey } from 'node:crypto';
import { join } from 'node:path';
import { beforeAll, describe, expect, it } from 'vitest';
import { createOwnSource } from '../../src/ca/own.ts';
import { RememberedSecrets } from '../../src/ca/remembered-secrets.ts';
import type { CaMaterials } from '../../src/pki/ca.ts';
import { inspectCertificate } from '../../src/pki/certificate.ts';
import type { Interaction } from '../../src/plan/interaction.ts';
import { ClusterState } from '../../src/state/cluster.ts';
import { createFolder } from '../create-folder.ts';
import { profileOf } from '../etcd/fixtures.ts';
import { leafSpec } from '../pki/certificates.ts';

const folder = createFolder();

let count = 0;
/** @param answers what the person types, in turn */
function source(answers: string[] = [], profile = profileOf()) {
  count += 1;
  const state = new ClusterState(join(folder, String(count)), profile.name);
  const asked: boolean[] = [];
  const ask = async ({ retry }: { retry: boolean }) => {
    asked.push(retry);
    return answers.shift();
  };
  return { state, asked, own: createOwnSource({ profile, state, ask, now: Date.now }) };
}

describe('the own CA of a cluster', () => {
  const made = {} as Record<'client' | 'peer', CaMaterials>;
  beforeAll(async () => {
    const { own } = source();
    for (const anchor of ['client', 'peer'] as const)
      made[anchor] = await own.mint(anchor, { commonName: `${anchor} CA`, validityDays: 3650 });
  });
  /** With fewer rounds than the program itself uses: each passphrase would take a second here. */
  const locked = (anchor: 'client' | 'peer') => {
    const cipher = { cipher: 'aes-256-cbc', passphrase: 'Quitte-7' };
    const key = createPrivateKey(made[anchor].keyPem).export({ type: 'pkcs8', format: 'pem', ...cipher });
    return { ...made[anchor], keyPem: String(key) };
  };

  it('signs for clients and peers with separate CAs, unless the profile has one', async () => {
    const specs = [leafSpec(), leafSpec({ id: 'pi1/peer', role: 'peer', anchor: 'peer' })];
    const { own, state } = source();
    for (const anchor of ['client', 'peer'] as const) await state.saveCa(anchor, made[anchor]);
    const issuers = async (ca: typeof own) =>
      (await (await ca.open()).issue(specs)).map(({ certificatePem }) => inspectCertificate(certificatePem).issuer);
    expect(await issuers(own)).toEqual(['CN=client CA', 'CN=peer CA']);
    const one = source([], profileOf({ ca: { peers: 'same' } }));
    await one.state.saveCa('client', made.client);
    expect(await issuers(one.own)).toEqual(['CN=client CA', 'CN=client CA']);
  });

  it('asks for one passphrase for both keys, three times at most', async () => {
    const open = async (answers: string[]) => {
      const { own, state, asked } = source(answers);
      for (const anchor of ['client', 'peer'] as const) await state.saveCa(anchor, locked(anchor));
      const error = await own.open().then(
        () => undefined,
        (thrown: unknown) => thrown,
      );
      return { asked, error };
    };
    expect(await open(['a', 'b', 'Quitte-7'])).toEqual({ asked: [false, true, true], error: undefined });
    expect(await open(['a', 'b', 'c', 'Quitte-7'])).toMatchObject({
      asked: [false, true, true],
      error: { code: 'pki' },
    });
    expect(await open([])).toMatchObject({ asked: [false], error: { code: 'no-terminal' } });
  });

  it('names the folder to copy where the key is missing', async () => {
    const { own, state } = source();
    await state.saveCa('client', { certificatePem: made.client.certificatePem });
    await expect(own.open()).rejects.toMatchObject({
      code: 'state',
      message: 'The CA key for homelab is not on this computer.',
      why: `It should be in ${state.folder}.`,
    });
  });

  it('names the file where certificate and key do not match', async () => {
    const { own, state } = source();
    await state.saveCa('client', { ...made.client, keyPem: made.peer.keyPem });
    await expect(own.open()).rejects.toMatchObject({
      code: 'state',
      message: expect.stringContaining(state.cas.path('client', 'key')),
      why: expect.stringMatching(/^\S.*\.$/),
    });
  });
});

describe('RememberedSecrets', () => {
  type Question = Parameters<Interaction['secret']>[0];
  const question = (more: Partial<Question> = {}): Question =>
    ({ id: 'ca', kind: 'ca-passphrase', prompt: '', retry: false, ...more }) as Question;

  it('repeats an answer until it is refused or forgotten', async () => {
    let asked = 0;
    const secrets = new RememberedSecrets();
    const person = secrets.wrap({ secret: async () => `answer ${++asked}` } as unknown as Interaction);
    expect(await person.secret(question())).toBe('answer 1');
    expect(await person.secret(question())).toBe('answer 1');
    expect(await person.secret(question({ id: 'other' }))).toBe('answer 2');
    expect(await person.secret(question({ retry: true }))).toBe('answer 3');
    expect(await person.secret(question())).toBe('answer 3');
    secrets.forget();
    expect(await person.secret(question())).toBe('answer 4');
  });

  it('does not repeat a refused answer after the next prompt was left unanswered', async () => {
    const answers = ['wrong', undefined, 'right'];
    const person = new RememberedSecrets().wrap({ secret: async () => answers.shift() } as unknown as Interaction);
    await person.secret(question());
    await person.secret(question({ retry: true }));
    expect(await person.secret(question())).toBe('right');
  });

  it('keeps no password of a host', async () => {
    let asked = 0;
    const person = new RememberedSecrets().wrap({ secret: async () => `${++asked}` } as unknown as Interaction);
    for (const expected of ['1', '2'])
      expect(await person.secret(question({ kind: 'sudo-password' as Question['kind'] }))).toBe(expected);
  });
});
