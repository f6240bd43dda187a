/** `doctor PROFILE --fix` on real hosts: faults are named, mended by a run that was agreed to, and gone at the next look. */
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { issueCertificate, openSigner } from '../../src/sandbox/faults/certificates.ts';
import { makeAuthority } from '../health/cluster.ts';
import { ageHost } from './expire.ts';
import { clock } from './faults.ts';
import type { Host } from './host.ts';
import { Lab } from './lab.ts';

/** Containers share the kernel's clock: what stands in for chrony sets the one that `date` shows. */
async function installTimeService(host: Host): Promise<void> {
  await host.write(
    '/usr/bin/chronyc',
    '#!/bin/sh\n[ "$1" != makestep ] || exec mv /usr/bin/date.real /usr/bin/date\n',
    {
      mode: 0o755,
    },
  );
  await host.sh('cp "$(command -v sleep)" /usr/sbin/chronyd; systemd-run --unit=chronyd /usr/sbin/chronyd infinity');
}

describe('doctor --fix', () => {
  let lab: Lab;
  let profile: string;
  const host = (index: number): Host => lab.host(index);
  const listFindings = async (): Promise<Record<string, string[]>> => {
    const diagnosis = await lab.run(['doctor', profile, '--json']);
    const { findings } = JSON.parse(diagnosis.stdout) as { findings: { id: string; hosts: string[] }[] };
    return Object.fromEntries(findings.map(({ id, hosts }) => [id, hosts]));
  };
  const expectFix = async () => {
    const fix = await lab.run(['doctor', profile, '--fix', '--yes']);
    expect(fix, fix.stdout + fix.stderr).toMatchObject({ code: 0 });
    const after = await lab.run(['doctor', profile]);
    expect(after, after.stdout + after.stderr).toMatchObject({ code: 0 });
    return fix.stdout;
  };

  beforeAll(async () => {
    lab = await Lab.start({ hosts: 3 });
    profile = await lab.controller.profile();
    const replay = await lab.run(['replay', profile, '--yes']);
    expect(replay, replay.stdout + replay.stderr).toMatchObject({ code: 0 });
  });
  afterAll(async () => await lab?.stop());

  it('changes nothing in a healthy cluster', async () => {
    const fix = await lab.run(['doctor', profile, '--fix', '--yes', '--json']);
    expect(fix, fix.stdout + fix.stderr).toMatchObject({ code: 0 });
    expect(JSON.parse(fix.stdout)).toMatchObject({ type: 'diagnosis', mended: false, after: { findings: [] } });
  });

  it('explains a member that no longer starts by what changed since the cluster worked, and restores it', async () => {
    await host(1).sh(
      "sed -i 's/^ExecStart=.*/ExecStart=\\/usr\\/bin\\/etcdd/' /etc/systemd/system/etcd.service; systemctl daemon-reload; systemctl restart etcd || true",
    );
    const diagnosis = await lab.run(['doctor', profile, '--json']);
    expect(JSON.parse(diagnosis.stdout)).toMatchObject({
      findings: [
        {
          id: 'changed-since-healthy',
          hosts: ['pi2'],
          evidence: [expect.stringContaining('pi2: /etc/systemd/system/etcd.service was modified')],
        },
        { id: 'member-down', under: 'changed-since-healthy' },
      ],
      sinceHealthy: { at: expect.any(Number), changes: [{ host: 'pi2' }] },
    });
    await expectFix();
  });

  it('fixes in one run a wrong trusted CA in a drop-in, an unreadable key, a closed folder and a wrong clock', async () => {
    const { caPem } = await makeAuthority('somebody else’s CA');
    await host(2).write('/etc/etcd/old-ca.pem', caPem, { mode: 0o644 });
    await host(2).write('/etc/etcd/local.env', 'ETCD_TRUSTED_CA_FILE=/etc/etcd/old-ca.pem\n');
    const dropIn = '/etc/systemd/system/etcd.service.d/10-local.conf';
    await host(2).write(dropIn, '[Service]\nEnvironmentFile=/etc/etcd/local.env\n');
    await host(2).sh('systemctl daemon-reload; systemctl restart etcd');
    await host(1).sh('chown root:root /etc/etcd/ssl/server-key.pem; chmod 600 /etc/etcd/ssl/server-key.pem');
    await installTimeService(host(1));
    await clock(host(1), -7200);
    await host(0).sh(
      'chown root:root /var/lib/etcd; chmod 0700 /var/lib/etcd; systemctl restart --no-block etcd; sleep 1',
    );
    expect(await listFindings()).toMatchObject({
      'wrong-ca': expect.arrayContaining(['pi3']),
      'file-unreadable': expect.arrayContaining(['pi2']),
      'member-down': ['pi1'],
      'clock-wrong': ['pi2'],
    });
    const output = await expectFix();
    expect(output).toContain('chronyc makestep');
    expect(output).toMatch(/✓ fixed {6}.*pi2.*: etcd is not allowed to read \/etc\/etcd\/ssl\/server-key\.pem/);
    expect(await host(2).sh('ls /etc/systemd/system/etcd.service.d')).toBe('');
    expect(await host(2).sh('find /var/backups/etcd-wizard -type f')).toContain('10-local.conf');
    expect(await host(0).sh('stat -c %a /var/lib/etcd')).toBe('701\n');
    expect(await host(1).sh('stat -L -c %a:%U /etc/etcd/ssl/server-key.pem')).toBe('400:etcd\n');
  });

  it('fixes in one run expired certificates, a replaced client CA and a disabled service', async () => {
    const { caPem } = await makeAuthority('somebody else’s CA');
    await host(1).sh('cat >/etc/etcd/ssl/ca.pem; systemctl disable etcd; systemctl restart etcd', { input: caPem });
    // Afterwards: a member that starts while its leader is refused by everybody waits for ever.
    await ageHost(host(0), join(lab.controller.home, '.local/state/etcd-wizard/homelab'), { days: 10, past: 12 });
    expect(await listFindings()).toMatchObject({
      'certificate-expired': expect.arrayContaining(['pi1']),
      'wrong-ca': expect.arrayContaining(['pi2']),
    });
    const output = await expectFix();
    expect(output).toMatch(/✓ fixed {6}.*pi1.*: A certificate has expired/);
    expect(await host(1).sh('systemctl is-enabled etcd')).toBe('enabled\n');
  });

  it('replaces an expired CA, and keeps the data', async () => {
    for (const name of ['ca', 'peer-ca']) {
      const path = (part = '') => join(lab.controller.home, '.local/state/etcd-wizard/homelab', `${name}${part}.pem`);
      const [certificatePem, keyPem] = await Promise.all([path(), path('-key')].map((file) => readFile(file, 'utf8')));
      const { key, subject } = openSigner({ certificatePem: certificatePem ?? '', keyPem: keyPem ?? '' });
      const { pem } = await issueCertificate({ ca: true, key, subject, from: -400, until: -2 });
      await writeFile(path(), pem);
      for (const each of lab.hosts) await each.sh('cat >"$1"', { args: [`/etc/etcd/ssl/${name}.pem`], input: pem });
    }
    const data = () => host(0).sh('ls -i /var/lib/etcd/homelab/member/snap/db');
    const before = await data();
    for (const each of lab.hosts) await each.sh('systemctl restart --no-block etcd');
    const fix = await lab.run(['doctor', profile, '--fix', '--yes']);
    expect(fix, fix.stdout + fix.stderr).toMatchObject({ code: 0 });
    expect(fix.stdout).toMatch(/All members of homelab get the new CA at once[\s\S]*The CA has been rotated/);
    expect(await data()).toBe(before);
  });
});
