/** What runs record of a cluster between their steps, and what is said if the folder cannot be read. */
import { mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeEach, describe, expect, it } from 'vitest';
import type { WizardError } from '../../src/base/errors.ts';
import type { Resolved } from '../../src/plan/controller-state.ts';
import { ClusterState } from '../../src/state/cluster.ts';
import { readStateFiles } from '../../src/state/packed-files.ts';
import { createFolder } from '../create-folder.ts';

const root = createFolder();
const at = (name: string) => join(root, 'lab', name);
let state: ClusterState;
beforeEach(() => {
  rmSync(at(''), { recursive: true, force: true });
  mkdirSync(at(''));
  state = new ClusterState(root, 'lab');
});
const record = (): unknown => JSON.parse(readFileSync(at('cluster.json'), 'utf8'));

describe('the record', () => {
  it('is read with what a run is about to revoke, each serial once', async () => {
    const revoke = (serial: string, moment: number) => ({ serial, at: moment, authorities: [] });
    const resolved = { token: 'lab-1', revoked: [revoke('0A', 1), revoke('0B', 1)] };
    await state.saveResolved(resolved as Partial<Resolved> as Resolved);
    state.revocation = { certificates: [revoke('0A', 2), revoke('0C', 2)] };
    expect((await state.read()).resolved).toEqual({ ...resolved, revoked: [...resolved.revoked, revoke('0C', 2)] });
    expect(record()).toEqual({ resolved });
  });

  it('is written again after a failure', async () => {
    writeFileSync(at('cluster.json'), '{');
    await expect(state.saveUninstall('first')).rejects.toThrow('is damaged');
    rmSync(at('cluster.json'));
    await state.saveUninstall('second');
    expect(record()).toEqual({ uninstall: 'second' });
  });
});

it.each<[string, 'file' | 'folder', () => Promise<unknown>, string, string[]]>([
  ['issued.json', 'folder', () => state.issued(), 'EISDIR', ['Look at its rights: ls -l PATH']],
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
