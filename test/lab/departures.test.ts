/** Whatever leaves the profile is refused, and everything that stays still connects. etcdctl is the judge. */
import { randomUUID } from 'node:crypto';
import { cp, mkdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { parse, stringify } from 'yaml';
import { etcdBinaries } from '../setup/etcd.ts';
import { start } from '../setup/process.ts';
import { OwnersCa } from './choices/owners-ca.ts';
import type { Host } from './host.ts';
import { Lab } from './lab.ts';
import { switchOff } from './neglect.ts';
import { findRelease, VERSION_1_7 } from './releases.ts';

const timeout = 600_000;
const STATE = '.local/state/etcd-wizard/homelab';
const ROOT = [`${STATE}/clients/root.pem`, `${STATE}/clients/root.pem`];
const K3S = '/etc/rancher/k3s/etcd';
const released = await findRelease(VERSION_1_7);

let lab: Lab;
let ca: OwnersCa | undefined;
let copyCount = 0;
const home = (path: string) => join(lab.controller.home, path);

/** Runs a command, and again whenever the offline CA has had to sign. */
async function run(line: string, code = 0, cli?: string): Promise<string> {
  const start = () => lab.run([...line.split(' '), '--yes'], { env: ca?.variables ?? {}, timeoutMs: timeout, cli });
  let result = await start();
  if (ca?.choice === 'offline' && result.code !== code) {
    await ca.signRequests(lab.controller);
    result = await start();
  }
  expect(result.code, `${line}\n${result.stdout}${result.stderr}`).toBe(code);
  return result.stdout;
}

/** @returns the paths of copies of a certificate and its key on a host */
async function copyPair(host: Host, stem: string): Promise<string[]> {
  const folder = `copy-${++copyCount}`;
  await mkdir(home(folder));
  const copy = async (suffix: string) => {
    await writeFile(home(`${folder}/${suffix}`), await host.read(stem + suffix));
    return `${folder}/${suffix}`;
  };
  return Promise.all(['.pem', '-key.pem'].map(copy));
}

const copyMemberPairs = (host: Host) =>
  Promise.all(['client', 'server'].map((role) => copyPair(host, `/etc/etcd/ssl/${role}`)));

async function etcdctl(host: Host, [cert, key]: string[], ...args: string[]): Promise<[string, string[]]> {
  const tls = [`--cacert=${STATE}/ca.pem`, `--cert=${cert}`, `--key=${key}`];
  return [(await etcdBinaries('3.5')).etcdctl, [`--endpoints=https://${host.address}:2379`, ...tls, ...args]];
}

/** Watches from the first revision until the test ends. @returns a reader of what has arrived */
async function startWatch(host: Host, pair: string[]): Promise<() => string> {
  const command = await etcdctl(host, pair, 'watch', '--rev=1', '/app/watched');
  const { child } = start(...lab.controller.command(...command), { cwd: lab.controller.home, timeoutMs: timeout });
  onTestFinished(() => void child.kill());
  let output = '';
  child.stdout?.on('data', (chunk) => {
    output += chunk;
  });
  return () => output;
}

/** etcd answers this for any certificate that it accepts, also for one without a user. */
async function expectAccess(hosts: readonly Host[], pairs: readonly string[][], isAccepted: boolean): Promise<void> {
  const ask = async (host: Host, pair: string[]) => {
    const { code, stderr } = await lab.controller.exec(...(await etcdctl(host, pair, 'get', '/app/x')));
    return code === 0 || stderr.includes('etcdserver:');
  };
  const answers = await Promise.all(hosts.flatMap((host) => pairs.map((pair) => ask(host, pair))));
  expect(answers).toEqual(answers.map(() => isAccepted));
}

/** Opens a watch with these files and one with root's. @returns asserts that only root's still gets writes */
async function watchWith(pair: string[]): Promise<() => Promise<void>> {
  const readWatches = await Promise.all([pair, ROOT].map((each) => startWatch(lab.host(0), each)));
  const writeAndAwait = async (watches: typeof readWatches) => {
    const value = randomUUID();
    await lab.controller.exec(...(await etcdctl(lab.host(0), ROOT, 'put', '/app/watched', value)));
    for (const read of watches) await expect.poll(read, { timeout: 120_000 }).toContain(value);
    return value;
  };
  await writeAndAwait(readWatches);
  return async () => {
    const value = await writeAndAwait(readWatches.slice(1));
    expect(readWatches[0]?.()).not.toContain(value);
  };
}

async function removeClient(name: string): Promise<string[]> {
  await cp(home(`${STATE}/clients/${name}.pem`), home(`${name}.pem`));
  const path = home('.config/etcd-wizard/profiles/homelab.yaml');
  const file = parse(await readFile(path, 'utf8'));
  file.certificates.clients = file.certificates.clients.filter(
    ({ commonName }: { commonName: string }) => commonName !== name,
  );
  await writeFile(path, stringify(file));
  return [`${name}.pem`, `${name}.pem`];
}

describe.each([
  ['self-signed', 'with', '3.6'],
  ['offline', 'without', 'present'],
  ['vault', 'with', 'present'],
] as const)('under the %s CA, %s limits', { timeout }, (choice, limits, etcd) => {
  let members: readonly Host[];

  beforeAll(async () => {
    lab = await Lab.start({ hosts: 4, etcd });
    ca = await OwnersCa.start(lab, choice);
    members = lab.hosts.slice(0, 3);
    const hosts = members.map(({ name, address }) => ({ name, address, ssh: { user: 'pi' } }));
    const app = { commonName: 'app', ...(limits === 'with' && { access: [{ prefix: '/app/', may: 'write' }] }) };
    const certificates = { clients: [{ commonName: 'root' }, { commonName: 'laptop' }, { commonName: 'k3s' }, app] };
    await run(`profile import ${await lab.controller.profile({ hosts, certificates, ca: ca.describe() })}`);
    if (choice === 'vault') await run('vault prepare homelab');
    await run('replay homelab');
  }, timeout);
  afterAll(async () => {
    await ca?.stop();
    await lab?.stop();
    ca = undefined;
  });

  it('a removed client is refused, and its open watch gets no later write', async () => {
    const laptop = await removeClient('laptop');
    await expectAccess(members, [laptop], true);
    const expectWatchClosed = await watchWith(laptop);
    await run('replay homelab');
    await expectAccess(members, [laptop], false);
    await expectWatchClosed();
  });

  it('a disconnected program is refused, and still connects from its other host', async () => {
    await run('handoff k3s homelab --hosts pi1,pi2 --no-check');
    const dropped = await copyPair(lab.host(1), `${K3S}/client`);
    const expectWatchClosed = await watchWith(dropped);
    if (choice === 'offline') {
      await lab.run('handoff k3s homelab --disconnect pi2 --yes'.split(' '));
      await expectAccess(members, [await copyPair(lab.host(0), `${K3S}/client`)], true);
      await run('replay homelab');
    } else await run('handoff k3s homelab --disconnect pi2');
    await expectAccess(members, [dropped], false);
    await expectAccess(members, [await copyPair(lab.host(0), `${K3S}/client`), ROOT], true);
    await expectWatchClosed();
  });

  it('a replaced member is refused, also with the certificates that it had before a renewal', async () => {
    const [old, successor] = [lab.host(2), lab.host(3)];
    const earlier = await copyMemberPairs(old);
    await run('certs renew homelab --all');
    const latest = await copyMemberPairs(old);
    const expectWatchClosed = await watchWith(latest[0] ?? []);
    await run(`member replace homelab pi3 --address ${successor.address}`);
    members = [lab.host(0), lab.host(1), successor];
    await expectAccess(members, [...earlier, ...latest], false);
    await expectAccess(members, await copyMemberPairs(successor), true);
    await expectWatchClosed();
  });

  it('the last limited client is refused, and does not gain all keys', async () => {
    const app = await removeClient('app');
    await run('replay homelab');
    await expectAccess(members, [app], false);
  });

  it('a member that is dead when it is removed is refused', async () => {
    const pairs = await copyMemberPairs(lab.host(3));
    await switchOff(lab.host(3));
    members = members.slice(0, 2);
    const expectWatchClosed = await watchWith(pairs[0] ?? []);
    // Two members cannot restart without an outage.
    await run('member remove homelab pi3', 4);
    await expectAccess(members, pairs, false);
    await expectAccess(members, [ROOT, await copyPair(lab.host(0), `${K3S}/client`)], true);
    await run('replay homelab');
    await expectWatchClosed();
    await run('plan homelab');
  });
});

describe.runIf(released).each(['serves', 'is dead'])(
  'in a cluster of 1.7.0, a member that %s',
  { timeout },
  (state) => {
    afterAll(() => lab?.stop());

    it('is revoked without an outage, or else by the next replay', async () => {
      lab = await Lab.start({ etcd: '3.6' });
      await run(`profile import ${await lab.controller.profile({ snapshots: undefined })}`, 0, released);
      await run('replay homelab', 0, released);
      const members = lab.hosts.slice(0, 2);
      const pairs = await copyMemberPairs(lab.host(2));
      const expectWatchClosed = await watchWith(pairs[0] ?? []);
      if (state === 'is dead') await switchOff(lab.host(2));
      const output = await run('member remove homelab pi3 --json', state === 'is dead' ? 4 : 0);
      expect(output).not.toContain('"restart-outage"');
      if (state === 'is dead') {
        expect(output).toContain('"revocation-unfinished"');
        expect((await lab.run(['health', 'homelab', '--once'])).stdout).toContain('etcd-wizard replay homelab');
        await run('replay homelab');
      }
      await expectAccess(members, pairs, false);
      await expectAccess(members, [ROOT], true);
      await expectWatchClosed();
      expect((await lab.run(['health', 'homelab', '--once'])).stdout).not.toContain('has not finished');
    });
  },
);
