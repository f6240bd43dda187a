/** What no check before a start can see: a member of a saved cluster comes back without its data, or not at all. */
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { release } from '../setup/release.ts';
import { expectExit, Writer } from './after-restart.ts';
import { hasKubelet, installKubelet } from './kubelet.ts';
import { Lab } from './lab.ts';
import { expectThreeMembers, listPids } from './next-start.ts';
import { buildCluster, pasteAll } from './paste.ts';

const DROP_IN = '/etc/systemd/system/etcd.service.d/own.conf';
const PUT_BACK = /settings\s+were\s+put\s+back,\s+and\s+it\s+is\s+running\s+again/;
const WEEK = { 'auto-compaction-retention': '7d' };

type Fields = { etcd: object; runtime?: string };

/** Builds a cluster, on which a writer runs during each test. */
function useCluster(start: () => Promise<[Lab, Fields]>) {
  const own = {} as { lab: Lab; fields: Fields; writer: Writer };
  beforeAll(async () => {
    [own.lab, own.fields] = await start();
    await buildCluster(own.lab, own.fields);
  });
  beforeEach(async () => {
    own.writer = await new Writer(own.lab).start();
  });
  afterEach(() => own.writer.stop());
  afterAll(async () => await own.lab?.stop());
  return own;
}
type Cluster = ReturnType<typeof useCluster>;

async function replayWith({ lab, fields }: Cluster, extraArgs: object, code: number): Promise<string> {
  const path = await lab.controller.profile({ ...fields, etcd: { ...fields.etcd, extraArgs } }, { user: 'pat' });
  return expectExit(lab, `replay ${path} --yes`, code);
}

async function expectGoingBack(cluster: Cluster, extraArgs: object, reason: RegExp): Promise<void> {
  const { lab, writer } = cluster;
  const [before, began] = [await listPids(lab), Date.now()];
  const output = await replayWith(cluster, extraArgs, 4);
  expect(Date.now() - began).toBeLessThan(120_000);
  expect(output).toMatch(PUT_BACK);
  expect(output).toMatch(reason);
  expect((await listPids(lab)).filter((pid) => !before.includes(pid))).toEqual([expect.stringMatching(/\d/)]);
  await expectExit(lab, 'health homelab --once', 0);
  expect(await replayWith(cluster, {}, 0)).toContain('Nothing to do');
  expect(await writer.listLost()).toEqual([]);
}

