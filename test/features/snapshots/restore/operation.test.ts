/** A snapshot on its way to a host: what is sent and reported, and the reason if its data cannot be made. */
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { expect, it } from 'vitest';
import type { ApplyContext } from '../../../../src/engine/options.ts';
import { createRestore } from '../../../../src/features/snapshots/restore/operation.ts';
import type { Transport } from '../../../../src/hosts/transport.ts';
import { profileOf } from '../../../etcd/fixtures.ts';
import { fakeTransport } from '../../../support/fake-transport.ts';
import { Home } from '../../../support/home.ts';
import { RESTORE } from './request.ts';

const home = new Home();

/** @returns what was reported */
async function restore(transport: Transport, bytes = 0): Promise<string[]> {
  const path = join(home.path, 'homelab.db');
  await writeFile(path, Buffer.alloc(bytes, 'x'));
  const reasons: string[] = [];
  const context: Partial<ApplyContext> = {
    profile: profileOf(),
    plan: { cluster: 'homelab', state: 'stopped', findings: [], actions: [], resolved: { token: '', versions: {} } },
    transports: new Map([['pi1', transport]]),
    touched: new Set(),
    emit: (event) => void (event.type === 'waiting' && reasons.push(event.reason)),
    signal: new AbortController().signal,
  };
  const { steps } = createRestore({ ...RESTORE, data: path, bytes, uploadChecksum: 'abc' });
  const action = { host: 'pi1', folder: '/var/lib/new', token: 'homelab-restored', flags: ['--name=pi1'] };
  await steps?.['snapshot-restore']?.(context as ApplyContext, action as never);
  return reasons;
}

it('sends the whole file with its size in kB, and reports each tenth once', async () => {
  const [received, sent]: [string[], string[][]] = [[], []];
  const host = fakeTransport('pi1', async (_script, { args = [], input }) => {
    sent.push([...args]);
    if (typeof input === 'function') received.push(await text(input()));
    return {};
  });
  const reasons = await restore(host, 20 * 2 ** 18);
  expect(received.map(({ length }) => length)).toEqual([20 * 2 ** 18]);
  expect(sent).toEqual([['/var/lib/new', 'homelab-restored', 'abc', '5120', '/var/lib/etcd/homelab', '--name=pi1']]);
  expect(reasons).toHaveLength(10);
  expect(reasons[0]).toBe('524 kB of 5.2 MB sent');
});

it.each([
  [
    '@! the snapshot could not be stored\ncat: write error: No space left on device',
    'The snapshot could not be stored: its disk is full.',
  ],
  ['panic: no such bucket\n@! etcd could not restore it', 'etcd could not restore it.'],
  ['Killed', undefined],
])('fails with the reason that the host gives: %j', async (stderr, why) => {
  await expect(restore(fakeTransport('pi1', () => ({ code: 70, stderr })))).rejects.toMatchObject({
    message: 'pi1: the new data could not be created. The current data is untouched.',
    why,
  });
});

it('names its own command for a take-over', () => {
  expect(createRestore(RESTORE).allowed.takeOverCommand).toBe(RESTORE.command);
});

it('fails in the end if its decisions cannot be recorded', async () => {
  const state = { saveResolved: () => Promise.reject(new Error('ENOSPC')), saveMemberIds: async () => undefined };
  await expect(createRestore(RESTORE).beforeVerification?.({ state } as never, {} as never)).rejects.toThrow('ENOSPC');
});
