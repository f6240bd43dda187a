/** Runs the steps that change peer URLs from http to https on a real cluster. */
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { Evidence, MemberEvidence } from '../../../src/doctor/evidence.ts';
import {
  addPeerTlsCommands,
  buildPeerTlsSteps,
  formatPeerTlsCommands,
  planPeerTls,
} from '../../../src/doctor/fix/peer-tls.ts';
import { findFreePorts } from '../../../src/sandbox/ports.ts';
import { type Authority, makeAuthority } from '../../health/cluster.ts';
import { findEtcd } from '../../setup/etcd.ts';
import { must, run, waitFor } from '../../setup/process.ts';

const etcd = (await findEtcd('3.5')) ?? (await findEtcd('3.4'));

describe.skipIf(etcd === undefined)('buildPeerTlsSteps', () => {
  const NAMES = ['m1', 'm2', 'm3'];
  let folder: string;
  let authority: Authority;
  let flags: Map<string, Map<string, string>>;
  const running = new Map<string, ChildProcess>();
  const endpoint = (name: string): string => flags.get(name)?.get('listen-client-urls') ?? '';
  const endpoints = () => NAMES.map(endpoint).join(',');
  const etcdctl = (...args: string[]) =>
    must(etcd?.etcdctl ?? '', args, { env: { ...process.env, ETCDCTL_API: '3' } as Record<string, string> });

  function launch(name: string): void {
    const args = [...(flags.get(name) ?? [])].map(([flag, value]) => `--${flag}=${value}`);
    running.set(name, spawn(etcd?.etcd ?? '', args, { cwd: folder, stdio: 'ignore' }));
  }
  async function restart(name: string): Promise<void> {
    const child = running.get(name);
    child?.kill('SIGTERM');
    if (child && child.exitCode === null) await once(child, 'exit');
    launch(name);
    await waitFor(name, async () => (await health(endpoint(name))).code === 0, 20_000, 100);
  }
  const health = (at: string) =>
    run(etcd?.etcdctl ?? '', [`--endpoints=${at}`, 'endpoint', 'health'], {
      env: { ...process.env, ETCDCTL_API: '3' } as Record<string, string>,
    });

  beforeAll(async () => {
    folder = await mkdtemp(join(tmpdir(), 'etcd-wizard-peer-tls-'));
    authority = await makeAuthority();
    const ports = await findFreePorts(6);
    const peer = (at: number) => `http://127.0.0.1:${ports[at * 2 + 1]}`;
    flags = new Map(
      NAMES.map((name, at) => [
        name,
        new Map([
          ['name', name],
          ['data-dir', `${name}.etcd`],
          ['listen-client-urls', `http://127.0.0.1:${ports[at * 2]}`],
          ['advertise-client-urls', `http://127.0.0.1:${ports[at * 2]}`],
          ['listen-peer-urls', peer(at)],
          ['initial-advertise-peer-urls', peer(at)],
          ['initial-cluster', NAMES.map((each, index) => `${each}=${peer(index)}`).join(',')],
          ['logger', 'zap'],
        ]),
      ]),
    );
    for (const name of NAMES) launch(name);
    await waitFor('the cluster', async () => (await health(endpoints())).code === 0, 20_000, 100);
  });
  afterAll(async () => {
    for (const child of running.values()) child.kill('SIGKILL');
    await rm(folder, { recursive: true, force: true });
  });

  it('moves a running cluster to https without losing keys, members or availability', async () => {
    type List = { header: { cluster_id: number }; members: { ID: number; name: string; peerURLs: string[] }[] };
    const list = async () =>
      JSON.parse(await etcdctl(`--endpoints=${endpoints()}`, 'member', 'list', '-w', 'json', '--hex')) as List;
    const plain = await etcdctl(`--endpoints=${endpoints()}`, 'member', 'list');
    const ids = new Map(
      plain
        .trim()
        .split('\n')
        .map((line) => [line.split(', ')[2] ?? '', line.split(', ')[0] ?? '']),
    );
    const before = await list();
    await etcdctl(`--endpoints=${endpoints()}`, 'put', 'kept', 'from before');
    const files = async (name: string) => {
      const leaf = await authority.issue({ role: 'peer', commonName: name, ipAddresses: ['127.0.0.1'] });
      const at = (end: string) => join(folder, `${name}-${end}.pem`);
      await writeFile(at('cert'), leaf.certificatePem);
      await writeFile(at('key'), leaf.keyPem, { mode: 0o600 });
      await writeFile(at('ca'), authority.caPem);
      return { cert: at('cert'), key: at('key'), ca: at('ca') };
    };
    const members = await Promise.all(
      NAMES.map(async (name) => ({
        name,
        id: ids.get(name) ?? '',
        peerUrls: [flags.get(name)?.get('listen-peer-urls') ?? ''],
        listenPeerUrls: [flags.get(name)?.get('listen-peer-urls') ?? ''],
        files: await files(name),
        restart: ['RESTART'],
      })),
    );
    const steps = buildPeerTlsSteps(members, `${etcd?.etcdctl} --endpoints=${endpoints()}`);
    expect(steps.map(({ member = '' }) => member)).toEqual(['', ...NAMES, ...NAMES]);
    let written = 0;
    for (const step of steps) {
      for (const [flag, value] of step.settings) flags.get(step.member ?? '')?.set(flag, value);
      for (const command of step.commands) {
        if (command === 'RESTART') await restart(step.member ?? '');
        else
          await must('sh', ['-c', command], {
            cwd: folder,
            env: { ...process.env, ETCDCTL_API: '3' } as Record<string, string>,
          });
      }
      await etcdctl(`--endpoints=${endpoints()}`, 'put', `step-${written}`, 'written on the way');
      written += 1;
    }
    const after = await list();
    expect(after.header.cluster_id).toBe(before.header.cluster_id);
    expect(after.members.map(({ ID }) => ID).sort()).toEqual(before.members.map(({ ID }) => ID).sort());
    expect(after.members.every(({ peerURLs }) => peerURLs.every((url) => url.startsWith('https://')))).toBe(true);
    for (const name of NAMES) {
      const keys = await etcdctl(`--endpoints=${endpoint(name)}`, 'get', '', '--from-key', '--keys-only');
      expect(keys.match(/^(?:kept|step-\d+)$/gm), name).toHaveLength(1 + written);
      const url = flags.get(name)?.get('listen-peer-urls') ?? '';
      expect(url).toMatch(/^https:/);
      // Nobody without a certificate of this CA gets in any more, and nobody without TLS.
      expect((await run('curl', ['-sk', '-m', '3', `${url}/version`])).code).not.toBe(0);
    }
    expect((await readFile(join(folder, 'before-peer-tls.db'))).length).toBeGreaterThan(1000);
    // A restart of all at once finds the same cluster again: its data says https.
    for (const name of NAMES) running.get(name)?.kill('SIGTERM');
    await Promise.all([...running.values()].map((child) => child.exitCode ?? once(child, 'exit')));
    for (const name of NAMES) launch(name);
    await waitFor('all of it again', async () => (await health(endpoints())).code === 0, 20_000, 100);
    expect(await etcdctl(`--endpoints=${endpoints()}`, 'get', 'kept', '--print-value-only')).toBe('from before\n');
  }, 60_000);
});

