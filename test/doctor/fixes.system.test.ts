/** Creates a fault on a real etcd, checks the diagnosis, and carries out the printed fix. */
import { readFile, rm } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { afterEach, describe, expect, it } from 'vitest';
import { CATALOGUE } from '../../src/doctor/catalogue.ts';
import { diagnose } from '../../src/doctor/diagnose.ts';
import { explainText } from '../../src/doctor/explain-text.ts';
import { issueCa } from '../../src/sandbox/faults/certificates.ts';
import { findEtcd } from '../setup/etcd.ts';
import { must, waitFor } from '../setup/process.ts';
import { flagsOf, type HandCluster, type HandMember, type Issued, oneForAll, roomFor } from './by-hand.ts';

const STARTED = /serving peer traffic|listening for peers/;

const VERSIONS = process.env.ETCD_WIZARD_TEST_FAULTS === 'all' ? (['3.5', '3.4'] as const) : (['3.5'] as const);

describe.each(VERSIONS)('with etcd %s', async (version) => {
  const binaries = await findEtcd(version);
  let cluster: HandCluster;
  afterEach(() => cluster?.close());

  async function prepare(size: number) {
    if (binaries === undefined) throw new Error('No etcd');
    cluster = await roomFor(binaries, Array(size).fill('127.0.0.1'));
    return { ...(await oneForAll(cluster)), member: cluster.members[0] as HandMember };
  }

  /** Runs a printed command with the user's values in place of its placeholders. */
  function carryOut(command: string, values: Record<string, string>): Promise<string> {
    const { endpoints, cacert = '', cert = '', key = '' } = cluster.dialling;
    const filled = Object.entries(values).reduce((text, [name, value]) => text.replaceAll(name, value), command);
    return must('sh', ['-ec', filled], {
      cwd: cluster.folder,
      env: {
        PATH: `${dirname(cluster.binaries.etcdctl)}:${process.env.PATH}`,
        ETCDCTL_ENDPOINTS: endpoints.join(','),
        ETCDCTL_CACERT: cacert,
        ETCDCTL_CERT: cert,
        ETCDCTL_KEY: key,
      },
    });
  }

  /** The diagnosis from another computer, which sees only the ports. */
  async function diagnoseFromOutside() {
    const { evidence } = await cluster.look();
    const members = evidence.members.map(({ name, clientUrl, peerUrl, sample }) => ({
      name,
      clientUrl,
      peerUrl,
      sample,
      settings: [],
      unknownSettings: [],
      files: {},
      addresses: [],
    }));
    return diagnose({ ...evidence, members, lines: [] }, CATALOGUE).findings;
  }

  describe.runIf(binaries !== undefined)('the doctor', { timeout: 90_000 }, () => {
    it('gets a client with a Common Name through the JSON gateway', async () => {
      const { own, settings, member } = await prepare(1);
      await cluster.run(member.name, { args: flagsOf(await settings(member)) });
      await cluster.etcdctl('user', 'add', 'root:secret');
      await cluster.etcdctl('user', 'grant-role', 'root', 'root');
      await cluster.etcdctl('auth', 'enable');
      const named = await own.issue('pki/app', { commonName: 'app', usages: ['clientAuth'] });
      const post = ({ cert, key }: Issued, path: string, body: object, ...more: string[]) =>
        must('curl', [
          ...['-sS', '--noproxy', '*', '--cacert', own.path, '--cert', cert, '--key', key, ...more],
          ...['-d', JSON.stringify(body), `${member.clientUrl}/v3/${path}`],
        ]);
      const login = { name: 'app', password: 'typed' };

      const [finding] = explainText(await post(named, 'auth/authenticate', login)).diagnosis.findings;
      expect(finding?.fix.words[0]).toContain('without a Common Name');
      for (const command of finding?.fix.commands ?? [])
        await carryOut(command, {
          // Passwords that a user types at the prompts.
          '--user root': '--user root:secret',
          'user add NAME': 'user add NAME:typed',
          CAKEY: await cluster.put('pki/ca.key', own.ca.keyPem),
          'CA-FILE': own.path,
          NAME: 'app',
          PREFIX: '/app/',
        });

      const issued = { cert: join(cluster.folder, 'no-cn.pem'), key: join(cluster.folder, 'no-cn.key') };
      const { token } = JSON.parse(await post(issued, 'auth/authenticate', login));
      const answer = await post(issued, 'kv/put', { key: btoa('/app/a') }, '-H', `Authorization: ${token}`);
      expect(JSON.parse(answer)).toHaveProperty('header.revision');
    });

    it('moves members to https whose data still has http peer URLs', async () => {
      const { settings } = await prepare(3);
      const toHttp = (text = '') => text.replaceAll('https:', 'http:');
      const restart = async (member: HandMember, ...plainFlags: string[]) => {
        const all = await settings(member);
        for (const flag of plainFlags) all[flag] = toHttp(all[flag]);
        await cluster.stop(member.name);
        await cluster.run(member.name, { args: flagsOf(all) }, STARTED);
      };
      const restartAll = (...plainFlags: string[]) =>
        Promise.all(cluster.members.map((member) => restart(member, ...plainFlags)));
      const retry = async (run: () => Promise<string>) =>
        waitFor('the cluster answers', () => run().then(Boolean, () => false), 30_000);
      await restartAll('listen-peer-urls', 'initial-advertise-peer-urls', 'initial-cluster');
      await retry(() => cluster.etcdctl('put', 'kept', 'yes'));
      const log = join(cluster.folder, 'n1', 'etcd.log');
      const readLog = () => readFile(log, 'utf8');
      await Promise.all(cluster.members.map(({ name }) => cluster.stop(name)));
      await rm(log);
      await restartAll();
      await waitFor('a peer is rejected', async () => /prober detected unhealthy/.test(await readLog()), 30_000);

      const [finding] = explainText((await readLog()).match(/^.*(?:rejected|prober).*$/gm)?.join('\n') ?? '').diagnosis
        .findings;
      expect(finding?.id).toBe('peer-http-https-mix');
      expect(finding?.fix.words[0]).toMatch(/set --listen-peer-urls back .*http:\/\/.* Then move one member at a time/);
      const [list = '', update = ''] = finding?.fix.commands ?? [];
      await restartAll('listen-peer-urls');
      await retry(() => cluster.etcdctl('endpoint', 'health').then(() => 'healthy'));
      for (const member of cluster.members) {
        const [, id = ''] = new RegExp(`(\\w+), started, ${member.name},`).exec(await carryOut(list, {})) ?? [];
        await retry(() => carryOut(update, { ' ID ': ` ${id} `, 'ADDRESS:2380': new URL(member.peerUrl).host }));
        await restart(member);
        await retry(() => cluster.etcdctl('endpoint', 'health').then(() => 'healthy'));
      }

      expect(await carryOut(list, {})).not.toContain('http:');
      expect(await cluster.etcdctl('get', 'kept', '--print-value-only')).toContain('yes');
    });

    it('frees a full database with commands that also run where etcdctl is set up', async () => {
      const { settings, member } = await prepare(1);
      await cluster.run(member.name, {
        args: flagsOf({ ...(await settings(member)), 'quota-backend-bytes': '4000000' }),
      });
      await carryOut('while yes | head -c 1000000 | etcdctl put big; do :; done', {});
      const [{ Status }] = JSON.parse(await cluster.etcdctl('endpoint', 'status', '-w', 'json'));

      const [finding] = (await cluster.look()).diagnosis.findings;
      for (const command of finding?.fix.commands ?? [])
        await carryOut(command, { REVISION: String(Status.header.revision) });
      expect(await cluster.etcdctl('put', 'small', 'value')).toContain('OK');
    });

    it('tells a missing intermediate from a wrong CA without access to the host', async () => {
      const { own, settings, member } = await prepare(1);
      const issuer = await issueCa({ commonName: 'issuing CA', issuer: own.ca });
      const { cert, key } = await own.issue('pki/server', { issuer, ips: ['127.0.0.1'] });
      await cluster.run(member.name, {
        args: flagsOf({ ...(await settings(member)), 'cert-file': cert, 'key-file': key }),
      });
      expect((await diagnoseFromOutside())[0]?.id).toBe('intermediate-missing');
      cluster.dialling.cacert = await cluster.put('pki/other.crt', (await issueCa({ commonName: 'other' })).pem);
      expect((await diagnoseFromOutside())[0]?.id).toBe('wrong-ca');
    });

    it('finds a server certificate without clientAuth without access to the host', async () => {
      const { own, settings, member } = await prepare(1);
      const { cert, key } = await own.issue('pki/server', { ips: ['127.0.0.1'], usages: ['serverAuth'] });
      await cluster.run(member.name, {
        args: flagsOf({ ...(await settings(member)), 'cert-file': cert, 'key-file': key }),
      });
      expect(await diagnoseFromOutside()).toMatchObject([{ id: 'server-without-client-auth' }]);
    });
  });
});
