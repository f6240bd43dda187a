/** Two of three hosts are gone, and the third has rebooted. */
import { expect, it } from 'vitest';
import { waitFor } from '../setup/process.ts';
import { askMember, env, switchOnWithoutAnswer } from './neglect.ts';
import { expectOutcome } from './outcome.ts';
import { runOn, servesAll, survive, write } from './worst-day.ts';

it(
  'is rescued on one host, and the doctor ends the second cluster of the hosts that return',
  { timeout: 600_000 },
  () =>
    survive(
      { lost: 'dead', survivor: 'rebooted', certificates: 'valid', computer: 'the same' },
      async (lab, computer) => {
        expect((await computer.exec('grep', ['-rl', 'kept/1', '.local'])).stdout).toBe('');
        const kept = (await lab.host(0).sh('cd /var/backups/etcd-snapshots/homelab && ls homelab-2*.db')).trim();
        expect(await runOn(computer, 'snapshot', 'show', kept, '--compare', 'homelab')).toContain('kept/');

        const refused = await expectOutcome(lab, 'rescue homelab --yes', 1);
        expect(refused).toMatchObject({ error: { code: 'preflight' }, next: ['etcd-wizard doctor homelab --fix'] });

        await switchOnWithoutAnswer(lab.hosts.slice(1), lab.host(0));
        await waitFor('a second cluster', async () => (await askMember(lab.host(1), 'put second x')).includes('OK'));
        await write(lab.host(0), 'later');

        const { stdout } = await computer.run(['doctor', 'homelab'], { env });
        const [, add = ''] = /etcd-wizard (member add .*)/.exec(stdout) ?? expect.fail(stdout);
        await runOn(computer, ...add.split(' '));
        for (const host of lab.hosts) expect(await servesAll(host, 'later')).toBe(true);
        await runOn(computer, 'doctor', 'homelab');
      },
    ),
);
