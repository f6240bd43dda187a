/** A second computer that keeps using the pack from the day of the setup. */
import { join } from 'node:path';
import { expect } from 'vitest';
import type { Random } from '../../doctor/measures/random.ts';
import type { Cluster } from './cluster.ts';

const COMMANDS = ['replay homelab', 'doctor homelab --fix', 'certs renew homelab --all'];

/** @returns a function that runs one command there and describes its result. The invariants judge what it did. */
export async function setUpOldComputer(cluster: Cluster, random: Random): Promise<() => Promise<string>> {
  const { lab, env } = cluster;
  const computer = await lab.newController('old');
  const run = (line: string) => computer.run([...line.split(' '), '--yes'], { env, timeoutMs: 300_000 });
  const locate = (name: string) => join(lab.controller.home, name);
  const imported = await run(
    `profile import ${locate('homelab.etcd-wizard')} --passphrase-file ${locate('passphrase')}`,
  );
  expect(imported, imported.stderr).toMatchObject({ code: 0 });

  const listBackups = async () => {
    const lists = cluster.members.map((host) => host.exec('ls /var/backups/etcd-snapshots/homelab/*.db'));
    return (await Promise.all(lists)).flatMap(({ stdout }) => stdout.split('\n'));
  };
  return async () => {
    const command = random.pick(COMMANDS);
    const backups = await listBackups();
    const stopped = command.includes('--fix') ? random.pick(cluster.members) : undefined;
    await stopped?.sh('systemctl stop etcd');
    const { code, stdout, stderr } = await run(command);
    // It may refuse, or leave a finding, but must not stop halfway or crash.
    expect([0, 1, 5], `${command}\n${stdout}${stderr}`).toContain(code);
    if (code !== 0) await stopped?.sh('systemctl start etcd');
    expect(await listBackups()).toEqual(expect.arrayContaining(backups));
    return `old computer: ${command}: exit ${code}`;
  };
}
