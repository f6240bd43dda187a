/** A second computer acts on what only the first one was told. sudo asks for a password on every host. */
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { SHARED_RECORD_FILE } from '../../src/plan/applied/shared-file.ts';
import type { Controller } from './controller.ts';
import type { Host } from './host.ts';
import { USERS } from './image.ts';
import { Lab } from './lab.ts';
import { switchOff, switchOn } from './neglect.ts';

const env = { ETCD_WIZARD_SUDO_PASSWORD: USERS.pat.password };

let lab: Lab;
let second: Controller;

async function run(computer: Controller, line: string, codes = [0]): Promise<string> {
  const { code, stdout, stderr } = await computer.run([...line.split(' '), '--yes'], { env, timeoutMs: 400_000 });
  expect(codes, stdout + stderr).toContain(code);
  return stdout + stderr;
}

beforeEach(async () => {
  lab = await Lab.start({ etcd: '3.6' });
  const certificates = { clients: [{ commonName: 'root' }, { commonName: 'app' }] };
  await run(lab.controller, `profile import ${await lab.controller.profile({ certificates }, { user: 'pat' })}`);
  await run(lab.controller, 'replay homelab');
  second = await lab.newController('second');
  const [passphrase, pack] = [join(second.home, 'passphrase'), join(second.home, 'pack')];
  await writeFile(passphrase, 'correct horse battery staple\n', { mode: 0o600 });
  await run(lab.controller, `profile export homelab ${pack} --with-state --passphrase-file ${passphrase}`);
  await run(second, `profile import ${pack} --passphrase-file ${passphrase}`);
}, 400_000);
afterEach(() => lab.stop());

it('revokes the files that the first has installed on a member that it removes', { timeout: 600_000 }, async () => {
  await run(lab.controller, 'handoff etcdctl homelab --install --user pi --client app');
  expect((await lab.host(0).sh(`stat -c '%a %U' ${SHARED_RECORD_FILE}`)).trim()).toBe('644 root');
  // The removal may move the originals aside.
  await lab.host(2).sh('cp -rL /etc/etcd-wizard/homelab/pi /root/files');
  await lab.host(1).sh('ln -s /etc/etcd-wizard/homelab/pi /root/files');
  const tls = '--cacert ca.pem --cert client.pem --key client-key.pem';
  const read = `cd /root/files && etcdctl --endpoints https://${lab.host(0).address}:2379 ${tls} get key`;
  const canRead = async (host: Host) => (await host.exec(read)).code === 0;
  expect(await canRead(lab.host(2))).toBe(true);
  await run(second, 'member remove homelab pi3');
  expect([await canRead(lab.host(1)), await canRead(lab.host(2))]).toEqual([true, false]);
});

it('sends no sudo password to a host that the first withholds', { timeout: 600_000 }, async () => {
  const stolen = lab.host(2);
  await switchOff(stolen);
  await run(lab.controller, 'certs rotate-ca homelab --stolen', [0, 4]);
  await switchOn(stolen);
  const countSudo = async (host: Host) =>
    (await host.sh('journalctl -t sudo --no-pager')).split('session opened').length;
  const before = [await countSudo(lab.host(0)), await countSudo(stolen)];
  for (const line of ['health homelab', 'plan homelab']) {
    await second.exec('sh', ['-c', 'rm -rf forgotten; cp -a .local/state forgotten']);
    await second.run(line.split(' '), { env });
    // Each command has to find out by itself.
    await second.exec('sh', ['-c', 'rm -r .local/state; mv forgotten .local/state']);
  }
  expect(await countSudo(lab.host(0))).toBeGreaterThan(before[0] ?? 0);
  expect(await countSudo(stolen)).toBe(before[1]);
  await run(second, 'plan homelab', [1]);
  const { stdout, stderr } = await second.run(['certs', 'list', 'homelab'], { env });
  expect(stdout + stderr).toContain('pi3 gets no login');
});
