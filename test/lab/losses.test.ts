/** What a plan says it takes away, compared with the writes that a client had acknowledged. */
import { appendFileSync } from 'node:fs';
import { afterEach, beforeEach, expect, it } from 'vitest';
import type { PreflightFinding } from '../../src/plan/finding.ts';
import { splitPlan } from '../../src/plan/losses.ts';
import { must, sleep, waitFor } from '../setup/process.ts';
import type { Host } from './host.ts';
import { Lab } from './lab.ts';
import { askMember, switchOff, switchOnWithoutAnswer } from './neglect.ts';
import { buildCluster, runWizard } from './paste.ts';

const timeout = 900_000;
const RESCUE = 'rescue homelab --without pi2 --without pi3';
const DATA = '/var/lib/etcd/homelab';

let lab: Lab;
let acknowledged: string[];
beforeEach(async () => {
  lab = await Lab.start({ etcd: '3.6' });
  acknowledged = [];
  await buildCluster(lab);
  await write(lab.host(0), 5);
}, timeout);
afterEach(() => lab.stop());

const onAll = (script: string) => Promise.all(lab.hosts.map((host) => host.sh(script)));

/** One revision for each key. The values spread the database over many blocks. */
async function write(host: Host, count: number): Promise<void> {
  await waitFor('a quorum', async () => (await askMember(host, 'get x -w json')).includes('header'), 60_000);
  await host.sh('head -c 100000 /dev/zero | tr "\\0" x >/run/value');
  for (let index = 0; index < count; index++) {
    const key = `written/${acknowledged.length}`;
    expect(await askMember(host, `put ${key} </run/value`)).toContain('OK');
    acknowledged.push(key);
  }
  // Until every member has it in its database.
  await sleep(1000);
}

async function listMissing(): Promise<string[]> {
  const keys = (await askMember(lab.host(0), 'get written/ --prefix --keys-only')).split('\n');
  return acknowledged.filter((key) => !keys.includes(key));
}

/** @returns the losses of the first plan, by id, in the order in which they are shown */
async function run(line: string, code = 0): Promise<Record<string, PreflightFinding>> {
  const lines = (await runWizard(lab, `${line} --json`, code)).trim().split('\n');
  const documents = lines.map((each) => JSON.parse(each));
  const plan = documents.map((each) => each.plan ?? each).find((each) => each.actions);
  const { losses } = splitPlan({ ...plan, changes: [] });
  const log = process.env.ETCD_WIZARD_TEST_TRANSCRIPT;
  if (log) appendFileSync(log, `\n$ ${line}\n${losses.map(({ what, why }) => `${what}\n  ${why}\n`).join('')}`);
  return Object.fromEntries(losses.map((each) => [each.id, each]));
}

async function startInstead(losses: Record<string, PreflightFinding>, code = 0): Promise<void> {
  expect(Object.keys(losses).slice(0, 2)).toEqual(['start-instead', 'newer-data']);
  await runWizard(lab, `${losses['start-instead']?.remedy.at(-1)?.replace('etcd-wizard ', '')} --yes`, code);
  expect(await listMissing()).toEqual([]);
}

it('repairs owners without a restart, and names the outage if it needs one', { timeout }, async () => {
  const before = await onAll('pgrep -x etcd');
  for (const repair of ['doctor homelab --fix --yes', 'replay homelab --yes']) {
    await onAll('chown -R pi:pi /etc/etcd');
    expect(await askMember(lab.host(0), 'get x -w json')).toBe('');
    expect(await run(repair)).toEqual({});
    expect(await onAll('pgrep -x etcd')).toEqual(before);
    expect(await onAll('find /etc/etcd -user pi')).toEqual(['', '', '']);
    await write(lab.host(0), 2);
  }

  await onAll(`chown -R pi:pi /etc/etcd ${DATA}/member/snap/db`);
  expect(await run('replay homelab --yes')).toMatchObject({ 'restart-outage': { hosts: ['pi1', 'pi2', 'pi3'] } });
  expect(await listMissing()).toEqual([]);
});

it('counts the writes that a restore over stopped members gives up', { timeout }, async () => {
  const restore = `snapshot restore homelab ${/\/\S+\.db/.exec(await runWizard(lab, 'snapshot save homelab'))?.[0]}`;
  await write(lab.host(0), 10);
  await onAll('systemctl stop etcd');
  // systemd removes the unit's private folder from /var/tmp in the background, sometimes after `stop` has returned.
  const listPrivateFolders = () => onAll('find /var/tmp -maxdepth 1 -name "systemd-private-*-etcd.service-*"');
  await waitFor('systemd has cleaned up', async () => (await listPrivateFolders()).join('') === '', 30_000);
  await onAll('touch /run/before');
  const planned = await run(`${restore} --dry-run`, 2);
  expect(await onAll('find /var/lib/etcd /var/tmp -cnewer /run/before')).toEqual(['', '', '']);
  expect(planned['newer-data']?.what).toContain(' 10 revisions');
  await startInstead(planned);

  await onAll('systemctl stop etcd');
  await lab.host(2).sh(`truncate -s 8192 ${DATA}/member/snap/db`);
  expect(await run(`${restore} --yes`)).toMatchObject({
    'newer-data': { hosts: ['pi1', 'pi2'] },
    'data-unread': { hosts: ['pi3'] },
  });
  expect(await listMissing()).toHaveLength(10);
});

