/** The draft of an unfinished wizard: a file that may be damaged, edited, or of another version. */
import { readFile, stat, writeFile } from 'node:fs/promises';
import { expect, it } from 'vitest';
import { DraftStore } from '../../src/wizard/drafts.ts';
import type { WizardDraft } from '../../src/wizard/types.ts';
import { createFolder } from '../create-folder.ts';

const store = new DraftStore(createFolder());
const CA = { name: 'etcd-ca', fingerprint: 'SHA256:AB', certFile: '/ca.crt' };
const HOST = {
  name: 'pi1',
  address: '10.0.11.1',
  dnsNames: ['pi1.home'],
  ssh: { user: 'pi' },
  arch: 'arm64' as const,
  ca: CA,
  etcd: { from: 'package' as const, version: '3.5.16' },
  addresses: [{ address: '10.0.11.1', interface: 'eth0' }],
};
const DRAFT: WizardDraft = {
  version: 1,
  current: 'topology',
  answers: {
    name: 'lab',
    hosts: [HOST],
    validityDays: 90,
    clients: ['root'],
    caFoundAt: 'pi1',
    downloadProblem: '',
    caSeen: { name: 'x', selfSigned: true, mayHaveBelow: true },
    caHere: CA,
    archives: [{ arch: 'arm64', source: './etcd.tar.gz' }],
  },
  answered: ['name', 'hosts'],
  typed: { topology: 'ext' },
};

it('comes back as it was left, for its owner only, until the wizard ends', async () => {
  expect(await store.load()).toBeUndefined();
  await store.save(DRAFT);
  expect(await store.load()).toEqual(DRAFT);
  expect((await stat(store.path)).mode & 0o777).toBe(0o600);
  await store.save(undefined);
  expect(await store.load()).toBeUndefined();
  await store.save(undefined);
});

const { answers } = DRAFT;
it.each<[string, object]>([
  ['another version', { version: 2 }],
  ['a question that there is not', { current: 'colour' }],
  ['an answer to one', { answered: ['colour'] }],
  ['no answers', { answers: undefined }],
  ['a number that is typed', { typed: { topology: 7 } }],
  ['a name that is a number', { answers: { ...answers, name: 7 } }],
  ['a number that is a text', { answers: { ...answers, validityDays: '90' } }],
  ['one client for a list', { answers: { ...answers, clients: 'root' } }],
  ['a host without an address', { answers: { ...answers, hosts: [{ ...HOST, address: undefined }] } }],
  ['a host without a list of names', { answers: { ...answers, hosts: [{ ...HOST, dnsNames: 'pi1.home' }] } }],
  ['a host with half a CA', { answers: { ...answers, hosts: [{ ...HOST, ca: { name: 'x' } }] } }],
  ['a host with etcd from elsewhere', { answers: { ...answers, hosts: [{ ...HOST, etcd: { from: 'space' } }] } }],
  ['a host with half an address', { answers: { ...answers, hosts: [{ ...HOST, addresses: ['10.0.0.1'] }] } }],
  ['an archive for a strange processor', { answers: { ...answers, archives: [{ arch: 'z80', source: 'x' }] } }],
  ['a CA that is a text', { answers: { ...answers, caSeen: 'x' } }],
])('is ignored with %s', async (_name, more) => {
  await writeFile(store.path, JSON.stringify({ ...DRAFT, ...more }));
  expect(await store.load()).toBeUndefined();
});

it('is ignored once it is cut off, and leaves secrets out', async () => {
  await writeFile(store.path, JSON.stringify(DRAFT).slice(0, 99));
  expect(await store.load()).toBeUndefined();
  await store.save({ ...DRAFT, typed: { vaultAddress: 'https://pi:hunter2@vault.home' } });
  expect(await readFile(store.path, 'utf8')).not.toContain('hunter2');
});
