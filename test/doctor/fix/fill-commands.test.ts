/** Commands of a finding, for what a pasted text or a few members show. */
import { describe, expect, it } from 'vitest';
import { EMPTY_EVIDENCE } from '../../../src/doctor/diagnose-symptom.ts';
import type { Evidence, MemberEvidence } from '../../../src/doctor/evidence.ts';
import { fillCommands } from '../../../src/doctor/fix/commands.ts';
import { parsePaste } from '../../../src/doctor/log/lines.ts';
import type { Finding } from '../../../src/doctor/types.ts';

function fill(command: string, evidence: Partial<Evidence>, more: Partial<Finding> = {}): string | undefined {
  const finding: Finding = {
    ...{ id: 'a', title: '', certainty: 'proved', hosts: [], evidence: [], explanation: '' },
    fix: { words: [], commands: [command] },
    ...more,
  };
  const filled = fillCommands({ findings: [finding], harmless: [] }, { ...EMPTY_EVIDENCE, door: 'lines', ...evidence });
  return filled.findings[0]?.fix.commands[0];
}

describe('a command for a pasted text', () => {
  it.each([
    ['crictl ps', 'docker ps', 'docker ps'],
    ['crictl ps', 'docker ps\n\nkubeadm v1.23.0', 'docker ps'],
    ['crictl ps', 'docker ps\n\nkubeadm v1.24.0', 'crictl ps'],
    ['crictl ps', 'Why?', 'crictl ps'],
    ['docker ps', 'podman ps', 'podman ps'],
    ['ls /var/lib/etcd', 'data dir = /srv/a\n\n/srv/a/member/wal', 'ls /srv/a'],
    ['ls /var/lib/etcd', '{"data-dir":"/srv/a"}\n\nWhy?', 'ls /srv/a'],
    ['ls /var/lib/etcd', 'data dir = /srv/a\n\n/srv/b/member/wal', 'ls /var/lib/etcd'],
  ])('"%s" beside %j is %j', (command, text, expected) => {
    expect(fill(command, { lines: parsePaste(text), manager: { kind: 'systemd' } })).toBe(expected);
  });

  it.each([
    ['etcdctl version', 'Why?', 'sudo docker exec kv etcdctl version'],
    ['etcdctl version', '$ etcdctl get a', 'etcdctl version'],
    ['etcdctl snapshot save a.db', 'Why?', 'etcdctl snapshot save a.db'],
    ['date', 'Why?', 'date'],
    ['etcd --version', 'Why?', undefined],
  ])('"%s" for a container, beside %j, is %j', (command, text, expected) => {
    expect(fill(command, { lines: parsePaste(text), manager: { kind: 'container', name: 'kv' } })).toBe(expected);
  });

  it('reads the version of a static pod from its manifest, and runs no other etcd', () => {
    const commands = ['etcd --version', 'etcd --help'].map((each) => fill(each, { manager: { kind: 'static-pod' } }));
    expect(commands).toEqual(['sudo grep image: /etc/kubernetes/manifests/etcd.yaml', undefined]);
  });

  it('keeps a path that the error names only where no other manager is known', () => {
    const said = { evidence: ['open /etc/etcd/a.pem'] };
    const managers = [{}, { manager: { kind: 'rke' as const } }];
    expect(managers.map((each) => fill('ls /etc/etcd/a.pem', each, said))).toEqual(['ls /etc/etcd/a.pem', undefined]);
  });
});

describe('a command for a member', () => {
  const file = (path: string) => ({ path, exists: true, certificates: [] });
  const members = ['a', 'b'].map(
    (name): MemberEvidence => ({
      ...{ name, host: `pi@${name}`, settings: [], addresses: [] },
      ...{ clientUrl: `https://${name}:1`, peerUrl: `https://${name}:2` },
      unknownSettings: [{ from: `/${name}.yaml:3` }] as MemberEvidence['unknownSettings'],
      files: { 'server-cert': file(`/${name}.pem`), 'peer-cert': file(`/${name}-peer.pem`) },
    }),
  );

  it.each<[string, Partial<Finding>, string | undefined]>([
    ['nc TARGET', { evidence: ['https://b:1 is silent'] }, 'nc b:1'],
    ['nc TARGET', { evidence: ['https://b:2 is silent'] }, 'nc b:1'],
    ['cat FILE', { evidence: ['/b-peer.pem differs from /a.pem'] }, 'cat /b-peer.pem'],
    ['etcd --config-file FILE', { hosts: ['b'] }, 'etcd --config-file /b.yaml'],
    ['sudo mv a b', { hosts: ['b'] }, "ssh -t pi@b 'sudo mv a b'"],
    ['sudo mv a b', { hosts: ['b'], certainty: 'likely' }, undefined],
    ['sudo mv a b', { hosts: ['a', 'b'] }, undefined],
  ])('"%s" of %j is %j', (command, finding, expected) => {
    expect(fill(command, { door: 'endpoints', members }, finding)).toBe(expected);
  });
});
