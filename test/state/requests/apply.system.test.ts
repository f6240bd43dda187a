/** What requests do to a host and to this machine, cut off at every step. */

import { existsSync, lstatSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { WizardError } from '../../../src/base/errors.ts';
import { putFiles } from '../../../src/engine/apply/files.ts';
import { importClient, makeRequests } from '../../../src/engine/apply/requests.ts';
import type { ApplyContext } from '../../../src/engine/options.ts';
import { REPLAY } from '../../../src/engine/options.ts';
import { createLocalTransport } from '../../../src/hosts/local.ts';
import { hasMatchingKey, readPublicKey } from '../../../src/pki/private-key.ts';
import type { LeafSpec } from '../../../src/pki/types.ts';
import type { ActionOf, FileChange } from '../../../src/plan/types.ts';
import { ClusterState } from '../../../src/state/cluster.ts';
import { profileOf } from '../../etcd/fixtures.ts';
import { leafSpec, rootSpec } from '../../pki/certificates.ts';
import { Desk, type DeskCa } from './desk.ts';

const isRoot = process.getuid?.() === 0;
let folder: string;
let host: string;
let state: ClusterState;
let desk: Desk;
let ca: DeskCa;
let context: ApplyContext;
beforeEach(async () => {
  folder = mkdtempSync(join(tmpdir(), 'requests-'));
  host = join(folder, 'host');
  state = new ClusterState(join(folder, 'state'), 'homelab');
  desk = new Desk(folder);
  ca = desk.ca('Corporate Root');
  await state.saveCa('client', { certificatePem: ca.pem });
  const given: Partial<ApplyContext> = {
    profile: profileOf({ ca: { source: 'existing', existing: { certFile: 'ca.pem' } } }),
    profileArg: 'homelab',
    transports: new Map([['pi1', createLocalTransport('pi1')]]),
    state,
    stamp: 'S1',
    touched: new Set(),
    operation: REPLAY,
    peerCredentials: new Map(),
    signal: new AbortController().signal,
    authority: () => Promise.reject(new Error('nobody here signs')),
  };
  context = given as ApplyContext;
});
afterEach(() => rmSync(folder, { recursive: true, force: true }));

const base = { title: '', why: '', commands: [], reason: '' };
const requestOn = (leaves: LeafSpec[]): ActionOf<'request'> => ({
  ...base,
  id: 'request:pi1',
  host: 'pi1',
  kind: 'request',
  leaves,
  folder: join(host, 'ssl.pending'),
});
const requestHere: ActionOf<'request'> = {
  ...base,
  id: 'request:controller',
  host: 'controller',
  kind: 'request',
  leaves: [rootSpec],
};
const readPendingKey = () => readFileSync(join(host, 'ssl.pending/server-key.pem'), 'utf8');
const sign = async (id: string) => desk.sign((await state.read()).requests?.[id]?.csrPem ?? '', ca);

describe.runIf(isRoot)('certificate requests on a host', () => {
  it('keep the private key there, readable only by root, and record its public key on the controller', async () => {
    await makeRequests(context, requestOn([leafSpec()]));
    expect(lstatSync(join(host, 'ssl.pending')).mode & 0o777).toBe(0o700);
    expect(lstatSync(join(host, 'ssl.pending/server-key.pem')).mode & 0o777).toBe(0o600);
    expect((await state.read()).requests?.['pi1/server']?.publicKey).toBe(readPublicKey(readPendingKey()));
    for (const name of readdirSync(state.folder, { recursive: true, encoding: 'utf8' }).filter((each) =>
      /\.\w+$/.test(each),
    ))
      expect(readFileSync(join(state.folder, name), 'utf8'), name).not.toContain('PRIVATE KEY');
    expect([...context.touched]).toEqual(['pi1']);
  });

  it('are not recorded when the run ends after the key was written; the next run replaces the key', async () => {
    const save = state.requests.save.bind(state.requests);
    state.requests.save = () => Promise.reject(new Error('power cut'));
    await expect(makeRequests(context, requestOn([leafSpec()]))).rejects.toThrow('power cut');
    const orphan = readPendingKey();
    expect((await state.read()).requests).toBeUndefined();
    state.requests.save = save;
    await makeRequests(context, requestOn([leafSpec()]));
    expect(readPendingKey()).not.toBe(orphan);
    expect((await state.read()).requests?.['pi1/server']?.publicKey).toBe(readPublicKey(readPendingKey()));
  });

  it('get no keys after Ctrl-C', async () => {
    const interrupted = { ...context, signal: AbortSignal.abort() };
    await expect(makeRequests(interrupted, requestOn([leafSpec()]))).rejects.toMatchObject({ code: 'interrupted' });
    expect([...context.touched]).toEqual([]);
  });

  it('are not recorded when the host’s folder cannot be written', async () => {
    writeFileSync(host, 'a file in the way');
    await expect(makeRequests(context, requestOn([leafSpec()]))).rejects.toThrow(WizardError);
    expect((await state.read()).requests).toBeUndefined();
  });

  it('are completed by installing the returned certificate with its pending key as a pair', async () => {
    await makeRequests(context, requestOn([leafSpec()]));
    const key = readPendingKey();
    const certificatePem = await sign('pi1/server');
    const keySha256 = (await state.read()).requests?.['pi1/server']?.keySha256 ?? '';
    const file = (name: string, content: FileChange['content']): FileChange => ({
      path: join(host, 'ssl', name),
      content,
      mode: 0o400,
      change: 'create',
    });
    const action: ActionOf<'files'> = {
      ...base,
      id: 'files:pi1',
      host: 'pi1',
      kind: 'files',
      leaves: [leafSpec()],
      folders: [],
      files: [
        file('server-key.pem', {
          kind: 'pending-key',
          leaf: 'pi1/server',
          from: join(host, 'ssl.pending/server-key.pem'),
          sha256: keySha256,
        }),
        file('server.pem', { kind: 'imported-certificate', leaf: 'pi1/server', certificatePem }),
      ],
      versioned: { folder: join(host, 'ssl'), mode: 0o750 },
      enable: false,
    };
    const put = { ...context, embedded: { root: folder, etcdPath: '', etcdVersion: '' } };
    // Somebody changed the key between the plan and now.
    writeFileSync(join(host, 'ssl.pending/server-key.pem'), `${key}\n`);
    await expect(putFiles(put, action)).rejects.toMatchObject({ code: 'remote' });
    expect(existsSync(join(host, 'ssl/server.pem'))).toBe(false);
    expect((await state.read()).requests, 'nothing is lost').toHaveProperty(['pi1/server']);

    writeFileSync(join(host, 'ssl.pending/server-key.pem'), key);
    await putFiles(put, action);
    const [cert, installedKey] = ['server.pem', 'server-key.pem'].map((name) =>
      readFileSync(join(host, 'ssl', name), 'utf8'),
    );
    expect(hasMatchingKey(cert ?? '', installedKey ?? '')).toBe(true);
    expect(installedKey).toBe(key);
    expect(existsSync(join(host, 'ssl.pending'))).toBe(false);
    const after = await state.read();
    expect(after.requests).toBeUndefined();
    expect(after.issued['pi1/server']).toEqual({ certificatePem, keySha256, imported: true });
    expect([...put.peerCredentials.keys()], 'its key never was here').toEqual([]);
  });
});

describe('client certificate requests on the controller', () => {
  it('keep the key pending until the imported certificate completes the bundle', async () => {
    await makeRequests(context, requestHere);
    expect(await state.clients.read('root')).toBeUndefined();
    const certificatePem = await sign('client/root');
    await importClient(context, {
      ...base,
      id: 'import-client:root',
      host: 'controller',
      kind: 'import-client',
      leaf: rootSpec,
      certificatePem,
    });
    const bundle = await state.clients.read('root');
    expect(bundle && hasMatchingKey(bundle.certPem, bundle.keyPem)).toBe(true);
    expect(readdirSync(join(state.folder, 'clients'))).toEqual(['root.pem']);
    expect((await state.read()).requests).toBeUndefined();
  });

  it('refuse a certificate that does not match the pending key', async () => {
    await makeRequests(context, requestHere);
    const certificatePem = await sign('client/root');
    await makeRequests(context, requestHere);
    const action = {
      ...base,
      id: 'import-client:root',
      host: 'controller',
      kind: 'import-client' as const,
      leaf: rootSpec,
      certificatePem,
    };
    await expect(importClient(context, action)).rejects.toMatchObject({ code: 'state' });
    expect(await state.clients.read('root')).toBeUndefined();
  });
});
