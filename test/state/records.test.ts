/** What runs record of a cluster between their steps, and what is said if the folder cannot be read. */
import { mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeEach, describe, expect, it } from 'vitest';
import type { WizardError } from '../../src/base/errors.ts';
import { createCsr } from '../../src/pki/leaf.ts';
import type { ControllerState, Resolved, RestoreRecord } from '../../src/plan/controller-state.ts';
import { ClusterState } from '../../src/state/cluster.ts';
import { readStateFiles } from '../../src/state/read-state-files.ts';
import { createFolder } from '../create-folder.ts';
import { leafSpec, makeCertificate, rootSpec } from '../pki/certificates.ts';

const root = createFolder();
const at = (name: string) => join(root, 'lab', name);
let state: ClusterState;
beforeEach(() => {
  rmSync(at(''), { recursive: true, force: true });
  mkdirSync(at(''));
  state = new ClusterState(root, 'lab');
});
function record(): unknown {
  const { format, ...fields } = JSON.parse(readFileSync(at('cluster.json'), 'utf8'));
  expect(format).toBe(1);
  return fields;
}

const [older, newer] = [await makeCertificate({ name: 'older' }), await makeCertificate({ name: 'newer' })];
const keyPem = String(older.key.export({ type: 'pkcs8', format: 'pem' }));

describe('the record', () => {
  it('is read with what a run is about to revoke, each serial once', async () => {
    const revoke = (serial: string, moment: number) => ({ serial, at: moment, authorities: [] });
    const resolved = { token: 'lab-1', revoked: [revoke('0A', 1), revoke('0B', 1)] };
    await state.saveResolved(resolved as Partial<Resolved> as Resolved);
    state.revocation = { certificates: [revoke('0A', 2), revoke('0C', 2)] };
    expect((await state.read()).resolved).toEqual({
      ...resolved,
      revoked: [revoke('0B', 1), revoke('0A', 2), revoke('0C', 2)],
    });
    expect(record()).toEqual({ resolved });
  });

  it('is written again after a failure', async () => {
    writeFileSync(at('cluster.json'), '{');
    await expect(state.saveUninstall('first')).rejects.toThrow('is corrupt');
    rmSync(at('cluster.json'));
    await state.saveUninstall('second');
    expect(record()).toEqual({ uninstall: 'second' });
  });

  it('names each member once that has not read its CAs, until it is started', async () => {
    for (const host of ['pi1', 'pi2', 'pi1']) await state.saveUnreadTrust(host, true);
    expect(record()).toEqual({ unreadTrust: ['pi2', 'pi1'] });
    await state.saveUnreadTrust('pi2', false);
    expect(record()).toEqual({ unreadTrust: ['pi1'] });
    await state.saveUnreadTrust('pi1', false);
    expect(record()).toEqual({});
  });

  it.each([{}, { exchanges: true }])(
    'has a restore with %j until it is over, and no other fields of it',
    async (more) => {
      const restore = { checksum: 'ab', token: 'lab-2', begunAt: 5, command: 'restore', ...more };
      await state.saveUninstall('uninstall');
      await state.saveRestore({ ...restore, path: 'a.db' } as unknown as RestoreRecord);
      expect(record()).toEqual({ uninstall: 'uninstall', restore });
      await state.saveRestore(undefined);
      expect(record()).toEqual({ uninstall: 'uninstall' });
    },
  );

  const [pi1, pi2] = [{ settings: {}, isControlPlane: true }, { settings: {} }];
  it.each([
    [{}, { adopted: { pi1 }, provedAt: 9 }],
    [
      { keepsAdopted: true, caPlace: 'vault' },
      { adopted: { pi1, pi2 }, provedAt: 9, caPlace: 'vault' },
    ],
    [{ isWhole: false }, { adopted: { pi1 } }],
  ])('of an adopted cluster after a verification with %j is %j', async (options, expected) => {
    await state.saveAdopted({ pi1, pi2 } as unknown as NonNullable<ControllerState['adopted']>, 5);
    await state.markBootstrapped(9, options);
    expect(record()).toEqual({ bootstrappedAt: 5, ...expected });
  });
});

it.each<[string, 'file' | 'folder', () => Promise<unknown>, string, string[]]>([
  ['issued.json', 'folder', () => state.issued(), 'It is a folder, not a file.', ['Check its permissions: ls -l PATH']],
  ['clients', 'file', () => state.clients.list(), 'ENOTDIR', []],
  ['requests', 'file', () => state.requests.signature(), 'ENOTDIR', []],
  ['other', 'file', () => readStateFiles(at('other'), 'lab'), 'ENOTDIR', []],
])('%s as a %s cannot be read', async (name, kind, read, code, next) => {
  if (kind === 'folder') mkdirSync(at(name));
  else writeFileSync(at(name), '');
  const error = (await read().catch((thrown: unknown) => thrown)) as WizardError;
  expect(error).toMatchObject({ code: 'state', message: `Could not read ${at(name)}.` });
  expect([error.why?.split(':')[0], error.next]).toEqual([code, next.map((line) => line.replace('PATH', at(name)))]);
});

it('a client certificate that was never logged is logged when it is replaced', async () => {
  mkdirSync(at('clients'));
  writeFileSync(at('clients/root.pem'), keyPem + older.pem);
  await state.clients.save({ spec: rootSpec, keyPem, certificatePem: newer.pem });
  expect((await state.clientLog.read()).map(({ client }) => client)).toEqual(['older', 'newer']);
});

it('requests are archived one by one, and with the last one all that came back', async () => {
  const { requests } = state;
  const run = (stamp: string) => ({ stamp, profileArg: 'lab' });
  const list = () => readdirSync(requests.folder, { recursive: true }).sort().join(' ');
  await requests.archive(['pi1/server'], run('S0'));
  expect(readdirSync(at(''))).toEqual([]);
  await requests.save(await Promise.all([leafSpec(), rootSpec].map(createCsr)), run('S1'));
  await requests.saveClientKey('root', keyPem);
  const names = [await requests.add('a.pem', Buffer.from('longer')), await requests.add('a.pem', Buffer.from('b'))];
  expect(names).toEqual(['a.pem', '1-a.pem']);
  await requests.archive(['pi1/server', 'pi2/server'], run('S2'));
  expect(list()).toBe('1-a.pem README.txt a.pem client@root.csr done done/S2 done/S2/pi1-server.csr index.json');
  await requests.archive(['client/root'], run('S3'));
  expect(list()).toBe(
    'done done/S2 done/S2/pi1-server.csr done/S3 done/S3/1-a.pem done/S3/a.pem done/S3/client@root.csr index.json',
  );
  await requests.removeClientKey('root');
  expect(await requests.clientKey('root')).toBeUndefined();
});
