import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { z } from 'zod';
import { usesKubeadmLayout } from '../../src/profile/kubeadm.ts';
import { checkProfile, formatProblem } from '../../src/profile/read.ts';
import { profileSchema } from '../../src/profile/schema.ts';

const folder = join(import.meta.dirname, '../../profiles');
const examples = readdirSync(folder).filter((file) => file.endsWith('.yaml'));
const load = (file: string) => {
  const checked = checkProfile(readFileSync(join(folder, file), 'utf8'), file);
  if (!checked.ok) throw new Error(checked.problems.map(formatProblem).join('\n'));
  return checked.read.profile;
};

describe('example profiles', () => {
  it('cover every guide and a minimal cluster', () => {
    expect(examples.map((file) => file.replace(/\.yaml$/, '')).sort()).toEqual([
      'guide-000-vault-dns',
      'guide-001-existing-ca',
      'guide-001-static-pods',
      'guide-002-archive',
      'guide-003-external',
      'guide-003-stacked',
      'guide-004-k3s-alpine',
      'three-pis',
    ]);
  });

  it.each(examples)('include a valid %s', (file) => {
    expect(load(file).hosts).toHaveLength(3);
  });

  it('use the defaults for a new user in three-pis.yaml', () => {
    expect(load('three-pis.yaml')).toMatchObject({
      topology: 'external',
      runtime: 'auto',
      addressing: 'ip',
      etcd: { install: 'package', dataDir: '/var/lib/etcd/three-pis', clientPort: 2379, peerPort: 2380 },
      ca: { source: 'self-signed', peers: 'separate' },
      certificates: {
        keyAlgorithm: 'ecdsa-p256',
        validityDays: 7300,
        directory: '/etc/etcd/ssl',
        clients: [{ commonName: 'root' }],
      },
      consumers: ['etcdctl'],
    });
  });

  it.each([
    ['guide-001-existing-ca.yaml', true],
    ['guide-001-static-pods.yaml', true],
    ['guide-003-stacked.yaml', true],
    ['guide-003-external.yaml', false],
    ['guide-004-k3s-alpine.yaml', false],
  ])('%s uses kubeadm’s layout: %s', (file, kubeadm) => {
    expect(usesKubeadmLayout(load(file))).toBe(kubeadm);
    // One CA for both in kubeadm's layout, and where a CA signs that is not ours.
    expect(load(file).ca.peers).toBe(kubeadm || load(file).ca.source === 'existing' ? 'same' : 'separate');
  });
});

describe('profile.schema.json', () => {
  // After a change of the schema: npx vitest run test/profile/examples.test.ts -u
  it('matches the schema in the code', async () => {
    const schema = {
      title: 'A profile of etcd-wizard',
      ...z.toJSONSchema(profileSchema, { io: 'input', unrepresentable: 'any' }),
    };
    await expect(`${JSON.stringify(schema, null, 2)}\n`).toMatchFileSnapshot('../../profiles/profile.schema.json');
  });
});
