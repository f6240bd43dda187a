/** One Pi moves its data to an SSD and grows to three members, on a terminal, while a client writes. */
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest';
import { ownDisk } from './disks.ts';
import { Lab } from './lab.ts';
import { Screen } from './screen.ts';
import { askEtcd, whileWriting } from './while-writing.ts';

let lab: Lab;
let unmount: (() => Promise<void>) | undefined;

async function run(...args: string[]) {
  const result = await lab.run(args);
  expect(result, result.stdout + result.stderr).toMatchObject({ code: 0 });
  return result;
}

async function open(...args: string[]): Promise<Screen> {
  const screen = await Screen.open(lab.controller, args);
  onTestFinished(() => screen.close());
  return screen;
}

beforeAll(async () => {
  lab = await Lab.start({ hosts: 3 });
  const { address, dnsName } = lab.host(0);
  const hosts = [{ name: 'etcd-az1', address, dnsNames: [dnsName], ssh: { user: 'pi' } }];
  // The folder that `new` chooses.
  const etcd = { dataDir: '/var/lib/etcd-data/homelab' };
  await run('profile', 'import', await lab.controller.profile({ hosts, etcd, addressing: 'dns' }), '--yes');
  await run('replay', 'homelab', '--yes');
  await run('certs', 'export', 'homelab', '--client', 'root', '--out', 'root');
});
afterAll(async () => {
  await lab?.host(0).sh('systemctl stop etcd');
  await unmount?.();
  await lab?.stop();
});

it('moves the data to an SSD by the printed steps, without a lost write', async () => {
  unmount = await ownDisk(lab.host(0), '/mnt/ssd', join(lab.controller.home, '..'));
  const profile = '.config/etcd-wizard/profiles/homelab.yaml';
  await lab.controller.exec('sed', ['-i', 's,/var/lib/etcd-data/homelab,/mnt/ssd/etcd,', profile]);
  let copy: string[] = [];
  await whileWriting(lab, async () => {
    const { stderr } = await lab.run(['plan', 'homelab']);
    const [, login = '', script = '', next = ''] = /ssh -t (\S+) '(.*)'\n\s*etcd-wizard (.*)/.exec(stderr) ?? [];
    copy = ['-t', login, script];
    expect(await lab.controller.openssh(copy), stderr).toMatchObject({ code: 0 });
    const screen = await open(...next.split(' '));
    await screen.shows(/y apply/, 60_000);
    await screen.press('y');
    await screen.until(/homelab is healthy/, 120_000);
    return run('plan', 'homelab');
  });
  // A second run of the line must neither stop etcd nor bring the old data back.
  expect(await lab.controller.openssh(copy)).toMatchObject({ code: 1 });
  expect(await lab.host(0).sh('ls -l /proc/$(pidof etcd)/fd')).toContain('/mnt/ssd/etcd/member/snap/db');
}, 300_000);

it('grows to three by DNS name, with one confirmation', async () => {
  await whileWriting(lab, async () => {
    const screen = await open();
    await screen.shows(/homelab .*healthy/);
    await screen.press('Enter');
    await screen.shows(/m members/);
    await screen.press('m');
    await screen.shows(/x remove|a add/);
    await screen.press('a');
    await screen.shows(/Which hosts will join/);
    await screen.type(`${lab.host(1).dnsName}, ${lab.host(2).dnsName}`);
    await screen.shows(/y apply/, 60_000);
    await screen.press('y');
    await screen.shows(/etcd-az2 and etcd-az3 have joined/, 180_000);
    return run('plan', 'homelab');
  });
  expect((await askEtcd(lab, 'member', 'list')).match(/, started, .*false/g)).toHaveLength(3);
  const again = await run('member', 'add', 'homelab', lab.host(1).dnsName, lab.host(2).dnsName);
  expect(again.stdout).toContain('Nothing to do');
}, 400_000);
