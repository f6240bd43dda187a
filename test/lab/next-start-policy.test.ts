/** The check before a start stops only for what cannot be undone, and its advice leads on. A client writes all the time. */
import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { inspectHost } from '../../src/hosts/facts.ts';
import { waitFor } from '../setup/process.ts';
import { Bystanders } from './hand-built/bystanders.ts';
import { HandBuiltCluster } from './hand-built/cluster.ts';
import { FAULTS } from './hand-built/faults.ts';
import { ALPINE, LAYOUTS } from './hand-built/layouts.ts';
import { listDoctorArguments, startLab } from './hand-built/repair.ts';
import type { Host } from './host.ts';
import { USERS } from './image.ts';
import { Lab } from './lab.ts';
import { expectThreeMembers, listPids } from './next-start.ts';
import { buildCluster, pasteAll, runWizard } from './paste.ts';
import { labTransport } from './transport.ts';
import { askEtcd, whileWriting } from './while-writing.ts';

const DROP_INS = '/etc/systemd/system/etcd.service.d';
const ENV = { ETCD_WIZARD_SUDO_PASSWORD: USERS.pat.password };
const SLOW = { timeout: 900_000 };
const FORCE = 'ETCD_FORCE_NEW_CLUSTER';

/** Output is wrapped at any space. */
const toLine = (text: string): string => text.replace(/\s+/g, ' ');

describe('a member of a saved cluster', () => {
  let lab: Lab;
  let host: Host;
  beforeAll(async () => {
    lab = await Lab.start({ hosts: 3, etcd: '3.5' });
    host = lab.host(1);
    await buildCluster(lab, { etcd: { install: 'present' } });
    await runWizard(lab, 'certs export homelab --client root --out root');
  });
  afterAll(async () => await lab?.stop());

  /** @returns what the command printed */
  async function run(line: string, expectedCode = 0): Promise<string> {
    const { code, stdout, stderr } = await whileWriting(lab, async () => {
      await sleep(2000);
      return lab.run([...line.split(' '), '--yes'], { env: ENV, timeoutMs: 280_000 });
    });
    expect(code, `${line}\n${stdout}${stderr}`).toBe(expectedCode);
    await expectThreeMembers(lab);
    return stdout + stderr;
  }

  /** Stops the member before a replay, and again before a restore. */
  async function expectStartsAgain(place: string): Promise<void> {
    await host.sh('systemctl stop etcd');
    expect(await run('replay homelab')).toContain(place);

    await askEtcd(lab, 'put', 'saved', place);
    await lab.controller.exec('rm', ['-rf', 'snapshots']);
    await runWizard(lab, 'snapshot save homelab --to snapshots');
    const snapshot = (await lab.controller.exec('sh', ['-c', 'ls snapshots/*.db'])).stdout.trim();
    await askEtcd(lab, 'del', 'saved');
    await host.sh('systemctl stop etcd');
    expect(await runWizard(lab, `snapshot restore homelab ${snapshot} --over homelab --yes`)).toContain(place);
    await expectThreeMembers(lab);
    expect(await askEtcd(lab, 'get', 'saved', '--print-value-only')).toBe(`${place}\n`);
  }

  it('is restarted, started and restored with a higher TLS version in a drop-in', SLOW, async () => {
    const path = `${DROP_INS}/tls.conf`;
    await host.write(path, '[Service]\nEnvironment=ETCD_TLS_MIN_VERSION=TLS1.3\n');
    expect(await run('restart homelab')).toContain(`${path}:2`);
    await expectStartsAgain(`${path}:2`);
    await host.sh(`rm ${path}`);
  });

  it('is restarted, started and restored with a wrapper script', SLOW, async () => {
    const path = `${DROP_INS}/wrapper.conf`;
    const program = (await host.sh('command -v etcd')).trim();
    await host.write('/usr/local/bin/start.sh', `#!/bin/sh\nexec ${program}\n`, { mode: 0o755 });
    await host.write(path, '[Service]\nExecStart=\nExecStart=/usr/local/bin/start.sh\n');
    await host.sh('systemctl daemon-reload && systemctl restart etcd && sleep 3');
    await host.write(`${DROP_INS}/limits.conf`, '[Service]\nLimitNOFILE=70000\n');
    expect(await run('restart homelab')).toContain(`${path}:3`);
    await expectStartsAgain(`${path}:3`);
    await host.sh(`rm -r ${DROP_INS}`);
  });

  it('is restarted with a warning of an environment file that only systemd can find', SLOW, async () => {
    await host.write(`${DROP_INS}/more.conf`, '[Service]\nEnvironmentFile=-/etc/etcd/*.env\n');
    expect(await run('restart homelab')).toContain('/etc/etcd/*.env');
    await host.sh(`rm -r ${DROP_INS}`);
  });

  it(
    'is not restarted with force-new-cluster in systemd’s environment, until the printed command has run',
    SLOW,
    async () => {
      await host.sh(`systemctl set-environment ${FORCE}=true`);
      const before = await listPids(lab);
      const refusal = await run('restart homelab', 1);
      expect(await listPids(lab)).toEqual(before);
      await pasteAll(lab, refusal);
      await run('restart homelab');
    },
  );

  it('reports none of systemd’s other variables, and reads a quoted value', SLOW, async () => {
    await host.sh(`systemctl set-environment TOKEN=hunter2 ETCD_ROOT_PASSWORD=hunter2 'ETCD_WAL_DIR=/mnt/my wal'`);
    const { stdout } = await lab.run(['plan', 'homelab', '--json'], { env: ENV });
    expect(stdout).toContain('wal-dir=/mnt/my wal (systemctl show-environment)');
    const { records } = await inspectHost(labTransport(lab.controller, host), { discover: true });
    const reported = records.map(({ fields, data }) => `${fields} ${data}`).join();
    expect(reported).toContain('my wal');
    expect(reported).not.toContain('hunter2');
  });
});

