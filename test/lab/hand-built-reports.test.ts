/** Faults from public reports: the doctor names each first, and its printed steps repair it in one round. */
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { Diagnosis } from '../../src/doctor/types.ts';
import { LAYOUTS, type LayoutName } from './hand-built/layouts.ts';
import { buildBroken, type Case, repair, runDoctor, startLab } from './hand-built/repair.ts';
import { hasKubelet } from './kubelet.ts';
import type { Lab } from './lab.ts';

const REPORTS: Record<LayoutName, [cause: string, Case][]> = {
  flags: [
    ['tls-off-despite-files', { faults: [['peers still on http', 'peer']] }],
    ['intermediate-missing', { faults: [['no intermediate', 'server']], isShared: true }],
    ['ca-same-name-other-key', { faults: [['new CA of the same name', 'peer', 0]] }],
    ['peer-source-not-in-san', { faults: [['wildcard', 'peer']], caKey: 'hidden' }],
  ],
  yaml: [
    ['wrong-ca', { faults: [['no peer CA', 'peer']] }],
    ['file-unreadable', { faults: [['closed folder', 'peer']] }],
    ['file-unreadable', { faults: [['key in a home folder', 'server', 1]] }],
  ],
  variables: [
    ['peer-http-https-mix', { faults: [['https without member update', 'peer']], hasNoClient: true }],
    ['peer-san-missing', { faults: [['wrong address', 'peer', 2]], isShared: true, caKey: 'client' }],
    ['ca-expired', { faults: [['expired CA', 'peer']], hasNoClient: true }],
  ],
  kubeadm: [
    [
      'certificate-expired',
      {
        faults: [
          ['expired', 'peer'],
          ['expired', 'server'],
        ],
        caKey: 'hosts',
      },
    ],
    ['wrong-ca', { faults: [['other CA file', 'server']] }],
  ],
};

for (const [name, layout] of Object.entries(LAYOUTS)) {
  describe.skipIf(name === 'kubeadm' && !hasKubelet)(name, () => {
    let lab: Lab;
    beforeAll(async () => {
      lab = await startLab(layout);
    });
    afterAll(async () => await lab?.stop());

    it.each(REPORTS[name as LayoutName])('%s', { timeout: 400_000 }, async (id, given) => {
      const cluster = await buildBroken(lab, layout, given);
      const { findings }: Diagnosis = JSON.parse((await runDoctor(lab, given, '--json')).stdout);
      const unexplained = findings.filter(({ under, fix }) => under === undefined && fix.partOf === undefined);
      const ids = unexplained.map((each) => each.id);
      expect.soft(ids, JSON.stringify(unexplained, null, 1)).toEqual([id]);
      expect(await repair(cluster, given)).toBe(1);
    });
  });
}
