/** Edits that wait in the profile do not reach the hosts through another command. */
import { readdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { parseDocument } from 'yaml';
import { expectExit, Writer } from './after-restart.ts';
import { CLI } from './cli.ts';
import { Lab } from './lab.ts';
import { listPids } from './next-start.ts';
import { buildCluster, pasteCommand } from './paste.ts';

const BACKUPS = '/var/backups/etcd-snapshots/homelab';
const RETENTION = 'etcd.extraArgs.auto-compaction-retention';

let lab: Lab;
let writer: Writer;

async function setField(field: string, value: unknown): Promise<void> {
  const path = join(lab.controller.home, '.config/etcd-wizard/profiles/homelab.yaml');
  const profile = parseDocument(await readFile(path, 'utf8'));
  profile.setIn(field.split('.'), value);
  await writeFile(path, profile.toString());
}

function useCluster(hosts: number): void {
  beforeAll(async () => {
    lab = await Lab.start({ hosts, etcd: '3.5' });
    await buildCluster(lab, { etcd: { install: 'present' }, snapshots: { keep: 7 } });
  });
  beforeEach(async () => {
    writer = await new Writer(lab).start();
  });
  afterEach(() => writer.stop());
  afterAll(async () => await lab?.stop());
}

/** Repairs a script that has no certificate, and runs it. */
async function expectScriptRepaired(index: number): Promise<void> {
  const host = lab.host(index);
  const script = `#!/bin/sh\netcdctl --endpoints=https://${host.address}:2379 put job done\n`;
  await host.write('/home/pat/job.sh', script, { mode: 0o755, owner: 'pat:pat' });
  await expectExit(
    lab,
    `doctor --client /home/pat/job.sh --ssh pat@${host.address} --fix --replace /home/pat/job.sh --yes`,
    0,
  );
  expect(await host.sh('su pat -c /home/pat/job.sh')).toContain('OK');
}

async function replayRefusedSetting(): Promise<void> {
  await setField(RETENTION, '9999999h');
  await expectExit(lab, 'replay homelab --yes', 4);
}

describe('three members', { timeout: 600_000 }, () => {
  useCluster(3);

  it('keep running, and keep their backups, while a script is repaired', async () => {
    for (let count = 0; count < 4; count++) await lab.host(0).sh('sleep 1; /etc/etcd-wizard/snapshots/save.sh now');
    const read = () => Promise.all([listPids(lab), lab.host(0).sh(`ls ${BACKUPS}/*.db`)]);
    const before = await read();
    expect(before[1].trim().split('\n')).toHaveLength(5);
    await setField('snapshots.keep', 2);
    await setField(RETENTION, '2h');
    await expectScriptRepaired(0);
    expect(await read()).toEqual(before);
    expect(await expectExit(lab, 'plan homelab --json', 2)).toContain('snapshots.keep');
    expect(await writer.listLost()).toEqual([]);
  });

  it('are restored without the setting that etcd has refused', async () => {
    await replayRefusedSetting();
    const keys = await writer.listAcknowledged();
    await expectExit(lab, 'snapshot save homelab', 0);
    const file = (await readdir(lab.controller.home)).find((name) => name.endsWith('.db'));
    await pasteCommand(lab, `${process.execPath} ${CLI} snapshot restore homelab ${file} --over homelab`, 300_000);
    expect(await writer.listLost(keys)).toEqual([]);
  });

  it('get new clients while a host is off', async () => {
    await lab.host(2).kill();
    await expectScriptRepaired(1);
    await expectExit(lab, 'handoff program homelab --client app --host pi1 --yes', 0);
    expect(await writer.listLost()).toEqual([]);
  });
});

describe('an edited data directory', { timeout: 600_000 }, () => {
  useCluster(3);

  it('is applied by the replacements that the plan advises', async () => {
    await setField('etcd.dataDir', '/srv/etcd');
    const commands = new Set((await expectExit(lab, 'plan homelab', 1)).match(/member replace homelab pi\d/g));
    expect(commands.size).toBe(3);
    for (const command of commands) await pasteCommand(lab, `${process.execPath} ${CLI} ${command}`, 300_000);
    await expectExit(lab, 'replay homelab --yes', 0);
    for (const host of lab.hosts) expect(await host.exists('/srv/etcd/member/wal')).toBe(true);
    expect(await writer.listLost()).toEqual([]);
  });
});

describe('a single member', { timeout: 600_000 }, () => {
  useCluster(1);

  it('gets a new CA without the setting that etcd has refused', async () => {
    await replayRefusedSetting();
    expect(await expectExit(lab, 'certs rotate-ca homelab --all-phases --yes --json', 0)).toContain('settings-differ');
    expect(await writer.listLost()).toEqual([]);
  });
});
