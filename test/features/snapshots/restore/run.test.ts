/** What a restore makes of a snapshot file and of the profile, before any host is asked. */
import { createHash } from 'node:crypto';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterEach, describe, expect, it } from 'vitest';
import { buildRequest, type RestoreOptions } from '../../../../src/features/snapshots/restore/run.ts';
import { openProfile } from '../../../../src/profile/store.ts';
import { ClusterState } from '../../../../src/state/cluster.ts';
import { fakeIo } from '../../../commands/app/fake-io.ts';
import { newWorld } from '../../../plan/fixtures.ts';
import { Home } from '../../../support/home.ts';
import { MemoryEtcd } from '../../../support/memory-etcd.ts';
import { planOperation } from '../../plans.ts';

const home = new Home();
const io = fakeIo(home.path);
const NAME = 'homelab-20261220T143000Z-r9-0123456789ab.db';

async function request(more: string, options: RestoreOptions = {}) {
  const profile = join(home.path, 'homelab.yaml');
  await writeFile(profile, `schemaVersion: 1\nname: homelab\nhosts: [{ name: pi1, address: 10.0.11.1 }]\n${more}\n`);
  const file = join(home.path, NAME);
  await writeFile(file, new MemoryEtcd().formatSnapshot());
  return buildRequest(io, await openProfile(io, profile), 'homelab', { file, asks: false, ...options });
}

it.each<[string, string, RestoreOptions, string]>([
  ['another cluster’s name', '', { over: 'attic' }, '--over specifies attic, but the cluster is named homelab.'],
  [
    'a token of the user’s own file',
    'etcd: { token: mine }',
    {},
    '/homelab.yaml sets the cluster’s token, which a restore replaces.',
  ],
])('refuses %s', async (_, more, options, message) => {
  await expect(request(more, options)).rejects.toThrow(message);
});

describe('the token of the restored cluster', () => {
  const state = new ClusterState(io.paths.state, 'homelab');
  const checksum = createHash('sha256').update(new MemoryEtcd().formatSnapshot()).digest('hex');
  const BEGUN = {
    checksum,
    token: 'homelab-begun',
    revisionBump: 5,
    begunAt: 7,
    command: 'go on',
    exchanges: true as const,
  };
  afterEach(() => state.saveRestore(undefined));

  /** @returns what the restore records when it begins */
  async function begin() {
    const { operation, profileName } = await request('');
    expect(profileName).toBe('homelab');
    expect(planOperation(newWorld(), operation).actions[0]?.commands[0]).toContain(`restore ${NAME} `);
    await operation?.begin?.({ state, emit() {} } as never, new Map());
    return (await state.read()).restore;
  }

  it('is new for a first run', async () => {
    const token = expect.stringMatching(/^homelab-[0-9a-f]{8}$/);
    const [begunAt, revisionBump] = [expect.any(Number), expect.any(Number)];
    expect(await begin()).toEqual({ checksum, token, revisionBump, begunAt, command: expect.any(String) });
  });

  it('is that of an interrupted run with the same snapshot', async () => {
    await state.saveRestore(BEGUN);
    expect(await begin()).toMatchObject({ token: 'homelab-begun', revisionBump: 5, begunAt: 7, exchanges: true });
  });

  it('is new if the record does not say how far the finished hosts have raised the revision', async () => {
    await state.saveRestore({ ...BEGUN, revisionBump: undefined });
    expect(await begin()).toMatchObject({ token: expect.not.stringContaining('begun'), exchanges: true });
  });

  it('is new for another snapshot, whose members may have lost their data all the same', async () => {
    await state.saveRestore({ ...BEGUN, checksum: 'other' });
    expect(await begin()).toMatchObject({ checksum, token: expect.not.stringContaining('begun'), exchanges: true });
  });
});

it('refuses a snapshot without a known member once the cluster has data, unless told otherwise', async () => {
  await new ClusterState(io.paths.state, 'homelab').markBootstrapped(1, { keepsAdopted: false, isWhole: true });
  await expect(request('')).rejects.toThrow(`${NAME} is not a snapshot of homelab.`);
  await request('', { otherCluster: true });
});
