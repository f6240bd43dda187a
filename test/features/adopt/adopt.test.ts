/** Finding and reading all members of a cluster without TLS, from those that the user names. */
import { describe, expect, it } from 'vitest';
import { WizardError } from '../../../src/base/errors.ts';
import { COPIES, NOTIFY, SNAPSHOTS } from '../../../src/etcd/host-timers.ts';
import { renderHeader } from '../../../src/etcd/render.ts';
import { readCluster } from '../../../src/features/adopt/adopt.ts';
import { AdoptionError } from '../../../src/features/adopt/error.ts';
import { hostOf, listedOf, startCluster } from './fake-hosts.ts';

const ONE = { '10.0.0.1': hostOf(1) };
const TWO = { ...ONE, '10.0.0.2': hostOf(2) };
const LIST = [listedOf(1), listedOf(2)];
const ssh = { user: 'pi' };

async function adopt(...cluster: Parameters<typeof startCluster>) {
  const { options, seen } = await startCluster(...cluster);
  const found = await readCluster(options).finally(async () => {
    expect([...seen.open]).toEqual([]);
    await expect
      .poll(() => seen.sockets.every(({ destroyed }) => destroyed), { interval: 1, timeout: 5000 })
      .toBe(true);
  });
  return { ...found, ...seen };
}

describe('a cluster without TLS', () => {
  it('is read from one member: the others are logged in to in the same way, and sorted by name', async () => {
    const first = hostOf(10, { 'initial-cluster': 'pi10=http://10.0.0.10:2380', 'initial-cluster-token': 'abc' });
    const hosts = { 'pi10.lan': first, '10.0.0.2': hostOf(2, { 'initial-cluster-token': 'abc' }) };
    const found = await adopt({ hosts, list: [listedOf(10), listedOf(2)] }, 'pi10.lan');
    expect(found.file).toStrictEqual({
      schemaVersion: 1,
      name: 'etcd',
      addressing: 'ip',
      hosts: [
        { name: 'pi2', address: '10.0.0.2', ssh },
        { name: 'pi10', address: '10.0.0.10', ssh: { ...ssh, host: 'pi10.lan' } },
      ],
      etcd: { install: 'present', program: '/usr/bin/etcd', dataDir: '/data', token: 'abc', plainHttp: true },
    });
    expect(found.members.map(({ listed }) => listed.name)).toEqual(['pi2', 'pi10']);
    expect(found.adopted).toStrictEqual({
      pi2: { service: 'etcd', settings: hostOf(2).flags },
      pi10: { service: 'etcd', settings: hostOf(10).flags },
    });
    expect(found).toMatchObject({ failed: [], isRecovered: false, copySecrets: undefined, dropped: [] });
    expect([found.ca, found.client]).toEqual([undefined, undefined]);
    expect(found.logins).toEqual(['pi@pi10.lan', 'pi@10.0.0.2']);
  });

  it('logs in once to members that the user names', async () => {
    const { logins, dials } = await adopt({ hosts: TWO, list: LIST }, '10.0.0.2', '10.0.0.1');
    expect(logins).toEqual(['pi@10.0.0.2', 'pi@10.0.0.1']);
    expect(dials).toEqual(['10.0.0.2 → 10.0.0.2:2379']);
  });

  it.each([
    ['0.0.0.0', '127.0.0.1'],
    ['[::]', '::1'],
  ])('asks a member that listens on %s at %s if its advertised address does not answer', async (all, own) => {
    const hosts = { '10.0.0.1': hostOf(1, { 'listen-client-urls': `http://${all}:2379` }) };
    const { dials } = await adopt({ hosts, list: [listedOf(1)], serving: [`${own}:2379`] }, '10.0.0.1');
    expect(dials).toEqual(['10.0.0.1 → 10.0.0.1:2379', `10.0.0.1 → ${own}:2379`]);
  });

  it('knows a member by its name if its flags have a former peer URL, and keeps the listed one', async () => {
    const hosts = { '10.0.0.1': hostOf(1, { 'initial-advertise-peer-urls': 'http://10.0.0.99:2380' }) };
    const { adopted, logins } = await adopt({ hosts, list: [listedOf(1)] }, '10.0.0.1');
    expect(adopted.pi1?.settings).toEqual(hostOf(1).flags);
    expect(logins).toHaveLength(1);
  });

  it('knows a member by its peer URL before its name', async () => {
    const hosts = { '10.0.0.1': hostOf(1, { name: 'pi2' }), '10.0.0.2': hostOf(2, { name: 'pi1' }) };
    const { members } = await adopt({ hosts, list: LIST }, '10.0.0.1', '10.0.0.2');
    expect(members.map(({ running, address }) => `${running.name} ${address}`)).toEqual([
      'pi2 10.0.0.1',
      'pi1 10.0.0.2',
    ]);
  });

  it.each([
    ['its name resolves to', { 'pi1.home': ['10.9.9.9', '10.0.0.1'] }, {}],
    [
      'it listens on, if its name is unknown here',
      {},
      { 'listen-peer-urls': 'http://10.0.0.1:2380,http://[::1]:2380' },
    ],
  ])('gives a member the address of its host that %s', async (_, names, flags) => {
    const list = [listedOf(1, { peerUrl: 'http://pi1.home:2380' })];
    const { file } = await adopt({ hosts: { '10.0.0.1': hostOf(1, flags) }, list, names }, '10.0.0.1');
    expect(file.hosts).toEqual([{ name: 'pi1', address: '10.0.0.1', dnsNames: ['pi1.home'], ssh }]);
  });

  it('gets back its name, its timers and the password of its copies if etcd-wizard built it', async () => {
    const files = {
      '/etc/etcd/etcd.conf': '# by hand\n',
      '/etc/etcd/conf.yml': `${renderHeader('homelab')}\nname: pi1\n`,
    };
    const timers = {
      [SNAPSHOTS.settings]: 'every=3600\nkeep=3\nfolder=/var/backups/etcd/homelab\n',
      [NOTIFY.settings]: 'service=webhook\n',
      [`${COPIES.folder}/password`]: 'password-of-the-copies',
    };
    const hosts = { '10.0.0.1': { ...hostOf(1), files }, '10.0.0.2': { ...hostOf(2), files: timers } };
    const { file, isRecovered, copySecrets } = await adopt({ hosts, list: LIST }, '10.0.0.1');
    expect(file).toMatchObject({
      name: 'homelab',
      snapshots: { every: '1h', keep: 3, directory: '/var/backups/etcd' },
      notify: { to: 'webhook' },
    });
    expect([isRecovered, copySecrets]).toEqual([true, { password: 'password-of-the-copies' }]);
  });
});

