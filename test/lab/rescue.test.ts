/** Two of three hosts are gone, and the third has rebooted. */
import { setTimeout as sleep } from 'node:timers/promises';
import { expect, it } from 'vitest';
import { askMember, env, switchOn } from './neglect.ts';
import { runOn, servesAll, survive } from './worst-day.ts';

it('is rescued on one host, and the lost hosts form no second cluster when they return', { timeout: 600_000 }, () =>
  survive(
    { lost: 'dead', survivor: 'rebooted', certificates: 'valid', computer: 'the same' },
    async (lab, computer) => {
      const refused = await computer.run(['rescue', 'homelab', '--yes'], { env });
      expect(refused).toMatchObject({ code: 1, stderr: expect.stringContaining('has quorum') });

      const lost = lab.hosts.slice(1);
      await Promise.all(lost.map(switchOn));
      await sleep(8_000);
      for (const host of lost) expect(await askMember(host, 'put second cluster')).not.toContain('OK');

      const { stdout } = await computer.run(['doctor', 'homelab', '--verbose'], { env });
      const [, add = ''] = /etcd-wizard (member add homelab pi2 .*)/.exec(stdout) ?? [];
      expect(stdout).toContain('pi3 is no longer a member');
      await runOn(computer, ...add.split(' '));
      expect(await servesAll(lab.host(1))).toBe(true);
    },
  ),
);
