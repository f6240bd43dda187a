/** Hosts with Alpine: see alpine.ts for what of them is real. */
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { Lab } from './lab.ts';
import { expectNothingToDo } from './outcome.ts';

/** Nothing that this one is told to install gets there: a stand-in for whatever keeps a package as it is. */
const IDLE_APK = `#!/bin/sh
case "$*" in *simulate* | *list* | *--print-arch*) exec /sbin/apk.real "$@" ;; esac
`;

describe('a cluster on Alpine', () => {
  let lab: Lab;
  let profile: string;
  const run = async (...args: string[]) => {
    const result = await lab.run(args);
    expect(result, result.stdout + result.stderr).toMatchObject({ code: 0 });
    return result.stdout;
  };

  beforeAll(async () => {
    lab = await Lab.start({ hosts: 3, etcd: 'alpine', init: 'openrc' });
    profile = await lab.controller.profile({ snapshots: {} });
  });
  afterAll(async () => await lab?.stop());

  it('is built from its packages, saves its data, and is healthy to the doctor, too', async () => {
    expect(await run('replay', profile, '--yes')).toMatch(/install etcd, etcd-ctl and etcd-openrc 3\.4/);
    for (const host of lab.hosts)
      expect(await host.read('/etc/etcd-wizard/snapshots/last')).toMatch(/^ok \d+ Saved revision/);
    await expectNothingToDo(lab, profile, '--yes');
    await run('doctor', profile);
  });

  it('is upgraded with the next release of Alpine, also where apk did that by itself', async () => {
    for (const host of lab.hosts) await host.sh('ls -d /srv/etcd-* | tail -n 1 >/etc/apk/repositories');
    await lab.host(0).sh('apk upgrade');
    expect((await lab.run(['plan', profile])).stdout).toMatch(/pi1 +restart the member\n +etcd 3\.4\.\d+ → 3\.5/);
    const wrapper = 'mv /sbin/apk /sbin/apk.real; cat >/sbin/apk; chmod 755 /sbin/apk';
    await lab.host(1).sh(wrapper, { input: IDLE_APK });
    const failed = await lab.run(['upgrade', profile, '--yes']);
    expect(failed, failed.stdout + failed.stderr).toMatchObject({ code: 4 });
    expect(failed.stderr).toMatch(/pi2 runs etcd 3\.4\.\d+, not 3\.5/);
    await lab.host(1).sh('mv /sbin/apk.real /sbin/apk');
    expect(await run('upgrade', profile, '--yes')).toMatch(/homelab is healthy: 3 of 3 up.*, etcd 3\.5\.\d+\./);
    expect(await run('upgrade', profile, '--yes')).toContain('No newer etcd package is available');
  });
});