describe('a member that cannot be read', () => {
  it.each([
    ['refuses the login', ONE],
    ['runs no etcd', { ...ONE, '10.0.0.2': { address: '10.0.0.2' } }],
  ])('is adopted as failed if it does not serve and its host %s', async (_, hosts) => {
    const found = await adopt({ hosts, list: LIST, serving: ['10.0.0.1:2379'] }, '10.0.0.1');
    expect(found.failed).toMatchObject([{ listed: { name: 'pi2' }, address: '10.0.0.2' }]);
    expect(found.members.map(({ listed }) => listed.name)).toEqual(['pi1']);
    expect(found.file.hosts[1]).toStrictEqual({ name: 'pi2', address: '10.0.0.2', ssh });
    expect(found.adopted.pi2).toEqual({ settings: { 'initial-advertise-peer-urls': 'http://10.0.0.2:2380' } });
    expect(found.dials.at(-1)).toBe('10.0.0.1 → 10.0.0.2:2379');
  });

  const named = [1, 2].map((number) => listedOf(number, { peerUrl: `http://pi${number}.home:2380` }));
  const names = { 'pi1.home': ['10.0.0.1'] };

  it('gets the first address of its name, and its place among the hosts', async () => {
    const cluster = { hosts: { '10.0.0.2': hostOf(2) }, list: named };
    const { file } = await adopt({ ...cluster, names: { ...names, 'pi2.home': ['10.0.0.2'] } }, '10.0.0.2');
    expect(file.hosts.map(({ name, address }) => `${name} ${address}`)).toEqual(['pi1 10.0.0.1', 'pi2 10.0.0.2']);
  });

  const twice = listedOf(2, { clientUrls: ['http://10.0.0.2:4001', 'http://10.0.0.2:2379'] });
  it.each([
    ['serves', '10.0.0.2', { list: [listedOf(1), twice], serving: ['10.0.0.1:2379', '10.0.0.2:2379'] }],
    ['was never started', '10.0.0.2', { list: [listedOf(1), listedOf(2, { name: '' })] }],
    ['has a name without an address', 'pi2.home', { list: named, names }],
  ])('stops the adoption with the error of its login if it %s', async (_, host, cluster) => {
    await expect(adopt({ hosts: ONE, ...cluster }, '10.0.0.1')).rejects.toMatchObject({
      code: 'connect',
      message: `${host} refuses the login.`,
      host,
      why: 'No key fits.',
      next: [
        'ssh-copy-id',
        'If the login differs between the members, name each of them:',
        'etcd-wizard adopt USER@HOST USER@HOST …',
      ],
    });
  });

  it('is not taken for failed if the user interrupts its login', async () => {
    const { options } = await startCluster({ hosts: ONE, list: LIST }, '10.0.0.1');
    const interrupted = new WizardError('interrupted', 'Interrupted.');
    const connect: typeof options.connect = (hosts) =>
      hosts[0]?.name === '10.0.0.1' ? options.connect(hosts) : Promise.reject(interrupted);
    await expect(readCluster({ ...options, connect })).rejects.toBe(interrupted);
  });
});