it('counts the writes on a host that a rescue leaves out by mistake', { timeout }, async () => {
  await lab.host(0).sh('systemctl stop etcd');
  await write(lab.host(1), 10);
  await switchOff(lab.host(2));
  await lab.host(1).sh('systemctl stop etcd');
  const planned = await run(`${RESCUE} --dry-run`, 2);
  expect(planned['newer-data']).toMatchObject({ hosts: ['pi2'], what: expect.stringContaining(' 10 revisions') });
  // The doctor still reports the host that is off.
  await startInstead(planned, 5);
});

const checkHealth = async (code: number) => JSON.parse(await runWizard(lab, 'health homelab --once --json', code));

it('fails health after a restore by hand, until a restore or a replay', { timeout }, async () => {
  const save = () => runWizard(lab, 'snapshot save homelab');
  await askMember(lab.host(0), 'snapshot save /root/older.db');
  const older = await lab.host(0).sh('gzip </root/older.db | base64');
  await write(lab.host(0), 5);
  await save();
  const members = lab.hosts.map(({ name, address }) => `${name}=https://${address}:2380`).join();
  async function restoreByHand(): Promise<void> {
    await checkHealth(0);
    await onAll('systemctl stop etcd');
    for (const host of lab.hosts) {
      await host.write('/root/older.txt', older);
      await host.sh(`base64 -d /root/older.txt | gunzip >/root/older.db && rm -rf ${DATA} &&
        etcdutl snapshot restore /root/older.db --data-dir ${DATA} --name ${host.name} --initial-cluster ${members} \\
          --initial-advertise-peer-urls https://${host.address}:2380 && chown -R etcd: ${DATA}`);
    }
    await onAll('systemctl start etcd');
    expect(await checkHealth(3)).toHaveProperty('revisionDrop');
  }

  await restoreByHand();
  const [finding] = JSON.parse(await runWizard(lab, 'doctor homelab --json', 5)).findings;
  expect(finding.id).toBe('revision-went-back');
  // The newest backup has the wrong data.
  await save();
  // The lab’s cluster has no scheduled backups, which the exit code reports.
  const list = await runWizard(lab, finding.fix.commands[0].replace('etcd-wizard ', ''), 65);
  await run(`${/snapshot restore .*/.exec(list)?.[0]} --over homelab --yes`);
  expect(await listMissing()).toEqual([]);

  await restoreByHand();
  await write(lab.host(0), 1);
  expect(await run('plan homelab', 2)).toHaveProperty('revision-went-back');
  await checkHealth(3);
  expect(await run('replay homelab --yes')).toHaveProperty('revision-went-back');
  await checkHealth(0);
  await runWizard(lab, 'plan homelab');
});

it('fails health while hosts that were only cut off serve again', { timeout }, async () => {
  const lost = lab.hosts.slice(1);
  const setLinks = (state: string) =>
    Promise.all(lost.map(({ ns }) => must('ip', ['-n', ns, 'link', 'set', 'eth0', state])));
  await setLinks('down');
  await run(`${RESCUE} --yes`);
  await checkHealth(0);
  await setLinks('up');
  await write(lab.host(1), 1);
  expect(await checkHealth(3)).toMatchObject({ returnedHosts: ['pi2', 'pi3'] });
  const [finding] = JSON.parse(await runWizard(lab, 'doctor homelab --json', 5)).findings;
  await run(`${finding.fix.commands[0].replace('etcd-wizard ', '')} --yes`);
  await checkHealth(0);
});

it('counts the writes that lost hosts accepted after their return', { timeout }, async () => {
  const lost = lab.hosts.slice(1);
  await Promise.all(lost.map(switchOff));
  const rescued = await run(`${RESCUE} --yes`);
  expect(Object.keys(rescued)).toEqual(['last-writes', 'hosts-left-out', 'second-cluster', 'access-revoked']);
  await switchOnWithoutAnswer(lost, lab.host(0));
  await write(lab.host(1), 10);
  // The rescued cluster gets the higher revision.
  await write(lab.host(0), 15);

  const [finding] = JSON.parse(await runWizard(lab, 'doctor homelab --json', 5)).findings;
  expect(finding.id).toBe('host-returned');
  const planned = await run('member add homelab pi2 --dry-run', 2);
  expect(Object.keys(planned)).toEqual(['newer-data', 'former-member-stopped']);
  expect(planned['newer-data']?.what).toContain(` ${(await listMissing()).length} revisions`);

  // The database changes while it is read.
  await lab.host(2).sh(`systemd-run --working-directory /etc/etcd/ssl etcdctl check perf \
    --endpoints https://${lab.host(2).address}:2379 --cacert ca.pem --cert client.pem --key client-key.pem`);
  expect(await run(`${finding.fix.commands[0].replace('etcd-wizard ', '')} --yes`)).toHaveProperty('newer-data');
  expect(await listMissing()).toHaveLength(10);

  await lab.host(2).sh('systemctl stop etcd');
  expect(await run('member replace homelab pi3 --dry-run', 2)).toEqual({});
});
