/** What the doctor measures outranks what logs say, and its own connections are no evidence. */
import { afterAll, beforeAll, expect, it } from 'vitest';
import type { Diagnosis } from '../../src/doctor/types.ts';
import { DEFAULT_ETCD } from '../setup/etcd.ts';
import { must, waitFor } from '../setup/process.ts';
import { release } from '../setup/release.ts';
import { Lab } from './lab.ts';
import { serveReleases } from './mirror.ts';

const DATA = '/var/lib/etcd/homelab';
/** The member then stays down, instead of being caught in one of its restarts. */
const NO_RESTART = `mkdir -p /run/systemd/system/etcd.service.d
printf '[Service]\\nRestart=no\\n' >/run/systemd/system/etcd.service.d/once.conf
systemctl daemon-reload`;

let lab: Lab;
let profile: string;

beforeAll(async () => {
  lab = await Lab.start({ hosts: 3, etcd: 'none' });
  const { version } = await release(DEFAULT_ETCD);
  profile = await lab.controller.profile({ etcd: { install: 'archive', version } }, { dns: true });
  const replay = await lab.run(['replay', profile, '--yes'], { env: await serveReleases(lab, DEFAULT_ETCD) });
  expect(replay, replay.stdout + replay.stderr).toMatchObject({ code: 0 });
  await lab.host(1).sh(NO_RESTART);
});
afterAll(async () => await lab?.stop());

async function diagnose(...target: string[]): Promise<Diagnosis['findings']> {
  return JSON.parse((await lab.run(['--json', 'doctor', ...target])).stdout).findings;
}
const listIds = async (...target: string[]) => (await diagnose(...target)).map(({ id }) => id);
const bySsh = () => ['--ssh', `pi@${lab.host(1).address}`];

async function crash(script: string): Promise<void> {
  const host = lab.host(1);
  await host.sh(`systemctl stop etcd; ${script}; systemctl start --no-block etcd`);
  await waitFor('etcd fails', async () => (await host.exec('systemctl is-failed etcd')).code === 0);
}

it('does not take its probes of a paused member for a client', async () => {
  for (let run = 0; run < 2; run++) {
    await lab.host(2).sh('systemctl kill -s STOP etcd');
    await lab.run(['doctor', profile]);
    await lab.host(2).sh('systemctl kill -s CONT etcd');
  }
  await lab.host(1).sh('systemctl stop etcd');
  const ids = await listIds(profile);
  expect(ids[0]).toBe('member-down');
  expect(ids.filter((id) => id.includes('http'))).toEqual([]);
});

it('leads with the host’s fault without credentials, and its commands start the member again', async () => {
  await crash('chown root:root /etc/etcd/ssl/ca.pem; chmod 600 /etc/etcd/ssl/ca.pem');
  const [first] = await diagnose(...bySsh());
  expect(first?.id).toBe('file-unreadable');
  for (const command of first?.fix.commands ?? []) await lab.host(1).sh(command);
  await waitFor('health', async () => (await lab.run(['health', profile, '--once'])).code === 0);
});

it.each([
  ['log', `printf %016d 0 | tr 0 '\\7' | dd of="$(ls ${DATA}/member/wal/*.wal)" bs=1 seek=8 conv=notrunc`],
  ['database', `truncate -s 8192 ${DATA}/member/snap/db`],
])('reports a damaged %s with the member’s last line', async (_what, damage) => {
  await crash(`cp -a ${DATA}/member /var/lib/intact; ${damage}`);
  const ids = await listIds(profile);
  const { stdout } = await lab.run(['doctor', profile]);
  await lab.host(1).sh(`rm -r ${DATA}/member; mv /var/lib/intact ${DATA}/member; systemctl start etcd`);
  expect(ids[0]).toBe('database-damaged');
  expect(stdout).toContain('pi2 exited with');
});

it('leads with a host that is off, unless a repair would restore the quorum', async () => {
  const host = lab.host(2);
  await host.sh('systemctl disable etcd');
  await host.kill();
  await lab.dns({ [host.dnsName]: null });
  expect((await listIds(profile))[0]).toBe('peer-unreachable');
  await lab.dns({ [host.dnsName]: host.address });
  await crash('chmod 0 /etc/etcd/ssl/ca.pem');
  const withTwoFaults = await listIds(profile);
  expect(withTwoFaults[0]).toBe('file-unreadable');
  expect(withTwoFaults).toContain('peer-unreachable');
  await lab.host(1).sh('chmod 644 /etc/etcd/ssl/ca.pem; systemctl start --no-block etcd');
  // The address of a killed lab host still refuses connections. Without a link, the peers log timeouts.
  await must('ip', ['-n', host.ns, 'link', 'set', 'eth0', 'down']);
  expect((await listIds(profile))[0]).toBe('peer-unreachable');
  await must('ip', ['-n', host.ns, 'link', 'set', 'eth0', 'up']);
  await host.boot();
  await host.settled();
  const ids = await listIds(profile);
  expect(ids[0]).toBe('member-down');
  expect(ids).not.toContain('peer-unreachable');
});

it('notices lost peers without credentials', async () => {
  await lab.host(0).sh('systemctl stop etcd');
  await waitFor('a finding', async () => (await listIds(...bySsh())).includes('member-down'));
});

it('does not suggest a restore while no host can be reached', async () => {
  await Promise.all(lab.hosts.map((host) => host.exec('systemctl stop etcd ssh.socket ssh')));
  const { stdout } = await lab.run(['doctor', profile]);
  expect(stdout).toMatch(/unreachable.*SSH/s);
  expect(stdout).not.toContain('snapshot');
});
