/** A repair restarts a member of a hand-built cluster, and it comes back without its data, with other members, or not at all. */
import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest';
import { waitFor } from '../setup/process.ts';
import { expectExit, Writer } from './after-restart.ts';
import { CLIENT_FILES, HandBuiltCluster } from './hand-built/cluster.ts';
import { FAULTS, type FaultName } from './hand-built/faults.ts';
import { LAYOUTS } from './hand-built/layouts.ts';
import { listDoctorArguments, startLab } from './hand-built/repair.ts';
import type { Lab } from './lab.ts';
import { listSshCommands, pasteCommand } from './paste.ts';

const DROP_INS = '/etc/systemd/system/etcd.service.d';
const layout = LAYOUTS.flags;

const formatFix = (lab: Lab, hasNoClient = false): string =>
  [...listDoctorArguments(lab, { faults: [], hasNoClient }), '--fix', '--yes'].join(' ');

describe('a single member', { timeout: 400_000 }, () => {
  let lab: Lab;
  let writer: Writer;
  beforeAll(async () => {
    lab = await startLab(layout, 1);
  });
  afterEach(() => writer?.stop());
  afterAll(async () => await lab?.stop());

  const setDropIn = (line: string) => lab.host(0).write(`${DROP_INS}/own.conf`, `[Service]\n${line}\n`);
  const inject = (cluster: HandBuiltCluster, fault: FaultName) =>
    FAULTS[fault].inject({ cluster, host: lab.host(0), kind: 'server', prefix: '' });

  async function build(prepare?: (cluster: HandBuiltCluster) => Promise<unknown>): Promise<HandBuiltCluster> {
    await lab.host(0).sh(`rm -rf ${DROP_INS} /run/etcd`);
    const cluster = new HandBuiltCluster(lab, layout, { caKey: 'hosts' });
    await cluster.build(async () => prepare?.(cluster));
    writer = await new Writer(lab, CLIENT_FILES).start();
    return cluster;
  }

  it('is repaired under a busy writer', async () => {
    await inject(await build(), 'expired CA');
    await expectExit(lab, formatFix(lab), 0);
    expect(await writer.listLost()).toEqual([]);
  });

  /** A member without TLS for its clients, whose data survives a restart until {@link dropData}. */
  async function buildInRuntimeDirectory(): Promise<HandBuiltCluster> {
    const cluster = await build(async (each) => {
      each.settings(lab.host(0))['data-dir'] = '/run/etcd';
      await setDropIn('RuntimeDirectory=etcd\nRuntimeDirectoryPreserve=yes');
    });
    await writer.stop();
    await inject(cluster, 'http for clients');
    await cluster.restart(cluster.hosts);
    await waitFor('the member', async () => (await cluster.countHealthy()) === 1, 30_000);
    return cluster;
  }
  const dropData = () => setDropIn('RuntimeDirectory=etcd');

  it('that loses its RuntimeDirectory stops the repair, although the user’s endpoint had another scheme', async () => {
    await buildInRuntimeDirectory();
    await dropData();
    expect(await expectExit(lab, formatFix(lab), 4)).toContain('came back without its data');
  });

  it('that loses its RuntimeDirectory stops the undo', async () => {
    await buildInRuntimeDirectory();
    const [undo] = /doctor --undo \S+/.exec(await expectExit(lab, formatFix(lab, true), 0)) ?? [];
    await dropData();
    expect(await expectExit(lab, `${undo} --yes`, 4)).toContain('came back without its data');
  });

  it('that loses its RuntimeDirectory gets its data back by the printed steps', async () => {
    const cluster = await buildInRuntimeDirectory();
    await dropData();
    const output = await expectExit(lab, formatFix(lab, true), 4);
    expect(output).toContain('came back without its data');
    expect(await cluster.countHealthy()).toBe(0);

    const [show, start, restore] = listSshCommands(output);
    expect(await pasteCommand(lab, show)).toContain('RuntimeDirectory');
    await pasteCommand(lab, restore);
    const [folder = ''] = /\/var\/lib\/etcd-restored-[\d-]+/.exec(output) ?? [];
    await lab.host(0).sh(`sed -i s,/run/etcd,${folder}, /etc/systemd/system/etcd.service`);
    await pasteCommand(lab, start);
    expect(await writer.listLost()).toEqual([]);
  });

  it('that a new ProtectSystem=strict keeps down has its data once that line is gone', async () => {
    await inject(await build(), 'expired CA');
    await setDropIn('ProtectSystem=strict');
    expect(await expectExit(lab, formatFix(lab), 5)).toMatch(/read-only/);
    // Otherwise systemd's next attempt would race with the doctor.
    await lab.host(0).sh(`systemctl stop etcd; rm -r ${DROP_INS}; systemctl daemon-reload`);
    expect(await expectExit(lab, formatFix(lab), 5)).toContain('its disk is writable');
    await lab.host(0).sh('systemctl restart etcd');
    await expectExit(lab, formatFix(lab), 0);
    expect(await writer.listLost()).toEqual([]);
  });
});

describe('three members', { timeout: 400_000 }, () => {
  let lab: Lab;
  beforeAll(async () => {
    lab = await startLab(layout);
  });
  afterAll(async () => await lab?.stop());

  it('are not all restarted if the first drops the others', async () => {
    const cluster = new HandBuiltCluster(lab, layout, {});
    await cluster.build();
    // With this fault on all hosts, the first restart cannot wait for a quorum.
    for (const host of lab.hosts) await FAULTS['expired CA'].inject({ cluster, host, kind: 'peer', prefix: '' });
    // No check of files sees what a command writes just before the start.
    const force = 'ExecStartPre=+/bin/sh /root/recover.sh\nEnvironmentFile=-/run/recover.env';
    await lab.host(0).write('/root/recover.sh', 'echo ETCD_FORCE_NEW_CLUSTER=true >/run/recover.env\n');
    await lab.host(0).write(`${DROP_INS}/own.conf`, `[Service]\n${force}\n`);
    const output = await expectExit(lab, formatFix(lab), 4);
    expect(output).toContain('pi1 came back with a different member list');
    expect(output).not.toMatch(/^\[.* pi[23]: .*Restart etcd/m);
    await lab.host(0).sh(`rm -r ${DROP_INS} /run/recover.env; systemctl daemon-reload`);
    await expectExit(lab, listDoctorArguments(lab, { faults: [] }).join(' '), 5);
    expect((await cluster.etcdctl(lab.host(0), 'get kept')).stdout).toContain('before');
  });
});
