/** Files that belong to former IDs of the user etcd. test/lab/cleanup.test.ts repairs real ones. */
import { describe, expect, it } from 'vitest';
import type { FileFact } from '../../src/base/facts.ts';
import { planCluster } from '../../src/plan/plan.ts';
import { healthyWorld, idsOf, on, rootFile, type World } from './fixtures.ts';
import { build, created, pods } from './scenes.ts';

const MEMBER = '/var/lib/etcd/homelab/member';
const VERSIONS = '/etc/etcd/ssl/.versions';

const withFolder = (path: string, more: Partial<FileFact> = {}, world: World = healthyWorld()) =>
  on('pi2', ({ files }) => {
    files[path] = rootFile(path, undefined, {
      kind: 'folder',
      mode: path === VERSIONS ? 0o750 : 0o700,
      owner: 'other',
      group: 'other',
      ...more,
    });
  })(world);

describe('a replay', () => {
  it.each([
    ['the data', MEMBER, {}],
    ['the package’s closed folder above the data', '/var/lib/etcd', {}],
  ])('repairs the owner of %s, and restarts that member', (_name, path, more) => {
    expect(idsOf(withFolder(path, more))).toEqual(['owners:pi2', 'restart:pi2']);
  });

  it.each([
    ['group', { owner: 'root' }],
    ['owner', { group: 'etcd' }],
  ])('repairs the %s of the certificates while the member keeps running', (_name, more) => {
    expect(planCluster(withFolder(VERSIONS, more).input).actions).toMatchObject([
      { id: 'owners:pi2', owners: { stop: [], folders: [{ scope: 'versions' }] } },
    ]);
  });

  it.each([
    ['user', on('pi2', ({ etcdProcesses: [process] }) => void Object.assign(process ?? {}, { user: '998' }))],
    ['group', (world: World) => withFolder(MEMBER, { owner: 'etcd' }, world)],
  ])('restarts a member for its certificates if it runs with a former %s ID', (_name, change) => {
    expect(idsOf(change(withFolder(VERSIONS)))).toEqual(['owners:pi2', 'restart:pi2']);
  });

  it.each([
    ['data that etcd owns', MEMBER, { owner: 'etcd' }],
    ['what lies behind a link', MEMBER, { target: '/root' }],
    ['an open folder above the data', '/var/lib/etcd', { mode: 0o755 }],
  ])('leaves %s alone', (_name, path, more) => {
    expect(idsOf(withFolder(path, more))).toEqual([]);
  });

  it('leaves the data of a static pod to root', () => {
    const world = build([pods({ etcd: { version: '3.5.24', dataDir: '/var/lib/etcd/homelab' } }), created]);
    expect(idsOf(withFolder(MEMBER, { owner: 'root' }, world))).toEqual([]);
  });
});
