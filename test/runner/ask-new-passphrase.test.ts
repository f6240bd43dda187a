/** The passphrase of a new CA's key: nothing opens the key if it was mistyped. */
import { beforeAll, describe, expect, it } from 'vitest';
import { RememberedSecrets } from '../../src/ca/remembered-secrets.ts';
import { preparePhase } from '../../src/features/certs/rotate-ca/run.ts';
import { buildRequest } from '../../src/features/replay/run.ts';
import { createCa } from '../../src/pki/ca.ts';
import { decryptKey, encryptKey } from '../../src/pki/private-key.ts';
import type { Interaction, RunContext } from '../../src/plan/interaction.ts';
import { openProfile, ProfileStore } from '../../src/profile/store.ts';
import type { ConvergeRequest } from '../../src/runner/converge.ts';
import { ClusterState } from '../../src/state/cluster.ts';
import { fakeIo } from '../commands/app/fake-io.ts';
import { leafSpec } from '../pki/certificates.ts';
import { Home } from '../support/home.ts';

const home = new Home();
const io = fakeIo(home.path);

beforeAll(async () => {
  const hosts = [{ name: 'pi1', address: '127.0.0.1', ssh: { port: 1 } }];
  await new ProfileStore(io.paths.config).save({ schemaVersion: 1, name: 'lab', hosts });
  const state = new ClusterState(io.paths.state, 'lab');
  const ca = await createCa({ commonName: 'CA', keyAlgorithm: 'ecdsa-p256', validityDays: 10, now: Date.now() });
  await state.saveCa('client', { ...ca, keyPem: encryptKey(ca.keyPem, 'the old one') });
  await state.clients.save({
    spec: leafSpec({ id: 'client/root' }),
    certificatePem: ca.certificatePem,
    keyPem: ca.keyPem,
  });
});

const open = (pem: string | undefined, passphrase = '') => decryptKey(pem ?? '', passphrase).split('\n', 1)[0];
const RUNS = {
  'certs rotate-ca': async (run: RunContext, typed: string | undefined) =>
    open((await preparePhase(io, 'lab', {}, run)).step.keys?.client, typed),
  'replay --encrypt-ca': async (run: RunContext, typed: string | undefined) => {
    const request = await buildRequest(io, await openProfile(io, 'lab'), 'lab', { encryptCa: true });
    const converge = ({ newCaPassphrase }: ConvergeRequest) =>
      Promise.reject(new Error(`${newCaPassphrase === typed}`));
    await request.around?.(converge, run);
  },
};

describe.each([
  [
    'certs rotate-ca',
    '-----BEGIN PRIVATE KEY-----',
    'Choose a passphrase for the new CA key',
    'CA key needs a passphrase',
  ],
  ['replay --encrypt-ca', 'true', 'New passphrase for the CA key', 'CA key is required'],
] as const)('the new passphrase of %s', (command, success, question, needed) => {
  it.each([
    ['is typed twice', ['correct horse', 'correct horse'], success],
    ['is not mistyped', ['correct horse', 'correct hrose'], 'The passphrases do not match. Nothing was written.'],
    ['is not easy to guess', ['horse'], 'The new passphrase is too easy to guess. Nothing was written.'],
    ['is needed', [undefined], needed],
  ])('%s', async (_, typed, expected) => {
    const asked: string[] = [];
    // The app knows the old key's passphrase from an earlier run.
    const answers = ['the old one', ...typed];
    const person = { secret: async ({ prompt }) => answers[asked.push(prompt) - 1] } as Partial<Interaction>;
    const interaction = new RememberedSecrets().wrap(person as Interaction);
    await interaction.secret({ id: 'ca:lab', kind: 'ca-passphrase', prompt: 'before', retry: false });
    const run = { interaction, signal: new AbortController().signal, emit: () => {} };
    expect(await RUNS[command](run, typed[0]).catch((error: Error) => error.message)).toContain(expected);
    expect(asked.slice(1)).toEqual(
      [expect.stringMatching(`^${question}`), 'Confirm passphrase:'].slice(0, typed.length),
    );
  });
});
