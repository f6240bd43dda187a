/** Runs that follow a failed or interrupted restart, and a quota below the size of the database. */
import { cp, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { parse, stringify } from 'yaml';
import { RECORD_FILE } from '../../src/plan/applied/record.ts';
import { TEST_MS } from '../setup/limits.ts';
import { waitFor } from '../setup/process.ts';
import { release } from '../setup/release.ts';
import { expectExit, Writer } from './after-restart.ts';
import { CLI } from './cli.ts';
import { USERS } from './image.ts';
import { hasKubelet, installKubelet } from './kubelet.ts';
import { Lab, type LabOptions } from './lab.ts';
import { buildCluster, pasteAll, pasteCommand } from './paste.ts';

const env = { ETCD_WIZARD_SUDO_PASSWORD: USERS.pat.password };
const DATA = '/var/lib/etcd/homelab';
const DIFFERS = /not\s+what\s+the\s+cluster\s+had/;
const EDIT = 'etcd-wizard profile edit homelab';
const REPLAY = 'etcd-wizard replay homelab';

let lab: Lab;
let writer: Writer;

function useCluster(options: LabOptions, prepare = async (): Promise<object> => ({})): void {
  beforeAll(async () => {
    lab = await Lab.start({ etcd: '3.5', ...options });
    await buildCluster(lab, { etcd: { install: 'present' }, ...(await prepare()) });
  });
  beforeEach(async () => {
    writer = await new Writer(lab).start();
  });
  afterEach(() => writer.stop());
  afterAll(async () => await lab?.stop());
}

async function editProfile(extraArgs: object): Promise<void> {
  const { home } = lab.controller;
  const profile = parse(await readFile(join(home, '.config/etcd-wizard/profiles/homelab.yaml'), 'utf8'));
  await writeFile(join(home, 'edited.yaml'), stringify({ ...profile, etcd: { ...profile.etcd, extraArgs } }));
  await pasteCommand(lab, `EDITOR='cp edited.yaml' ${process.execPath} ${CLI} profile edit homelab`);
}

async function expectResumedRunGoesBack(signal: NodeJS.Signals): Promise<void> {
  await editProfile({ 'auto-compaction-retention': '9999999h' });
  const run = lab.controller.start(['replay', 'homelab', '--yes', '--json'], { env });
  await run.until(/"kind":"restart","state":"started"/, 60_000);
  const [, name] = /"host":"(\w+)","kind":"restart","state"/.exec(run.output()) ?? [];
  const host = lab.hosts.find((each) => each.name === name) ?? lab.host(0);
  await waitFor('the member is down', async () => (await host.sh('pgrep -x etcd || true')) === '', 60_000, 10);
  run.child.kill(signal);
  await run.done.catch(() => undefined);
  if (signal === 'SIGINT') expect(run.output()).toContain(REPLAY);
  await expectReplayGoesBack();
}

async function expectReplayGoesBack(): Promise<void> {
  await expectExit(lab, 'health homelab --once', lab.hosts.length < 3 ? 1 : 3);
  const output = await expectExit(lab, 'replay homelab --yes', 4);
  expect(output).toMatch(/put\s+back,\s+and\s+it\s+is\s+running\s+again/);
  expect(output).toContain(EDIT);
  await expectExit(lab, 'health homelab --once', 0);
  for (const each of lab.hosts) expect(await each.sh(`cat ${RECORD_FILE}`)).not.toContain('"9999999h"');
  await editProfile({});
  expect(await expectExit(lab, 'replay homelab --yes', 0)).toContain('Nothing to do');
  expect(await writer.listLost()).toEqual([]);
}

async function expectWayOutOfAlarm(): Promise<void> {
  await editProfile({ 'quota-backend-bytes': '8192' });
  expect(await expectExit(lab, 'plan homelab', 2)).toContain('etcd will reject all writes');
  const listNext = async () =>
    (await expectExit(lab, 'replay homelab --yes', 4))
      .split('final verification')
      .at(-1)
      ?.match(/etcd-wizard .*/g);
  expect(await listNext()).toEqual([EDIT, REPLAY]);
  await editProfile({});
  expect(await listNext()).toEqual(['etcd-wizard defrag homelab', REPLAY]);
  await expectExit(lab, 'defrag homelab --yes', 0);
  await expectExit(lab, 'replay homelab --yes', 0);
  const { length } = await writer.listAcknowledged();
  await waitFor('writes are accepted', async () => (await writer.listAcknowledged()).length > length, 30_000);
  expect(await writer.listLost()).toEqual([]);
}

describe('a single member', { timeout: 400_000 }, () => {
  useCluster({ hosts: 1 });

  /** Leaves the member stopped. @returns a backup on this computer, and its keys */
  async function failRestart() {
    const kept = await writer.listAcknowledged();
    const [file = ''] = /\S+\.db/.exec(await expectExit(lab, 'snapshot save homelab --to saved', 0)) ?? [];
    await waitFor('newer writes', async () => (await writer.listAcknowledged()).length > kept.length + 150, 120_000);
    await writer.stop();
    await lab
      .host(0)
      .sh(`for log in ${DATA}/member/wal/*.wal; do printf damaged | dd of="$log" bs=1 seek=40 conv=notrunc; done`);
    await expectExit(lab, 'restart homelab --yes', 4);
    await lab.host(0).sh('systemctl stop etcd');
    return { file, kept };
  }

  /** The token gives the cluster another ID. */
  async function restoreByHand(file: string, token: string): Promise<void> {
    const host = lab.host(0);
    const peer = `https://${host.address}:2380`;
    await host.write('/root/backup.txt', (await lab.controller.exec('base64', [file])).stdout);
    await host.sh(`base64 -d /root/backup.txt >/root/backup.db && mv ${DATA} /root/${token} &&
      etcdctl snapshot restore /root/backup.db --data-dir ${DATA} --name ${host.name} --initial-cluster-token ${token} \\
        --initial-cluster ${host.name}=${peer} --initial-advertise-peer-urls ${peer} && chown -R etcd: ${DATA}`);
  }

  async function expectSettled(kept: readonly string[]): Promise<void> {
    expect(await expectExit(lab, 'restart homelab --yes', 0)).not.toMatch(DIFFERS);
    expect(await writer.listLost([...kept, ...(await writer.listAcknowledged())])).toEqual([]);
  }

  it.each(['SIGINT', 'SIGKILL'] as const)('goes back in a run that is resumed after %s', expectResumedRunGoesBack);

  it('is warned of a small quota while it is stopped, and gets out of the alarm', async () => {
    await lab.host(0).sh('systemctl stop etcd');
    await expectWayOutOfAlarm();
  });

  it('keeps serving after a restore with etcdctl', async () => {
    const { file, kept } = await failRestart();
    await restoreByHand(file, 'first');
    await lab.host(0).sh('systemctl start etcd');
    const plan = await expectExit(lab, 'plan homelab', 2);
    await writer.start();
    expect(plan).toMatch(DIFFERS);
    await pasteAll(lab, plan);
    expect(await expectExit(lab, 'restart homelab --yes', 0)).toMatch(DIFFERS);
    await expectSettled(kept);
  });

  it.each([
    ['replay homelab --yes', 'second'],
    ['restart homelab --yes', 'third'],
  ])('is started by "%s" after a restore with etcdctl', async (line, token) => {
    const { file, kept } = await failRestart();
    await restoreByHand(file, token);
    const output = await expectExit(lab, line, 0);
    expect(output).toContain('An earlier restart did not confirm');
    expect(output).toMatch(DIFFERS);
    await writer.start();
    await expectSettled(kept);
  });

  it('keeps serving after a restore from a second computer', async () => {
    const { home } = lab.controller;
    const second = { XDG_CONFIG_HOME: join(home, 'second/config'), XDG_STATE_HOME: join(home, 'second/state') };
    await cp(join(home, '.config'), second.XDG_CONFIG_HOME, { recursive: true });
    await cp(join(home, '.local/state'), second.XDG_STATE_HOME, { recursive: true });
    const { file, kept } = await failRestart();
    const restore = ['snapshot', 'restore', 'homelab', file, '--over', 'homelab', '--yes'];
    const { code, stdout, stderr } = await lab.run(restore, { env: { ...env, ...second } });
    expect(code, stdout + stderr).toBe(0);
    await writer.start();
    expect(await expectExit(lab, 'restart homelab --yes', 0)).toMatch(DIFFERS);
    await expectSettled(kept);
  });
});

describe('a database of more than 2 GiB', { timeout: 600_000 }, () => {
  useCluster({ hosts: 1 });

  /** Stores 2.25 GB. A put with --ignore-value repeats the key's value, which then passes neither the network nor the raft log. */
  async function growDatabase(): Promise<void> {
    const etcdctl =
      'etcdctl --endpoints https://127.0.0.1:2379 --cacert ca.pem --cert client.pem --key client-key.pem --command-timeout 200s';
    const run = (script: string) => lab.host(0).sh(`cd /etc/etcd/ssl; ${script}`, { timeoutMs: TEST_MS });
    await run(`for n in $(seq 20); do head -c 1500000 /dev/zero | ${etcdctl} put large-$n || exit; done`);
    const repeat = `{ echo; seq -f 'put large-%g --ignore-value' 20; echo; echo; } | ${etcdctl} txn`;
    for (let batch = 1; batch < 75; batch++) await run(repeat);
  }

  it('makes the removal of its quota a loss', async () => {
    await editProfile({ 'quota-backend-bytes': `${4 * 2 ** 30}` });
    await expectExit(lab, 'replay homelab --yes', 0);
    await growDatabase();
    await editProfile({});
    expect(await expectExit(lab, 'plan homelab --json', 2)).toContain('"quota-too-small"');
    expect(await expectExit(lab, 'restart homelab --dry-run --json', 2)).not.toContain('"quota-too-small"');
    expect(await writer.listLost()).toEqual([]);
  });
});

describe('three members', { timeout: 400_000 }, () => {
  useCluster({ hosts: 3 });
  it.each(['SIGINT', 'SIGKILL'] as const)('go back in a run that is resumed after %s', expectResumedRunGoesBack);
  it('are warned of a small quota, and get out of the alarm', expectWayOutOfAlarm);
});

describe('two members under OpenRC', { timeout: 400_000 }, () => {
  useCluster({ hosts: 2, init: 'openrc' });
  it('go back together in a resumed run', () => expectResumedRunGoesBack('SIGINT'));
  it('are warned of a small quota, and get out of the alarm', expectWayOutOfAlarm);
});

describe.skipIf(!hasKubelet)('a static pod', { timeout: 400_000 }, () => {
  useCluster({ hosts: 1 }, async () => {
    const { version } = await release('3.5');
    await installKubelet(lab.host(0), `registry.k8s.io/etcd:${version}-0`);
    return { runtime: 'static-pod', etcd: { install: 'present', version } };
  });

  it('goes back if an interrupted run has left its manifest out of the kubelet’s folder', async () => {
    await editProfile({ 'auto-compaction-retention': '9999999h' });
    await lab.host(0).sh('install -D -m 600 /etc/kubernetes/manifests/etcd.yaml /etc/kubernetes/etcd-wizard/etcd.yaml');
    await lab.host(0).sh('rm /etc/kubernetes/manifests/etcd.yaml; while pgrep -x etcd; do sleep 1; done');
    await expectReplayGoesBack();
  });

  it('goes back in a resumed run', () => expectResumedRunGoesBack('SIGINT'));
});
