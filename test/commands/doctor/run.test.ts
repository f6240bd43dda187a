/** `doctor` for a saved cluster and for its endpoints, on hosts in memory. */
import { readFile, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { describe, expect, it } from 'vitest';
import type { Finding } from '../../../src/doctor/types.ts';
import { text } from '../../hosts/discovery/report.ts';
import { FakeCluster } from '../../support/fake-cluster.ts';
import type { CommandOptions } from '../../support/home.ts';
import { variant } from '../../support/variants.ts';

const cluster = new FakeCluster('built');
const { state } = cluster;
const run = (line: string, options: CommandOptions = {}) => cluster.run(line.split(' '), options);
const forgetHealthy = () => rm(join(state.folder, 'last-healthy.json'), { force: true });
const stop = async () => {
  await cluster.etcd.halt('pi2');
  cluster.refresh();
};

describe('for a profile', () => {
  it('remembers a cluster without findings, and no other', async () => {
    await forgetHealthy();
    expect(await state.lastHealthy.read()).toBeUndefined();
    const { code, stdout } = await run('doctor lab');
    expect([code, stdout]).toEqual([0, expect.stringContaining('No problems found: the cluster responds')]);
    expect((await run('doctor lab --verbose')).stdout).toContain('18 connections succeeded');
    expect(Object.keys((await state.lastHealthy.read())?.members ?? {})).toEqual(['pi1', 'pi2', 'pi3']);
    await forgetHealthy();
    await stop();
    expect([(await run('doctor lab')).code, await state.lastHealthy.read()]).toEqual([5, undefined]);
  });

  it('names the profile in commands, and puts it into the bundle', async () => {
    await stop();
    const { stdout } = await run('doctor lab --json --bundle lab.tgz');
    const { findings, next, matrices } = JSON.parse(stdout) as { findings: Finding[]; next: []; matrices: [] };
    expect([findings.map(({ id, hosts }) => `${id} ${hosts}`), next, matrices.length]).toEqual([
      ['member-down pi2'],
      [],
      2,
    ]);
    expect(findings[0]?.fix.commands).toContain('etcd-wizard member replace lab pi2');
    const bundle = gunzipSync(await readFile(join(cluster.path, 'lab.tgz'))).toString();
    expect(bundle).toMatch(/schemaVersion"?: 1/);
    expect(bundle).toContain('handshakes on the peer port');
  });

  it('says that it has no client certificate, and in a terminal which logins worked, within its width', async () => {
    cluster.clear('.local/state/etcd-wizard/lab/clients');
    cluster.hosts.pi3.refusesLogins = true;
    const { stdout, stderr } = await run('doctor lab --plain --verbose', { isTyped: true });
    const logins = cluster.nameWords(stderr).match(/^. pi\d {2}SSH.*/gm);
    expect(logins?.sort()).toEqual(['✓ pi1  SSH', '✓ pi2  SSH', expect.stringMatching(/^✗ pi3 {2}SSH: \S/)]);
    expect(stdout.replaceAll(/\s+/g, ' ')).toContain(
      'health and client access (no client certificate for lab on this computer)',
    );
    expect(stdout.split('\n').filter((line) => line.length > 79 && !/^ {14}/.test(line))).toEqual([]);
  });

  variant('starts a member with --fix, and compares', async () => {
    await stop();
    expect((await run('doctor lab')).stdout).toContain('let the wizard fix it: etcd-wizard doctor lab --fix\n');
    const { code, stdout } = await run('doctor lab --fix --yes');
    expect([code, cluster.etcd.isRunning('pi2')]).toEqual([0, true]);
    expect(stdout).toContain(
      '\n\nBefore and after:\n  ✓ fixed      pi2: A member is not running, so nothing is listening on its port\n\n✓ No problems',
    );
  });
});

describe('for endpoints', () => {
  const { ca, cert, key } = state.clients.paths('root');
  const getUrl = (index = 0) => cluster.etcd.members[index]?.clientUrl ?? '';
  const getLogin = (index = 0) => `root@${new URL(getUrl(index)).hostname}:${cluster.hosts.pi1.port}`;
  const VARIABLES = { ETCDCTL_CACERT: ca, ETCDCTL_CERT: cert, ETCDCTL_KEY: key };

  it.each<[string, () => [string, Record<string, string>]]>([
    ['flags', () => [`--endpoints ${getUrl()} --cacert ${ca} --cert ${cert} --key ${key} --ssh ${getLogin()}`, {}]],
    [
      'the variables of etcdctl, which imply TLS',
      () => [`--ssh ${getLogin()}`, { ...VARIABLES, ETCDCTL_ENDPOINTS: new URL(getUrl()).host }],
    ],
  ])('takes them and the client’s files from %s', async (_, give) => {
    const [options, env] = give();
    const { code, stdout } = await run(`doctor --json ${options}`, { env });
    const { findings, next, matrices } = JSON.parse(stdout);
    expect([code, findings, next]).toEqual([0, [], []]);
    expect(JSON.stringify(matrices)).toContain('this computer');
  });

  it('proposes to adopt a cluster with a finding, and no command that needs a profile', async () => {
    await stop();
    cluster.hosts.pi1.records.push(text('/etc/systemd/system/etcd.service', '[Service]\nExecStart=/usr/bin/etcd\n'));
    const line = `doctor --json --endpoints ${getUrl()},${getUrl(1)} --ssh ${getLogin()} --ssh ${getLogin(1)} --bundle found.tgz`;
    const { code, stdout, stderr } = await run(line, { env: VARIABLES });
    const { findings, next } = JSON.parse(stdout) as { findings: Finding[]; next: string[] };
    expect([code, findings[0]?.id, next]).toEqual([5, 'member-down', [`etcd-wizard adopt ${getLogin()}`]]);
    expect(findings.flatMap(({ fix }) => fix.commands).join()).not.toContain('PROFILE');
    expect(stderr).toContain('Saved to found.tgz');
  });
});

it.each([
  'doctor --fix',
  'doctor homelab --ca-key ca.key',
  'doctor --script fix.sh',
  'doctor --ssh pi@127.0.0.1:1 --script fix.sh --fix',
  'doctor --ssh pi@127.0.0.1:1 --new-ca ca',
])('refuses a repair that lacks hosts or mixes its options: %s', async (line) => {
  expect(JSON.parse((await run(`${line} --json`)).stdout).error).toMatchObject({ code: 'usage' });
});

it.each([
  ['--script fix.sh', ['--client', '--script']],
  ['--script fix.sh --fix', ['--client', '--script']],
  ['--ca-key ca.key', ['--client', '--ca-key', '--fix']],
])('names the options that conflict in --client with %s', async (flags, named) => {
  const { error } = JSON.parse((await run(`doctor --client app.yml --ssh pi@127.0.0.1:1 ${flags} --json`)).stdout);
  expect(error.code).toBe('usage');
  expect(error.what.match(/--[a-z-]+/g)).toEqual(named);
});
