/** The advice for an inspected K3s or RKE2. */

import { expect, it } from 'vitest';
import { NoStepsError } from '../../../src/doctor/repair/plan/change.ts';
import type { Rancher } from '../../../src/etcd/rancher.ts';
import { put } from '../clusters/break.ts';
import { assign, has } from '../clusters/changes.ts';
import { CERTIFICATE, planProgramRepair } from '../repair/failing-program.ts';
import { expires, hasCaKey, inspect } from '../repair/plans.ts';

it.each<[string, Rancher, string[]]>([
  [
    'k3s',
    { program: 'k3s', dataDir: '/var/lib/rancher/k3s', usesOpenrc: true },
    ['sudo rc-service k3s stop', 'sudo k3s certificate rotate', 'sudo rc-service k3s start'],
  ],
  [
    'rke2-server',
    { program: 'rke2', path: '/opt/rke2/bin/rke2', dataDir: '/srv/my data', usesOpenrc: false },
    [
      'sudo systemctl stop rke2-server',
      "sudo /opt/rke2/bin/rke2 certificate rotate --data-dir '/srv/my data'",
      'sudo systemctl start rke2-server',
    ],
  ],
])('leaves an expired certificate to the commands of %s', async (name, rancher, commands) => {
  const { diagnosis } = await inspect(expires, hasCaKey, has({ manager: { kind: 'k3s', name, rancher } }));
  expect(diagnosis.findings[0]).toMatchObject({ id: 'certificate-expired', fix: { commands } });
  expect(diagnosis.findings.filter(({ fix }) => fix.steps)).toEqual([]);
});

it('renews a client’s certificate only if it is not K3s’s own', async () => {
  const plan = (path: string) =>
    planProgramRepair(({ pi1, test, writers }) => {
      pi1.manager = { kind: 'k3s', rancher: { program: 'k3s', dataDir: '/srv/k3s', usesOpenrc: false } };
      assign(test.files.certificate, { path });
      writers.set(path, 'root');
    });
  expect(await plan(CERTIFICATE)).toMatchObject({ written: [CERTIFICATE] });
  await expect(plan('/srv/k3s/server/tls/etcd/client.crt')).rejects.toThrow(NoStepsError);
});

it.each([
  ['peer-key', true],
  ['peer-ca', false],
] as const)('advises a rotation for a damaged %s: %s', async (role, isAdvised) => {
  const rancher: Rancher = { program: 'k3s', dataDir: '/var/lib/rancher/k3s', usesOpenrc: false };
  const { diagnosis } = await inspect(({ pi2 }) => put(pi2, role, 'text'), has({ manager: { kind: 'k3s', rancher } }));
  expect(diagnosis.findings[0]?.fix.commands.includes('sudo k3s certificate rotate')).toBe(isAdvised);
});

it.each([true, false])('advises a rotation for a member without a login only beside K3s: %s', async (isK3s) => {
  const { diagnosis } = await inspect(({ evidence, pi1 }) => {
    evidence.otherMembers = [{ name: 'pi4', state: 'expired', isListening: true, said: 'Expired.' }];
    if (isK3s)
      pi1.manager = { kind: 'k3s', rancher: { program: 'k3s', dataDir: '/var/lib/rancher/k3s', usesOpenrc: false } };
  });
  expect(diagnosis.findings[0]?.fix.commands.includes('sudo k3s certificate rotate')).toBe(isK3s);
});
