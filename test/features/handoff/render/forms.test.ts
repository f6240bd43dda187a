/** Each form of each hand-off, for clusters of several kinds. After a change: npx vitest run test/features/handoff/render/forms.test.ts -u */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { renderDns } from '../../../../src/features/handoff/render/dns.ts';
import { renderEtcdctl } from '../../../../src/features/handoff/render/etcdctl.ts';
import { renderK3s } from '../../../../src/features/handoff/render/k3s.ts';
import { renderKubeadm } from '../../../../src/features/handoff/render/kubeadm.ts';
import { renderPatroni } from '../../../../src/features/handoff/render/patroni.ts';
import { renderPrometheus } from '../../../../src/features/handoff/render/prometheus.ts';
import { FORMATS, type HandoffInput, type HandoffKind, type Rendered } from '../../../../src/profile/handoffs.ts';
import { readProfile } from '../../../../src/profile/read.ts';
import type { Profile } from '../../../../src/profile/schema.ts';
import { inputWith, profileWith } from './profile.ts';

const RENDER = {
  etcdctl: renderEtcdctl,
  kubeadm: renderKubeadm,
  k3s: renderK3s,
  patroni: renderPatroni,
  prometheus: renderPrometheus,
  dns: renderDns,
} as Record<HandoffKind, (input: HandoffInput) => Rendered>;

const readExample = (name: string): Profile => {
  const path = join(import.meta.dirname, '../../../../profiles', name);
  return readProfile(readFileSync(path, 'utf8'), path).profile;
};
const at = (address: string, ssh = {}) => ({ address, ssh });
const CLUSTERS: Readonly<Record<string, Partial<HandoffInput>>> = {
  'three members': {},
  'hosts of its programs, and clients of their own': {
    profile: profileWith({
      etcd: { dataDir: '/var/lib/etcd/homelab', metricsUrl: 'http://0.0.0.0:2381' },
      consumers: (['kubeadm', 'k3s', 'patroni', 'prometheus'] as const).map((kind) => ({
        kind,
        hosts: [
          at('10.0.40.1'),
          at('10.0.40.1'),
          at('10.0.40.2', { user: 'pi', port: 2222, jump: 'gate', host: 'db' }),
        ],
      })),
    }),
    client: 'kube-apiserver-etcd-client',
    version: '3.5.21',
    password: { text: 'p4ss', path: '/home/pi/password' },
    ptr: true,
  },
  'installed files, and an old etcd': { isInstalled: true, version: '3.3.25' },
  'no DNS names': { profile: profileWith({ hosts: [{ name: 'pi1', address: '10.0.11.1' }] }), version: '3.6.1' },
  'some DNS names': {
    profile: profileWith({
      hosts: [
        { name: 'pi1', address: '10.0.11.1' },
        { name: 'pi2', address: '10.0.21.1', dnsNames: ['b.home'] },
      ],
    }),
  },
  'control planes': { profile: readExample('guide-003-stacked.yaml'), version: '3.5.24' },
  'static pods': { profile: readExample('guide-001-static-pods.yaml') },
};

it('is as in the file, which has each line of a program once, and counts them', async () => {
  const texts = Object.entries(FORMATS).flatMap(([kind, formats]) => {
    const known = new Set<string>();
    return formats.map((format) => {
      const parts = Object.entries(CLUSTERS).map(([title, more]) => {
        const { content, notes, file } = RENDER[kind as HandoffKind]({ ...inputWith(), ...more, format });
        const lines = [
          ...content.split('\n'),
          ...notes.map((note) => `· ${note}`),
          ...(file ? [`file ${file.path}${file.isSecret ? ', secret' : ''}`, ...file.content.split('\n')] : []),
        ];
        const added = lines.filter((line) => !known.has(line));
        for (const line of lines) known.add(line);
        return [`--- ${title}: ${lines.length} lines`, ...added].join('\n');
      });
      return [`=== ${kind} ${format}`, ...parts, ''].join('\n');
    });
  });
  await expect(texts.join('\n')).toMatchFileSnapshot('forms.txt');
});