async function fix(lab: Lab) {
  const args = [...listDoctorArguments(lab, { faults: [] }), '--fix', '--yes'];
  const { code, stdout, stderr } = await lab.run(args, { timeoutMs: 400_000 });
  return { code, output: toLine(stdout + stderr) };
}

describe('a hand-built cluster', () => {
  const layout = LAYOUTS.flags;
  let lab: Lab;
  beforeAll(async () => {
    lab = await startLab(layout);
  });
  afterAll(async () => await lab?.stop());

  /** Recovers the cluster on its first member, which keeps running with force-new-cluster, and adds the others again. */
  async function recover(cluster: HandBuiltCluster, force: string): Promise<void> {
    const [first = lab.host(0), ...others] = lab.hosts;
    await Promise.all(lab.hosts.map(layout.stop));
    await first.sh(`${force} && systemctl daemon-reload && systemctl start etcd`);
    for (const host of others) {
      let added = '';
      const add = async () => {
        added = (await cluster.etcdctl(first, `member add ${host.name} --peer-urls=https://${host.address}:2380`))
          .stdout;
        return added !== '';
      };
      await waitFor(`${host.name} is added`, add, 60_000, 1000);
      const [, members = ''] = /ETCD_INITIAL_CLUSTER="(.*)"/.exec(added) ?? [];
      Object.assign(cluster.settings(host), { 'initial-cluster': members, 'initial-cluster-state': 'existing' });
      await host.sh('rm -r /var/lib/etcd/member');
      await layout.start(host, cluster.settings(host));
    }
    await waitFor('three members', async () => (await cluster.countHealthy()) === 3, 90_000, 300);
  }

  it.each([
    { place: 'systemd’s environment', force: `systemctl set-environment ${FORCE}=true`, correct: 'true' },
    {
      place: 'a file that only systemd can find',
      force: `echo ${FORCE}=true >/etc/etcd/recovery.env && mkdir -p ${DROP_INS} &&
        printf '[Service]\\nEnvironmentFile=-/etc/etcd/*.env\\n' >${DROP_INS}/more.conf`,
      correct: 'rm /etc/etcd/recovery.env',
    },
  ])('keeps its members after a recovery with force-new-cluster in $place', SLOW, async ({ force, correct }) => {
    const cluster = new HandBuiltCluster(lab, layout, {});
    const bystanders = new Bystanders(cluster);
    await cluster.build(() => bystanders.prepare());
    await recover(cluster, force);
    const before = await bystanders.observe();
    const stopWriter = await bystanders.startWriter();
    // Only a restart of the recovered member loads the repaired file.
    const host = lab.host(0);
    await FAULTS['expired CA'].inject({ cluster, host, kind: 'peer', prefix: '' });

    const pids = await listPids(lab);
    const refusal = await fix(lab);
    expect(await listPids(lab), refusal.output).toEqual(pids);
    const [, command = 'false'] = /run "(sudo [^"]+)"/.exec(refusal.output) ?? [];
    if (command.includes('restart')) await host.write(cluster.certificate('ca'), cluster.root.certificate);
    await host.sh(`${correct} && ${command}`);

    const repair = await fix(lab);
    expect(repair.code, `${refusal.output}\n${repair.output}`).toBe(0);
    expect(await host.sh('tr "\\0" "\\n" <"/proc/$(pgrep -x etcd)/environ"')).not.toContain(FORCE);
    expect((await stopWriter()).lost).toEqual([]);
    expect(await bystanders.observe()).toEqual(before);
  });
});