describe('a cluster is not adopted', () => {
  it.each<[string, Parameters<typeof startCluster>, string]>([
    [
      'with a host of another cluster',
      [{ hosts: TWO, list: [listedOf(1)] }, '10.0.0.1', '10.0.0.2'],
      'The etcd on 10.0.0.2 belongs to another cluster than the one on 10.0.0.1.',
    ],
    [
      'if another etcd runs at the address of a member',
      [{ hosts: { ...ONE, '10.0.0.2': hostOf(3) }, list: LIST }, '10.0.0.1'],
      'The cluster lists pi2 at http://10.0.0.2:2380, but it does not run there.',
    ],
    [
      'with a member that has not joined yet',
      [{ hosts: TWO, list: [listedOf(1), listedOf(2, { name: '' })] }, '10.0.0.1'],
      'The cluster lists a member without a name at http://10.0.0.2:2380, but it does not run there.',
    ],
    [
      'if a member serves where no etcd is found',
      [{ hosts: { ...ONE, '10.0.0.2': { address: '10.0.0.2' } }, list: LIST }, '10.0.0.1'],
      'No etcd runs on 10.0.0.2. Start it first, as it was.',
    ],
    [
      'behind a translation of addresses',
      [{ hosts: ONE, list: [listedOf(1, { peerUrl: 'http://10.9.9.9:2380' })] }, '10.0.0.1'],
      'The others reach pi1 at 10.9.9.9, which is no address of its host: there is a translation of addresses in between. A profile cannot have that.',
    ],
  ])('%s', async (_, cluster, problem) => {
    await expect(adopt(...cluster)).rejects.toStrictEqual(new AdoptionError([problem]));
  });

  it('if a named host refuses the login; the others are closed', async () => {
    const adopting = adopt({ hosts: ONE, list: LIST }, '10.0.0.1', '10.0.0.2');
    await expect(adopting).rejects.toMatchObject({ message: '10.0.0.2 refuses the login.', next: ['ssh-copy-id'] });
  });

  it('if no member answers', async () => {
    await expect(adopt({ hosts: TWO, list: LIST, serving: [] }, '10.0.0.1', '10.0.0.2')).rejects.toMatchObject({
      code: 'quorum',
      message: 'No member tells who belongs to the cluster.',
      why: 'connection refused: 127.0.0.1 answers, but nothing listens on port 2379.',
      next: ['Bring the cluster up as it was, then run the same command again.'],
    });
  });
});
