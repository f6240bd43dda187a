/** What no check before a start can see: a member of a saved cluster comes back without its data, or not at all. */
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { release } from '../setup/release.ts';
import { expectExit, Writer } from './after-restart.ts';
import { hasKubelet, installKubelet } from './kubelet.ts';
import { Lab } from './lab.ts';
import { expectThreeMembers, listPids } from './next-start.ts';
import { expectOutcome, listIds } from './outcome.ts';
import { buildCluster, pasteAll } from './paste.ts';

const DROP_IN = '/etc/systemd/system/etcd.service.d/own.conf';
/** Only a member that runs again with its previous settings leads to this step. */
const EDIT_PROFILE = expect.stringMatching(/^etcd-wizard profile edit /);
const RESTORE = 'etcd-wizard snapshot restore homelab FILE';
const OVERFLOW = { 'auto-compaction-retention': '9999999h' };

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

const writeProfile = ({ lab, fields }: Cluster, extraArgs: object): Promise<string> =>
  lab.controller.profile({ ...fields, etcd: { ...fields.etcd, extraArgs } }, { user: 'pat' });

/** @param reason in etcd's own words */
async function expectGoingBack(cluster: Cluster, extraArgs: object, reason: RegExp): Promise<void> {
  const { lab, writer } = cluster;
  const [before, began] = [await listPids(lab), Date.now()];
  const { next, output } = await expectOutcome(lab, `replay ${await writeProfile(cluster, extraArgs)} --yes`, 4);
  expect(Date.now() - began).toBeLessThan(120_000);
  expect(next, output).toContainEqual(EDIT_PROFILE);
  expect(output).toMatch(reason);
  expect((await listPids(lab)).filter((pid) => !before.includes(pid))).toEqual([expect.stringMatching(/\d/)]);
  await expectExit(lab, 'health homelab --once', 0);
  const previous = await writeProfile(cluster, {});
  // A plan with an action exits with 2.
  for (const line of [`plan ${previous}`, `replay ${previous} --yes`]) await expectExit(lab, line, 0);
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

  it('goes back from a retention that etcd cannot parse', () =>
    expectGoingBack(cluster, OVERFLOW, /invalid\s+duration/));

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
    const { next, output } = await expectOutcome(lab, 'restart homelab --yes', 4);
    expect(next).not.toContainEqual(EDIT_PROFILE);
    expect(next, output).toContainEqual(expect.stringContaining(' cat etcd.service'));
    expect(output).toMatch(reason);
    expect(output).not.toContain('disk is failing');
    await pasteAll(lab, next.join('\n'));
    await removeDropIn();
    await expectExit(lab, 'restart homelab --yes', 0);
    expect(await writer.listLost()).toEqual([]);
  });

  it('is stopped if it opens another data directory, and gets its data back', async () => {
    const { lab, writer } = cluster;
    // The start check would refuse an empty folder. With wal.tmp, only the comparison after the start can notice it.
    await lab
      .host(0)
      .sh('install -d -o etcd -m 700 /var/lib/other /var/lib/other/member /var/lib/other/member/wal.tmp');
    await lab.host(0).write('/etc/etcd/more/data.env', 'ETCD_DATA_DIR=/var/lib/other\n');
    await setDropIn('ReadWritePaths=/var/lib/other\nEnvironmentFile=-/etc/etcd/more/*.env');
    const kept = await writer.listAcknowledged();
    const { error, next } = await expectOutcome(lab, 'restart homelab --yes', 4);
    expect(error).toMatchObject({ step: 'compare', host: 'pi1' });
    expect(next).toContain(RESTORE);
    await expectExit(lab, 'health homelab --once', 1);
    expect(listIds(await expectOutcome(lab, 'plan homelab', 2))).toContain('data-unverified');
    await removeDropIn();
    await expectExit(lab, 'restart homelab --yes', 0);
    expect(await writer.listLost(kept)).toEqual([]);
  });

  it('leads to a restore if its start deletes the data', async () => {
    const { lab, writer } = cluster;
    const kept = await writer.listAcknowledged();
    const [file = ''] = /\S+\.db/.exec(await expectExit(lab, 'snapshot save homelab --to saved', 0)) ?? [];
    await setDropIn(`ExecStartPre=/bin/sh -c 'cd "$$ETCD_DATA_DIR" && rm -r member'`);
    expect((await expectOutcome(lab, 'restart homelab --yes', 4)).next).toContain(RESTORE);
    await removeDropIn();
    const started = await expectOutcome(lab, 'replay homelab --yes', 0);
    expect(listIds(started)).toContain('data-unverified');
    // The comparison follows the start, so its result is a line of the summary and has no id.
    expect(started.output).toContain('revision fell');
    await expectExit(lab, `snapshot restore homelab ${file} --over homelab --yes`, 0);
    expect(await writer.listLost(kept)).toEqual([]);
    await expectExit(lab, 'restart homelab --yes', 0);
  });

  it('keeps its data with a quota below its size, and accepts writes after the printed steps', async () => {
    const { lab, writer } = cluster;
    await setDropIn('Environment=ETCD_QUOTA_BACKEND_BYTES=8192');
    expect(listIds(await expectOutcome(lab, 'restart homelab --yes', 4))).toContain('quota-too-small');
    expect(listIds(await expectOutcome(lab, 'doctor homelab', 5))).toContain('quota-exceeded');
    await removeDropIn();
    expect((await expectOutcome(lab, 'restart homelab --yes', 4)).next).toContain('etcd-wizard defrag homelab');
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

  it('go back from a setting that etcd refuses', () => expectGoingBack(cluster, OVERFLOW, /invalid\s+duration/));
});

describe.skipIf(!hasKubelet)('a static pod', { timeout: 400_000 }, () => {
  const cluster = useCluster(async () => {
    const { version } = await release('3.5');
    const lab = await Lab.start({ hosts: 1, etcd: '3.5' });
    await installKubelet(lab.host(0), `registry.k8s.io/etcd:${version}-0`);
    return [lab, { runtime: 'static-pod', etcd: { install: 'present', version } }];
  });

  it('goes back from a setting that etcd refuses', () => expectGoingBack(cluster, OVERFLOW, /invalid\s+duration/));
});