describe('the peer TLS steps of an inspected cluster', () => {
  const list = ['a', 'b', 'c'].map((name, at) => ({
    // Decimal, as the gateway has it; etcdctl takes hexadecimal digits.
    id: `${at + 26}`,
    name,
    peerUrls: [`http://10.0.0.${at + 1}:2380`],
    clientUrls: [`https://10.0.0.${at + 1}:2379`],
    isLearner: false,
  }));
  const evidence: Evidence = {
    source: 'endpoints',
    at: 0,
    dials: [],
    lookups: [],
    lines: [],
    gaps: [],
    members: list.map(
      ({ name, peerUrls, clientUrls }, at) =>
        ({
          name,
          unknownSettings: [],
          files: {},
          addresses: [],
          clientUrl: clientUrls[0] ?? '',
          peerUrl: peerUrls[0] ?? '',
          memberList: list,
          manager: at === 2 ? { kind: 'openrc', name: 'etcd' } : { kind: 'systemd', name: 'etcd@main' },
          settings: [
            { flag: 'name', value: name, kind: at === 1 ? 'config-file' : 'environment', from: '/etc/default/etcd:3' },
            { flag: 'cert-file', value: '/srv/pki/my server.pem', kind: 'environment', from: '/etc/default/etcd:9' },
            {
              flag: 'listen-peer-urls',
              value: 'http://0.0.0.0:2380',
              kind: at === 1 ? 'config-file' : 'environment',
              from: '/etc/default/etcd:4',
            },
          ],
        }) satisfies MemberEvidence,
    ),
  };

  it('name units, files and addresses of each member in its own configuration format', () => {
    const commands = formatPeerTlsCommands(planPeerTls(evidence), evidence);
    expect(commands).toContain('#   ETCD_PEER_CERT_FILE=/srv/pki/peer.pem');
    expect(commands).toContain('#   peer-transport-security → cert-file: /srv/pki/peer.pem');
    expect(commands).toContain('#   listen-peer-urls: https://0.0.0.0:2380');
    expect(commands).toContain('sudo systemctl restart etcd@main');
    expect(commands).toContain('sudo rc-service etcd restart');
    expect(commands.filter((each) => each.includes('member update'))).toEqual(
      list.map(({ id, peerUrls }) =>
        expect.stringMatching(
          new RegExp(
            ` member update ${Number(id).toString(16)} --peer-urls=${peerUrls[0]?.replace('http:', 'https:')}$`,
          ),
        ),
      ),
    );
    expect(commands.join('\n')).not.toMatch(/\b(?:ADDRESS|ID|HOST)\b|rm -/);
  });

  it('are empty if all URLs are https, and otherwise replace the general commands of a finding', () => {
    const encrypted = list.map((each) => ({
      ...each,
      peerUrls: each.peerUrls.map((url) => url.replace('http:', 'https:')),
    }));
    const members = evidence.members.map((each) => ({ ...each, memberList: encrypted, settings: [] }));
    expect(planPeerTls({ ...evidence, members })).toEqual([]);
    const finding = {
      id: 'peer-http-https-mix',
      title: '',
      certainty: 'proved' as const,
      hosts: [],
      evidence: [],
      explanation: '',
    };
    const diagnosis = {
      findings: [{ ...finding, fix: { words: [], commands: ['etcdctl member list'], by: 'peer-tls' as const } }],
      harmless: [],
      unknown: { lines: [], gather: [] },
      gaps: [],
    };
    expect(addPeerTlsCommands(diagnosis, evidence).findings[0]?.fix.commands.length).toBeGreaterThan(10);
    expect(addPeerTlsCommands(diagnosis, { ...evidence, members })).toEqual(diagnosis);
    expect(addPeerTlsCommands(diagnosis, { ...evidence, source: 'profile' }).findings[0]?.fix.commands).toEqual([
      'etcd-wizard doctor PROFILE --fix',
    ]);
  });
});
