/** The modes of the folders that the wizard creates. test/lab/modes.test.ts repairs real ones. */
import { describe, expect, it } from 'vitest';
import type { FileFact } from '../../src/base/facts.ts';
import { planCluster } from '../../src/plan/plan.ts';
import { listFactQuestions } from '../../src/plan/questions.ts';
import { factsOf, healthyWorld, rootFile, type World } from './fixtures.ts';

const DATA_HOME = '/var/lib/etcd-data';
const withData = (dataDir: string) => healthyWorld({ etcd: { dataDir } });

/** @returns each planned change of mode, and the id of any other action */
function plan(path: string, fact: Partial<FileFact>, world: World = withData(`${DATA_HOME}/homelab`)): string[] {
  const { files = [], paths = [] } = listFactQuestions(world.input.profile).get('pi2') ?? {};
  if ([...files, ...paths].includes(path))
    factsOf(world, 'pi2').files[path] = rootFile(path, undefined, { kind: 'folder', ...fact });
  return planCluster(world.input).actions.flatMap((action) =>
    action.kind === 'files'
      ? [...action.folders, ...action.files].map((each) => `${each.path} ${each.mode.toString(8)}`)
      : action.id,
  );
}

describe('a replay', () => {
  it.each<[path: string, present: number, wanted: string, more?: Partial<FileFact>]>([
    ['/etc/etcd/ssl/.versions', 0o700, '750', { group: 'etcd' }],
    ['/etc/etcd/ssl/.current', 0o777, '750', { group: 'etcd' }],
    ['/etc/etcd/ssl.pending', 0o777, '700'],
    ['/etc/etcd/revoked.crl', 0o600, '644', { kind: 'file' }],
    ['/etc/etcd-wizard', 0o700, '755'],
    ['/etc/etcd-wizard/renewal', 0o755, '700'],
    ['/etc/etcd-wizard/snapshots', 0o777, '755'],
    ['/usr/local/lib/etcd-wizard', 0o2700, '2755'],
    ['/usr/local/lib/etcd-wizard/current/etcd', 0o700, '755', { kind: 'file' }],
    ['/var/backups/etcd-wizard/homelab', 0o755, '700'],
    [DATA_HOME, 0o700, '701'],
    [DATA_HOME, 0o700, '710', { group: 'etcd' }],
    [DATA_HOME, 0o777, '775'],
  ])('corrects %s without a restart', (path, mode, wanted, more) => {
    expect(plan(path, { mode, ...more })).toEqual([`${path} ${wanted}`]);
  });

  it.each<[title: string, path: string, fact: Partial<FileFact>]>([
    ['an inherited setgid bit', '/usr/local/lib/etcd-wizard', { mode: 0o2755 }],
    ['a stricter mode of a folder that only root uses', '/var/lib/etcd-wizard', { mode: 0o700 }],
    ['a parent that a group or an ACL may open', DATA_HOME, { mode: 0o750 }],
    ['a parent that etcd owns', DATA_HOME, { mode: 0o700, owner: 'etcd' }],
  ])('keeps %s', (_title, path, fact) => {
    expect(plan(path, fact)).toEqual([]);
  });

  it.each([
    ['pi', [{ path: '/etc/etcd/revoked.crl', change: 'mode', owner: 'root', group: 'root' }]],
    ['root', []],
  ])('leaves the revocation list to root if %s owns it', (owner, files) => {
    const world = healthyWorld();
    Object.assign(factsOf(world, 'pi2').files['/etc/etcd/revoked.crl'] ?? expect.fail(), { owner });
    const { actions } = planCluster(world.input);
    expect(actions).toMatchObject(files.map((file) => ({ kind: 'files', host: 'pi2', files: [file] })));
  });

  it('opens no parent that is the user’s', () => {
    expect(plan('/srv/private', { mode: 0o700 }, withData('/srv/private/etcd'))).toEqual([]);
  });

  it('opens the folders between its own and the certificates', () => {
    const world = healthyWorld({ certificates: { directory: '/etc/etcd/pki/homelab' } });
    expect(plan('/etc/etcd/pki', { mode: 0o700 }, world)).toEqual(['/etc/etcd/pki 701']);
  });

  it('opens no parent in kubeadm’s layout, where etcd passes every folder', () => {
    const settings = { etcd: { dataDir: `${DATA_HOME}/homelab` }, certificates: { directory: '/etc/kubernetes/pki' } };
    expect(plan(DATA_HOME, { mode: 0o700 }, healthyWorld(settings))).toEqual([]);
  });
});
