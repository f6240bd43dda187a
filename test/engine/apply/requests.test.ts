/** A client's way from its request to its certificate, in a state folder. */
import { beforeAll, beforeEach, expect, it, onTestFinished, vi } from 'vitest';
import { WizardError } from '../../../src/base/errors.ts';
import { sha256 } from '../../../src/base/sha256.ts';
import { importClient } from '../../../src/engine/apply/requests.ts';
import type { ApplyContext } from '../../../src/engine/options.ts';
import type { IssuedLeaf } from '../../../src/pki/types.ts';
import { ClusterState } from '../../../src/state/cluster.ts';
import { makeAuthority } from '../../health/cluster.ts';
import { Home } from '../../support/home.ts';
import { settle } from '../outcome.ts';

const home = new Home();
const state = new ClusterState(home.path, 'lab');
const RUN = { stamp: '20261121T120000Z', profileArg: 'lab' };
let leaf: IssuedLeaf;
let ca: Awaited<ReturnType<typeof makeAuthority>>;

beforeAll(async () => {
  ca = await makeAuthority();
  leaf = await ca.issue({ id: 'client/app', role: 'client', commonName: 'app' });
});
beforeEach(async () => {
  home.clear();
  await state.saveCa('client', { certificatePem: ca.caPem });
  await state.requests.save([{ ...leaf, csrPem: 'a request' }], RUN);
});

async function importLeaf(keyPem: string | undefined) {
  if (keyPem !== undefined) await state.requests.saveClientKey('app', keyPem);
  const context = { ...RUN, state, touched: new Set() } as ApplyContext;
  const end = await settle(importClient(context, { leaf: leaf.spec, certificatePem: leaf.certificatePem } as never));
  const { issued, clients, requests = {} } = await state.read();
  const pendingKey = await state.requests.clientKey('app');
  return {
    end,
    issued,
    clients: Object.keys(clients),
    open: Object.keys(requests),
    pendingKey,
    touched: [...context.touched],
  };
}

it('a signed certificate is joined with its pending key, and its request is closed', async () => {
  const { certificatePem, keyPem } = leaf;
  const issued = { 'client/app': { certificatePem, keySha256: sha256(keyPem), imported: true } };
  expect(await importLeaf(keyPem)).toEqual({ issued, clients: ['app'], open: [], touched: ['controller'] });
});

it.each(['gone', 'another one'])('nothing is recorded if the pending key is %s', async (kind) => {
  const pendingKey = kind === 'gone' ? undefined : ca.caKeyPem;
  const error = {
    code: 'state',
    what: 'The key of client app is no longer on this computer.',
    why: 'It existed when the plan was created.',
    next: ['Run the same command again to generate a new key and CSR.'],
    evidence: [],
  };
  const unchanged = { issued: {}, clients: [], open: ['client/app'], pendingKey, touched: [] };
  expect(await importLeaf(pendingKey)).toEqual({ end: { error }, ...unchanged });
});

it.each([
  ['its record', () => vi.spyOn(state, 'saveIssued')],
  ['the client’s files', () => vi.spyOn(state.clients, 'save')],
])('the pending key stays if %s cannot be written', async (_, spy) => {
  const write = spy().mockRejectedValue(new WizardError('state', 'The disk is full.'));
  onTestFinished(() => write.mockRestore());
  const end = { error: { what: 'The disk is full.' } };
  expect(await importLeaf(leaf.keyPem)).toMatchObject({ end, pendingKey: leaf.keyPem, open: ['client/app'] });
});
