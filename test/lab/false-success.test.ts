/** Faults under which the members still answer: a refused sudo password, a full disk, deleted data, and a lost quorum. */
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { MemberHealth } from '../../src/health/types.ts';
import type { Host } from './host.ts';
import { USERS } from './image.ts';
import { Lab } from './lab.ts';
import { MOUNT_POINT, Ssd } from './ssd.ts';

const DATA = `${MOUNT_POINT}/etcd`;
const env = { ETCD_WIZARD_SUDO_PASSWORD: USERS.pat.password };

describe('no false success', { timeout: 180_000 }, () => {
  let lab: Lab;
  const ssds: Ssd[] = [];
  /** sudo needs a password only on the first. */
  let hosts: [Host, Host];

  beforeAll(async () => {
    lab = await Lab.start({ hosts: 2 });
    hosts = [...lab.hosts] as [Host, Host];
    for (const host of hosts) ssds.push(await Ssd.attach(host, join(lab.controller.home, '..')));
    for (const ssd of ssds) await ssd.mount();
    const members = hosts.map(({ name, address }, index) => ({ name, address, ssh: { user: index ? 'pi' : 'pat' } }));
    const path = await lab.controller.profile({ hosts: members, etcd: { dataDir: DATA }, snapshots: undefined });
    await lab.run(['profile', 'import', path, '--yes']);
    expect(await lab.run(['replay', 'homelab', '--yes'], { env })).toMatchObject({ code: 0 });
  }, 300_000);
  afterAll(async () => {
    for (const ssd of ssds) await ssd.remove();
    await lab?.stop();
  });

  async function checkHealth(options = {}) {
    const { code, stdout } = await lab.run(['health', 'homelab', '--once', '--json'], options);
    return { code, failures: JSON.parse(stdout).members.map((each: MemberHealth) => each.diskFailure) };
  }
  const onBoth = (text: string) => ({ code: 3, failures: hosts.map(() => expect.stringContaining(text)) });

  it('a refused sudo password leaves the verdict unchecked', async () => {
    const diagnose = async (password: string, ...flags: string[]) =>
      lab.run(['doctor', 'homelab', ...flags], { env: { ETCD_WIZARD_SUDO_PASSWORD: password } });
    const { code, stdout } = await diagnose('wrong', '--json');
    expect({ code, ...JSON.parse(stdout).verdict }).toMatchObject({ code: 6, result: 'unchecked' });
    expect((await diagnose('wrong')).stdout).toContain('sudo');
    expect(await lab.run(['doctor', 'homelab'])).toMatchObject({ code: 6 });
    expect(await diagnose(USERS.pat.password)).toMatchObject({ code: 0 });
  });

  it('a full disk is not healthy', async () => {
    expect(await checkHealth()).toEqual({ code: 0, failures: [undefined, undefined] });
    const fill = `fallocate -l $(($(df -B1 --output=avail ${MOUNT_POINT} | tail -n 1) - 9000000)) ${MOUNT_POINT}/filling`;
    for (const host of hosts) await host.sh(fill);
    expect(await checkHealth()).toEqual(onBoth('is full'));
    const replay = await lab.run(['replay', 'homelab', '--yes', '--json'], { env });
    expect(replay).toMatchObject({ code: 4, stdout: expect.stringContaining('"undone":["disk-space"') });
    for (const host of hosts) await host.sh(`rm ${MOUNT_POINT}/filling`);
    expect(await checkHealth()).toMatchObject({ code: 0 });
  });

  it.each([
    [DATA, {}],
    [`${DATA}/member`, {}],
    [`${DATA}/member/wal`, { env }],
  ])('a member without %s is not healthy', async (path, options) => {
    // etcd exits when it next looks for old files to purge, which it does every 30 seconds from its start.
    await Promise.all(hosts.map((host) => host.sh('systemctl restart etcd')));
    for (const host of hosts) await host.sh(`mv ${path} ${MOUNT_POINT}/aside`);
    const health = await checkHealth(options);
    for (const host of hosts) await host.sh(`mv ${MOUNT_POINT}/aside ${path}`);
    expect(health).toEqual(onBoth('was deleted'));
  });

  it('a snapshot without quorum is saved, and exits with 4', async () => {
    const save = () => lab.run(['snapshot', 'save', 'homelab', '--json'], { env });
    expect(await save()).toMatchObject({ code: 0 });
    await hosts[1].sh('systemctl stop etcd');
    expect(await save()).toMatchObject({ code: 4, stdout: expect.stringContaining('"undone":["no-quorum"]') });
  });
});
