/** A released version builds a cluster and is killed in the middle of a change. The present build goes on with it. */
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { runUntil, startAgain } from './interruption.ts';
import { Lab } from './lab.ts';
import { findRelease, type ReleaseCommit } from './releases.ts';
import { askEtcd } from './while-writing.ts';

interface Change {
  command: string;
  /** Number of the event at which the release is killed. LAB_EVERY_STEP=1 also tries all others. */
  killedAt: number;
  /** The command that goes on from there. */
  named: string;
  /** Afterwards; default pi1 to pi3. */
  members?: string[];
}

export const ROTATE_CA: Change = {
  command: 'certs rotate-ca homelab --all-phases',
  killedAt: 7,
  named: 'certs rotate-ca homelab',
};
export const RESTORE: Change = {
  command: 'snapshot restore homelab saved.db --over homelab',
  killedAt: 16,
  named: 'snapshot restore homelab saved.db --over homelab',
};
export const UNINSTALL: Change = {
  command: 'uninstall homelab --confirm homelab',
  killedAt: 7,
  named: 'uninstall homelab',
  members: [],
};

let lab: Lab;

async function succeed(command: string, cli?: string): Promise<string> {
  const result = await lab.run(command.split(' '), { cli });
  expect(result, `${command}\n${result.stdout}${result.stderr}`).toMatchObject({ code: 0 });
  return result.stdout;
}

/** Three members with one key in them, and a snapshot if the change needs one. */
async function buildCluster(cli: string | undefined, { command }: Change): Promise<void> {
  await startAgain(lab);
  await lab.controller.exec('rm', ['-rf', '.config/etcd-wizard', 'root', 'backups']);
  const hosts = lab.hosts.slice(0, 3).map(({ name, address }) => ({ name, address, ssh: { user: 'pi' } }));
  await succeed(`profile import ${await lab.controller.profile({ hosts, snapshots: undefined })} --yes`, cli);
  await succeed('replay homelab --yes', cli);
  await succeed('certs export homelab --client root --out root', cli);
  await askEtcd(lab, 'put', 'written', 'by the release');
  if (!command.includes('saved.db')) return;
  await succeed('snapshot save homelab --to backups', cli);
  await lab.controller.exec('sh', ['-c', 'mv backups/*.db saved.db']);
}

async function expectDone({ members = ['pi1', 'pi2', 'pi3'] }: Change): Promise<void> {
  const running = await Promise.all(lab.hosts.map((host) => host.sh('pgrep -xc etcd || true')));
  expect(running.filter((count) => count !== '0\n')).toHaveLength(members.length);
  if (members.length === 0) return;
  // What the present version sets beside the release, such as compaction.
  await succeed('replay homelab --yes');
  await succeed('plan homelab');
  const health = JSON.parse(await succeed('health homelab --once --json'));
  expect(health).toMatchObject({ state: 'healthy', members: members.map((name) => ({ name, up: true })) });
  await succeed('certs export homelab --client root --out root --force');
  expect(await askEtcd(lab, 'member', 'list')).not.toContain('true');
  expect(await askEtcd(lab, 'get', 'written')).toContain('by the release');
}

/** @returns false if the change has fewer events */
async function killAt(event: number, cli: string | undefined, change: Change): Promise<boolean> {
  await buildCluster(cli, change);
  const args = [...change.command.split(' '), '--yes', '--json'];
  const { sent, code, stdout } = await runUntil(lab.controller, args, event, 'SIGKILL', { cli });
  if (!sent) expect(code, stdout).toBe(0);
  return sent;
}

export async function testChanges(table: Partial<Record<ReleaseCommit, Change[]>>): Promise<void> {
  beforeAll(async () => {
    lab = await Lab.start({ hosts: 4 });
  });
  afterAll(async () => await lab?.stop());

  for (const [commit, changes] of Object.entries(table)) {
    const cli = await findRelease(commit as ReleaseCommit);
    describe.skipIf(cli === undefined)(`killed in release ${commit}`, () => {
      it.each(changes)('$command goes on by the command that a plan names', async (change) => {
        expect(await killAt(change.killedAt, cli, change)).toBe(true);
        const { stdout, stderr } = await lab.run(['plan', 'homelab']);
        const [, named = 'replay homelab'] = /^ +etcd-wizard (.+)$/m.exec(stdout + stderr) ?? [];
        expect(named.replace(`${lab.controller.home}/`, ''), stdout).toBe(change.named);
        await succeed(`${named} --yes`);
        await expectDone(change);
      });

      if (process.env.LAB_EVERY_STEP === '1')
        it.each(changes)(
          '$command is finished by itself after any step',
          async (change) => {
            for (let event = 1; await killAt(event, cli, change); event += 1) {
              await succeed(`${change.command} --yes`);
              await expectDone(change);
            }
          },
          3_600_000,
        );
    });
  }
}
