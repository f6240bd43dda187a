/** A repair restarts a member of a hand-built cluster, and it comes back without its data, with other members, or not at all. */
import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest';
import { expectExit, Writer } from './after-restart.ts';
import { CLIENT_FILES, HandBuiltCluster } from './hand-built/cluster.ts';
import { FAULTS } from './hand-built/faults.ts';
import { LAYOUTS } from './hand-built/layouts.ts';
import { listDoctorArguments, startLab } from './hand-built/repair.ts';
import type { Lab } from './lab.ts';
import { listSshCommands, pasteCommand } from './paste.ts';

const DROP_INS = '/etc/systemd/system/etcd.service.d';
const layout = LAYOUTS.flags;

/** The running members still have the valid CA, so the repair has to restart each. */
async function expireCaFiles(cluster: HandBuiltCluster): Promise<void> {
  for (const host of cluster.hosts) await FAULTS['expired CA'].inject({ cluster, host, kind: 'peer', prefix: '' });
}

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
  async function build(prepare?: (cluster: HandBuiltCluster) => Promise<unknown>): Promise<HandBuiltCluster> {
    await lab.host(0).sh(`rm -rf ${DROP_INS}`);
    const cluster = new HandBuiltCluster(lab, layout, { caKey: 'hosts' });
    await cluster.build(async () => prepare?.(cluster));
    writer = await new Writer(lab, CLIENT_FILES).start();
    await expireCaFiles(cluster);
    return cluster;
  }

  it('is repaired under a busy writer', async () => {
    await build();
    await expectExit(lab, formatFix(lab), 0);
    expect(await writer.listLost()).toEqual([]);
  });

  it.each([
    ['this computer', false],
    ['its own host', true],
  ])(
    'with its data in RuntimeDirectory is asked from %s, and restored by the printed steps',
    async (_, hasNoClient) => {
      const cluster = await build(async (each) => {
        each.settings(lab.host(0))['data-dir'] = '/run/etcd';
        await setDropIn('RuntimeDirectory=etcd');
      });
      const kept = await writer.listAcknowledged();
      const output = await expectExit(lab, formatFix(lab, hasNoClient), 4);
      expect(output).toContain('came back without its data');
      expect(await cluster.countHealthy()).toBe(0);

      const [show, start, restore] = listSshCommands(output);
      expect(await pasteCommand(lab, show)).toContain('RuntimeDirectory');
      await pasteCommand(lab, restore);
      const [folder = ''] = /\/var\/lib\/etcd-restored-[\d-]+/.exec(output) ?? [];
      await lab.host(0).sh(`sed -i s,/run/etcd,${folder}, /etc/systemd/system/etcd.service`);
      await pasteCommand(lab, start);
      expect(await writer.listLost(kept)).toEqual([]);
    },
  );

  it('that a new ProtectSystem=strict keeps down has its data once that line is gone', async () => {
    await build();
    await setDropIn('ProtectSystem=strict');
    expect(await expectExit(lab, formatFix(lab), 5)).toMatch(/read-only/);
    await lab.host(0).sh(`rm -r ${DROP_INS}; systemctl daemon-reload`);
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
    await expireCaFiles(cluster);
    // No check of files sees what a command writes just before the start.
    const force = 'ExecStartPre=+/bin/sh /root/recover.sh\nEnvironmentFile=-/run/recover.env';
    await lab.host(0).write('/root/recover.sh', 'echo ETCD_FORCE_NEW_CLUSTER=true >/run/recover.env\n');
    await lab.host(0).write(`${DROP_INS}/own.conf`, `[Service]\n${force}\n`);
    const output = await expectExit(lab, formatFix(lab), 4);
    expect(output).toContain('pi1 came back with other members');
    expect(output).not.toMatch(/pi[23]: .*Restart etcd, and wait/);
    expect((await cluster.etcdctl(lab.host(0), 'get kept')).stdout).toContain('before');
  });
});
