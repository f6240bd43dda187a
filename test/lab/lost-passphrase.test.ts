/** What docs/back-up-and-recover.md says to do without the recovery kit's passphrase. */
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import type { Controller } from './controller.ts';
import { Lab } from './lab.ts';
import { askMember, env, servesEarlierKey, switchOff } from './neglect.ts';
import { buildCluster, runWizard } from './paste.ts';

const CLIENTS = [{ commonName: 'root' }, { commonName: 'app', access: [{ prefix: '/app/', may: 'write' }] }];

/** @returns the lab, and a new computer that has only a snapshot */
async function loseComputer(): Promise<{ lab: Lab; computer: Controller }> {
  const lab = await Lab.start({ etcd: '3.6' });
  onTestFinished(() => lab.stop());
  await buildCluster(lab, { certificates: { clients: CLIENTS } });
  expect(await askMember(lab.host(0), 'put earlier kept')).toContain('OK');
  const computer = await lab.newController('next');
  const kit = join(computer.home, 'kit');
  await runWizard(lab, `snapshot save homelab --to ${kit}`);
  return { lab, computer };
}

async function run(computer: Controller, words: string[]): Promise<void> {
  const { code, stdout, stderr } = await computer.run([...words, '--yes'], { env, timeoutMs: 300_000 });
  expect(code, stdout + stderr).toBe(0);
}

it('a new cluster gets the data of a snapshot', { timeout: 600_000 }, async () => {
  const { lab, computer } = await loseComputer();
  await Promise.all(lab.hosts.map((host) => host.reflash()));
  const manual = await readFile(new URL('../../docs/back-up-and-recover.md', import.meta.url), 'utf8');
  const [, create = '', restore = ''] = /```sh\netcd-wizard (new .*)\netcd-wizard (.*)\n```/.exec(manual) ?? [];

  // These flags stand for the answers that a user types.
  const hosts = lab.hosts.map(({ address }) => `pat@${address}`).join(',');
  await run(computer, [...create.split(' '), '--hosts', hosts]);
  const expanded = await computer.exec('sh', ['-c', `printf '%s\\n' ${restore}`]);
  await run(computer, expanded.stdout.trim().split('\n'));

  expect(await servesEarlierKey(lab.host(0))).toBe(true);
  await run(computer, ['plan', 'homelab']);
});

it('one surviving host is enough without the kit', { timeout: 600_000 }, async () => {
  const { lab, computer } = await loseComputer();
  await switchOff(lab.host(1));
  await switchOff(lab.host(2));

  await run(computer, ['profile', 'recover', `pat@${lab.host(0).address}`]);
  await run(computer, ['rescue', 'homelab', '--without', 'pi2', '--without', 'pi3']);

  expect(await servesEarlierKey(lab.host(0))).toBe(true);
});
