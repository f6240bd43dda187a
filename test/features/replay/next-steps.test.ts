/** What is left in the terminal after a cluster came up for the first time. */
import { describe, expect, it } from 'vitest';
import { listNextSteps } from '../../../src/features/replay/next-steps.ts';
import type { ProfileFile } from '../../../src/profile/schema.ts';
import { run } from '../../setup/process.ts';
import { profileWith } from '../handoff/render/profile.ts';

const nextSteps = (more: Partial<ProfileFile> = {}, name = 'homelab') => listNextSteps(profileWith(more), name);
const COPY = '  etcd-wizard snapshot save homelab --with-state  # save a recovery kit';

describe('the next steps after the first run', () => {
  it('are a shell and the two things that are worth doing', () => {
    expect(nextSteps({ consumers: ['etcdctl'] })).toEqual([
      '',
      '  etcd-wizard shell homelab  # shell with etcdctl',
      '  etcd-wizard snapshot list homelab  # list the backups',
      COPY,
    ]);
  });

  it.each<[string, ProfileFile['consumers'], string[]]>([
    ['kubeadm', ['etcdctl', 'kubeadm'], ['kubeadm']],
    ['K3s and Prometheus, one with hosts', ['etcdctl', { kind: 'k3s' }, 'prometheus'], ['k3s', 'prometheus']],
  ])('include a hand-off for each program that was named: %s', (_what, consumers, kinds) => {
    const handoffs = nextSteps({ consumers }).filter((line) => line.includes('handoff'));
    expect(handoffs).toHaveLength(kinds.length);
    for (const [index, kind] of kinds.entries())
      expect(handoffs[index]).toContain(`  etcd-wizard handoff ${kind} homelab `);
  });

  it('say nothing of backups that the user has turned off', () => {
    expect(nextSteps({ snapshots: false }).join('\n')).not.toMatch(/snapshot (?:list|schedule)/);
  });

  it('can be read by a shell as whole lines, also for a profile path with blanks', async () => {
    const steps = nextSteps({}, './my lab.yaml');
    const { code, stderr } = await run('sh', ['-n', '-c', steps.join('\n')]);
    expect({ code, stderr }).toEqual({ code: 0, stderr: '' });
    expect(steps.join('\n')).toContain("etcd-wizard shell './my lab.yaml' ");
  });

  it.each<[string, ProfileFile['ca']]>([
    ['a generated CA', { source: 'self-signed' }],
    [
      'an intermediate below an existing CA',
      { source: 'existing', existing: { certFile: '/ca.pem', keyFile: '/ca.key', intermediate: true } },
    ],
    ['an existing CA', { source: 'existing', dedicated: true, existing: { certFile: '/ca.pem', keyFile: '/ca.key' } }],
  ])('advise a recovery kit with %s', (_what, ca) => {
    expect(nextSteps({ ca }).at(-1)).toBe(COPY);
  });
});