describe('a single member under systemd', { timeout: 400_000 }, () => {
  const cluster = useCluster(async () => [
    await Lab.start({ hosts: 1, etcd: '3.5' }),
    { etcd: { install: 'present' } },
  ]);
  async function setDropIn(line: string): Promise<void> {
    await cluster.lab.host(0).write(DROP_IN, `[Service]\n${line}\n`);
    await cluster.lab.host(0).sh('systemctl daemon-reload');
  }
  const removeDropIn = () => cluster.lab.host(0).sh(`rm -f ${DROP_IN}`);
  afterEach(removeDropIn);

  it('restarts under a busy writer', async () => {
    await expectExit(cluster.lab, 'restart homelab --yes', 0);
    expect(await cluster.writer.listLost()).toEqual([]);
  });

  it('goes back from a retention that etcd cannot parse', () => expectGoingBack(cluster, WEEK, /unknown\s+unit/));

  it('goes back from a log file that its unit makes read-only', () =>
    expectGoingBack(cluster, { 'log-outputs': '/var/log/etcd.log' }, /read-only\s+file\s+system/));

  it.each([
    ['LISTEN_METRICS_URLS=http://pi1.example:2381', /expected\s+IP/],
    ['LISTEN_METRICS_URLS=http://127.0.0.1:2381/metrics', /must\s+not\s+contain\s+a\s+path/],
    ['LOG_OUTPUTS=/var/log/etcd.log', /read-only\s+file\s+system/],
  ])('has nothing to put back if a drop-in sets %s', async (setting, reason) => {
    const { lab, writer } = cluster;
    await lab.host(0).write('/etc/etcd/own.env', `ETCD_${setting}\n`);
    await setDropIn('EnvironmentFile=/etc/etcd/own.env');
    const output = await expectExit(lab, 'restart homelab --yes', 4);
    expect(output).toMatch(/nothing\s+to\s+put\s+back/);
    expect(output).toMatch(reason);
    expect(output).not.toContain('disk is failing');
    await pasteAll(lab, output);
    await removeDropIn();
    await expectExit(lab, 'restart homelab --yes', 0);
    expect(await writer.listLost()).toEqual([]);
  });

  it('is stopped if it opens another data directory, and gets its data back', async () => {
    const { lab, writer } = cluster;
    await lab.host(0).sh('install -d -o etcd -m 700 /var/lib/other');
    await lab.host(0).write('/etc/etcd/more/data.env', 'ETCD_DATA_DIR=/var/lib/other\n');
    await setDropIn('ReadWritePaths=/var/lib/other\nEnvironmentFile=-/etc/etcd/more/*.env');
    const kept = await writer.listAcknowledged();
    expect(await expectExit(lab, 'restart homelab --yes', 4)).toContain('came back without its data');
    await expectExit(lab, 'health homelab --once', 1);
    expect(await expectExit(lab, 'plan homelab --json', 2)).toContain('"data-unverified"');
    await removeDropIn();
    await expectExit(lab, 'restart homelab --yes', 0);
    expect(await writer.listLost(kept)).toEqual([]);
  });

  it('leads to a restore if its start deletes the data', async () => {
    const { lab, writer } = cluster;
    const kept = await writer.listAcknowledged();
    const [file = ''] = /\S+\.db/.exec(await expectExit(lab, 'snapshot save homelab --to saved', 0)) ?? [];
    await setDropIn(`ExecStartPre=/bin/sh -c 'cd "$$ETCD_DATA_DIR" && rm -r member'`);
    const output = await expectExit(lab, 'restart homelab --yes', 4);
    expect(output).toContain('etcd-wizard snapshot restore homelab FILE');
    await removeDropIn();
    expect(await expectExit(lab, 'replay homelab --yes', 0)).toMatch(/revision\s+fell/);
    await expectExit(lab, `snapshot restore homelab ${file} --over homelab --yes`, 0);
    expect(await writer.listLost(kept)).toEqual([]);
    await expectExit(lab, 'restart homelab --yes', 0);
  });

  it('keeps its data with a quota below its size, and accepts writes after the printed steps', async () => {
    const { lab, writer } = cluster;
    await setDropIn('Environment=ETCD_QUOTA_BACKEND_BYTES=8192');
    expect(await expectExit(lab, 'restart homelab --yes', 4)).toContain('etcd will reject all writes');
    expect(await expectExit(lab, 'doctor homelab', 5)).toContain('quota');
    await removeDropIn();
    expect(await expectExit(lab, 'restart homelab --yes', 4)).toContain('etcd-wizard defrag homelab');
    await expectExit(lab, 'defrag homelab --yes', 0);
    await expectExit(lab, 'replay homelab --yes', 0);
    expect(await writer.listLost()).toEqual([]);
  });
});

describe('three members under OpenRC', { timeout: 400_000 }, () => {
  const cluster = useCluster(async () => [
    await Lab.start({ hosts: 3, etcd: '3.5', init: 'openrc' }),
    { etcd: { install: 'present' } },
  ]);

  it('restart under a busy writer', async () => {
    await expectExit(cluster.lab, 'restart homelab --yes', 0);
    await expectThreeMembers(cluster.lab);
    expect(await cluster.writer.listLost()).toEqual([]);
  });

  it('go back from a setting that etcd refuses', () => expectGoingBack(cluster, WEEK, /unknown\s+unit/));
});

describe.skipIf(!hasKubelet)('a static pod', { timeout: 400_000 }, () => {
  const cluster = useCluster(async () => {
    const { version } = await release('3.5');
    const lab = await Lab.start({ hosts: 1, etcd: '3.5' });
    await installKubelet(lab.host(0), `registry.k8s.io/etcd:${version}-0`);
    return [lab, { runtime: 'static-pod', etcd: { install: 'present', version } }];
  });

  it('goes back from a setting that etcd refuses', () => expectGoingBack(cluster, WEEK, /unknown\s+unit/));
});
