/** The lifetime of certificates in a profile without `certificates.validityDays`, on fake hosts. */
import { readFile, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { beforeAll, describe, expect, it } from 'vitest';
import { inspectCertificate } from '../../../src/pki/certificate.ts';
import { countDaysLeft } from '../../../src/pki/expiry.ts';
import { parseProfile } from '../../../src/profile/parse.ts';
import { LAST_APPLIED } from '../../../src/state/last-applied.ts';
import { FakeCluster } from '../../support/fake-cluster.ts';

const EXISTING = { certFile: '/ca.crt', keyFile: '/ca.key' };
const VAULT = {
  address: 'https://vault.home',
  auth: 'token',
  mount: 'pki',
  roles: { server: 'a', peer: 'a', client: 'a' },
};

it.each([
  [{}, 7300],
  [{ source: 'existing', existing: { ...EXISTING, intermediate: true } }, 7300],
  [{ source: 'existing', existing: EXISTING }, 1825],
  [{ source: 'vault', vault: VAULT }, 1825],
])('the CA %j issues for %d days', (ca, validityDays) => {
  const parsed = parseProfile({ schemaVersion: 1, name: 'lab', hosts: [{ name: 'pi1', address: '10.0.0.1' }], ca });
  expect(parsed).toMatchObject({ profile: { certificates: { validityDays } } });
});

describe('a cluster that was set up with 1825 days as its default', () => {
  const cluster = new FakeCluster('empty', { members: ['pi1'] });
  const seenFile = join(cluster.state.folder, LAST_APPLIED);
  const setDays = (days?: number) =>
    cluster.edit(/(certificates:\n {2}validityDays: \d+\n)|$/, days ? `certificates:\n  validityDays: ${days}\n` : '');
  const plan = async (...command: string[]) => {
    const { stdout } = await cluster.run([...command, '--json', '--dry-run']);
    const events = stdout
      .trim()
      .split('\n')
      .map((line) => JSON.parse(line));
    const { findings, actions } = events.find((each) => each.plan)?.plan ?? events[0];
    return {
      findings: findings.map(({ id }: { id: string }) => id),
      actions: actions.map(({ kind }: { kind: string }) => kind),
    };
  };

  beforeAll(async () => {
    await cluster.configure('certificates: { validityDays: 1825 }');
    await cluster.expectRun('replay lab --accept-new-host-keys --yes', 0, []);
    await setDays();
    await cluster.checkpoint();
  });

  it('only records the new default in a replay', async () => {
    expect((await plan('replay', 'lab')).actions).toEqual(['record-settings']);
  });

  it('has no edit that waits for a replay', async () => {
    expect((await plan('restart', 'lab')).findings).not.toContain('settings-differ');
    await setDays(365);
    expect((await plan('restart', 'lab')).findings).toContain('settings-differ');
  });

  it('is not outdated on a computer that has seen no record', async () => {
    await rm(seenFile);
    cluster.hosts.pi1.files.delete('/etc/systemd/system/etcd.service');
    expect((await plan('replay', 'lab')).findings).not.toContain('profile-outdated');
    await setDays(7000);
    expect((await plan('replay', 'lab')).findings).toContain('profile-outdated');
  });

  it('does not undo a lifetime that another computer has chosen', async () => {
    const seen = await readFile(seenFile);
    await setDays(365);
    await cluster.expectRun('replay lab --yes', 0, []);
    await writeFile(seenFile, seen);
    await setDays();
    expect((await plan('replay', 'lab')).findings).toContain('profile-outdated');
  });

  it('renews until its CA expires, and warns only if the profile asks for more', async () => {
    expect((await plan('certs', 'renew', 'lab', '--all')).findings).not.toContain('ca-ends-early');
    await cluster.expectRun('certs renew lab --all --yes', 0, []);
    const { notAfter } = inspectCertificate((await cluster.state.read()).clients.root ?? '');
    expect(countDaysLeft(notAfter, Date.now())).toBeCloseTo(3650, -1);
    await setDays(5000);
    expect((await plan('certs', 'renew', 'lab', '--all')).findings).toContain('ca-ends-early');
  });
});