const SERVICE_SCRIPT = `#!/sbin/openrc-run
command=/usr/local/bin/etcd
command_args="--config-file /etc/etcd/conf.yml"
command_user=etcd
supervisor=supervise-daemon
respawn_max=1
output_log=/var/log/etcd.log
error_log=/var/log/etcd.log
`;

describe('hand-built members under OpenRC', () => {
  // Debian has openssl, which the doctor needs to match a key that no setting names to its certificate.
  const layout = { ...ALPINE, version: '3.5' } as const;
  let lab: Lab;
  beforeAll(async () => {
    lab = await Lab.start({ hosts: 3, etcd: layout.version, init: 'openrc' });
    for (const host of lab.hosts) {
      await host.write('/etc/init.d/etcd', SERVICE_SCRIPT, { mode: 0o755 });
      await host.sh('id etcd || useradd --system etcd; install -o etcd /dev/null /var/log/etcd.log');
    }
  });
  afterAll(async () => await lab?.stop());

  it('are repaired although none starts, because their peer section has the names of flags', SLOW, async () => {
    const cluster = new HandBuiltCluster(lab, layout, {});
    const bystanders = new Bystanders(cluster);
    await cluster.build(() => bystanders.prepare());
    const before = await bystanders.observe();
    const stopWriter = await bystanders.startWriter();
    await sleep(3000);
    await Promise.all(lab.hosts.map(layout.stop));
    for (const host of lab.hosts)
      await host.sh(
        `sed -i '/^peer-transport-security:/,$ s/^  /  peer-/' /etc/etcd/conf.yml; rc-service etcd start; true`,
      );
    await waitFor('all have exited', async () => (await listPids(lab)).join('') === '', 90_000, 1000);

    const { code, output } = await fix(lab);
    expect(await cluster.countHealthy(), output).toBe(3);
    // The ignored keys are still in the files, and the report says to rename them.
    expect(code, output).toBe(5);
    await lab.host(0).sh("sed -i 's/^  peer-/  /' /etc/etcd/conf.yml && rc-service etcd restart");
    await waitFor('three members', async () => (await cluster.countHealthy()) === 3, 90_000, 300);
    expect((await stopWriter()).lost).toEqual([]);
    expect(await bystanders.observe()).toEqual(before);
  });
});
