/** How the start check reads the answers of a real etcd, through that release's etcdctl. */
import { mkdir, mkdtemp, rm, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createServer } from 'node:tls';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { LEFT_OUT, REVOKED } from '../../src/doctor/checks/start-refused.ts';
import { listMembers } from '../../src/etcd/members.ts';
import { inspectCertificate } from '../../src/pki/certificate.ts';
import { writeCrl } from '../../src/pki/crl-writer.ts';
import { getLayout } from '../../src/runtimes/index.ts';
import { LEFT_OUT_KEY, renderStartCheck } from '../../src/runtimes/start-check/index.ts';
import START_CHECK from '../../src/runtimes/start-check/start-check.sh';
import type { MemberConfiguration, RuntimeHost } from '../../src/runtimes/types.ts';
import { type OneMember, startMember } from '../doctor/gather/member.ts';
import { makeAuthority } from '../health/cluster.ts';
import { findEtcd } from '../setup/etcd.ts';
import { must, run } from '../setup/process.ts';
import { profileOf } from './fixtures.ts';

/** The server's alert races with the client's first write, so one start shows little. */
const STARTS = 6;

const profile = profileOf();
const [member = expect.fail()] = listMembers(profile);
const authority = await makeAuthority();
const server = await authority.issue({ role: 'peer', commonName: 'member', dnsNames: [], ipAddresses: ['127.0.0.1'] });
const clients = {
  valid: await authority.issue({ role: 'client', commonName: 'valid' }),
  revoked: await authority.issue({ role: 'client', commonName: 'revoked' }),
  expired: await authority.issue({ role: 'client', commonName: 'expired', validityDays: 5 }, 100),
  foreign: await (await makeAuthority('other-ca')).issue({ role: 'client', commonName: 'foreign' }),
};

describe.each(['3.4', '3.5', '3.6'] as const)('the start check with etcd %s', async (version) => {
  const binaries = await findEtcd(version);
  const folder = await mkdtemp(join(tmpdir(), 'start-check-'));
  const ca = join(folder, 'ca.pem');
  const getPair = (name: string) => ({ cert: join(folder, `${name}.pem`), key: join(folder, `${name}-key.pem`) });
  let etcd: OneMember;

  beforeAll(async () => {
    if (binaries === undefined) return;
    await writeFile(ca, authority.caPem);
    for (const [name, { certificatePem, keyPem }] of Object.entries(clients)) {
      await writeFile(getPair(name).cert, certificatePem);
      await writeFile(getPair(name).key, keyPem);
    }
    const { serial } = inspectCertificate(clients.revoked.certificatePem);
    await writeFile(join(folder, 'revoked.crl'), writeCrl('test', [{ serial, at: Date.now() }]));
    const flags = {
      'cert-file': server.certificatePem,
      'key-file': server.keyPem,
      'client-cert-auth': 'true',
      'trusted-ca-file': ca,
      'client-crl-file': join(folder, 'revoked.crl'),
    };
    etcd = await startMember(binaries.etcd, flags, { peer: 'http' });
  });
  afterAll(async () => {
    await etcd?.stop();
    await rm(folder, { recursive: true });
  });

  /** @returns the different verdicts of several hosts that start at once */
  async function check(client: keyof typeof clients, clientUrl = etcd.clientUrl, path = process.env.PATH) {
    const checkOnce = async () => {
      const dataDir = await mkdtemp(join(folder, 'data-'));
      await mkdir(join(dataDir, 'member/wal'), { recursive: true });
      await writeFile(join(dataDir, 'member/wal/0.wal'), '');
      const usual = getLayout(profile, member);
      const layout = { ...usual, dataDir, trust: { client: ca }, certificates: { client: getPair(client) } };
      const configuration = { cluster: profile.name, member, otherMembers: [{ ...member, clientUrl }] };
      const { text } = renderStartCheck(
        configuration as Partial<MemberConfiguration> as MemberConfiguration,
        { layout, binary: binaries?.etcd } as RuntimeHost,
        START_CHECK,
      );
      const { code, stderr } = await run('env', [`PATH=${path}`, '/bin/sh', '-c', text]);
      if (code === 0) return 'starts';
      if (REVOKED.test(stderr)) return 'revoked';
      return LEFT_OUT.test(stderr) ? 'left out' : stderr;
    };
    return [...new Set(await Promise.all(Array.from({ length: STARTS }, checkOnce)))];
  }

  it.runIf(binaries)('refuses only a revoked certificate', async () => {
    const verdicts = await Promise.all([check('valid'), check('expired'), check('foreign'), check('revoked')]);
    expect(verdicts).toEqual([['starts'], ['starts'], ['starts'], ['revoked']]);
  });

  it.runIf(binaries && version === '3.6')(
    'tells a revoked certificate from an expired one without openssl',
    async () => {
      const path = await mkdtemp(join(folder, 'bin-'));
      for (const name of ['env', 'ls', 'grep', 'cat', 'rm', 'rmdir', 'find', 'sync'])
        await symlink((await must('sh', ['-c', `command -v ${name}`])).trim(), join(path, name));
      const [expired, revoked] = await Promise.all([
        check('expired', etcd.clientUrl, path),
        check('revoked', etcd.clientUrl, path),
      ]);
      // A reset may hide every close.
      expect([expired, revoked.includes('revoked')]).toEqual([['starts'], true]);
    },
  );

  it.runIf(binaries)('starts if a server resets the connection after the handshake', async () => {
    const options = { cert: server.certificatePem, key: server.keyPem, ALPNProtocols: ['h2'] };
    const resetting = createServer(options);
    const sockets = new Map<number | undefined, { resetAndDestroy(): unknown }>();
    resetting.on('connection', (socket) => sockets.set(socket.remotePort, socket));
    resetting.on('secureConnection', (socket) =>
      sockets.get(socket.on('error', () => undefined).remotePort)?.resetAndDestroy(),
    );
    await new Promise<void>((resolve) => resetting.listen(0, '127.0.0.1', resolve));
    const { port } = resetting.address() as { port: number };
    try {
      expect(await check('valid', `https://127.0.0.1:${port}`)).toEqual(['starts']);
    } finally {
      resetting.close();
    }
  });

  it.runIf(binaries)(
    'refuses a valid certificate once the cluster has recorded that its member was left out',
    async () => {
      const { cert, key } = getPair('valid');
      const access = ['--endpoints', etcd.clientUrl, '--cacert', ca, '--cert', cert, '--key', key];
      await must(binaries?.etcdctl ?? '', [...access, 'put', LEFT_OUT_KEY, `${profile.name} ${member.name}`]);
      expect(await check('valid')).toEqual(['left out']);
    },
  );
});
