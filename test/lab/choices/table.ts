/** A cluster's whole life under one choice of CA. Each test goes on from the one before, and etcdctl is the judge. */
import { cp } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, beforeEach, describe, expect, it, vi } from 'vitest';
import { etcdBinaries } from '../../setup/etcd.ts';
import type { Host } from '../host.ts';
import type { Init } from '../image.ts';
import { Lab } from '../lab.ts';
import { Owner } from './owner.ts';
import { type CaChoice, OwnersCa } from './owners-ca.ts';

const STATE = '.local/state/etcd-wizard/homelab';
const ROOT = [`${STATE}/clients/root.pem`, `${STATE}/clients/root.pem`];
const PROGRAM = ['etcd-app/app.pem', 'etcd-app/app-key.pem'];

interface Options {
  init?: Init;
  /** The members are addressed by their DNS names. */
  dns?: boolean;
}

export function testWholeLife(choice: CaChoice, options: Options = {}): void {
  describe(`a cluster under the ${choice} CA`, () => testSteps(choice, options));
}

function testSteps(choice: CaChoice, { init = 'systemd', dns = false }: Options): void {
  let lab: Lab;
  let ca: OwnersCa;
  let owner: Owner;
  let members: readonly Host[];
  let hasFailed = false;
  const locate = (host: Host) => (dns ? host.dnsName : host.address);
  const home = (path: string) => join(owner.computer.home, path);
  vi.setConfig({ testTimeout: 600_000 });

  async function etcdctl(host: Host, args: string[], [cert, key] = ROOT): Promise<string> {
    const flags = [`--endpoints=https://${locate(host)}:2379`, `--cacert=${STATE}/ca.pem`];
    const { etcdctl: program } = await etcdBinaries('3.5');
    return (await owner.computer.exec(program, [...flags, `--cert=${cert}`, `--key=${key}`, ...args])).stdout.trim();
  }

  /** @param value '' if every member must refuse these files */
  async function expectRead(pair = ROOT, value = 'blue'): Promise<void> {
    const read = members.map((host) => etcdctl(host, ['get', 'color', '--print-value-only'], pair));
    expect(await Promise.all(read)).toEqual(members.map(() => value));
  }

  async function expectRenewal(): Promise<void> {
    const read = () => Promise.all(members.map((host) => host.read('/etc/etcd/ssl/server.pem')));
    const before = await read();
    await owner.run('certs renew homelab --all');
    expect((await read()).filter((pem) => before.includes(pem))).toEqual([]);
    await expectRead();
  }

  /** Each host can still log in to Vault with what it has stored. */
  async function expectHostLogins(): Promise<void> {
    if (choice !== 'vault') return;
    for (const host of members) await host.sh('/etc/etcd-wizard/renewal/renew.sh check');
  }

  /** The owner goes on with a new computer that has nothing but a kit. */
  async function moveTo(name: string): Promise<void> {
    await owner.run(`snapshot save homelab --to ~/${name} --with-state`);
    const kit = home(name);
    owner = new Owner(await lab.newController(name), ca);
    await cp(kit, home('kit'), { recursive: true });
    await owner.run('profile import ~/kit/*.age');
  }

  /** Saving a kit says to keep the key of a CA that signs directly. */
  async function bringKey(): Promise<void> {
    if (choice !== 'direct' && choice !== 'intermediate') return;
    await cp(join(lab.controller.home, 'ca/ca-key.pem'), home('ca/ca-key.pem'));
  }

  beforeAll(async () => {
    lab = await Lab.start({ init });
    ca = await OwnersCa.start(lab, choice);
    owner = new Owner(lab.controller, ca);
    members = [lab.host(0)];
  });
  beforeEach(({ skip, onTestFailed }) => {
    skip(hasFailed, 'an earlier step failed');
    onTestFailed(() => {
      hasFailed = true;
    });
  });
  afterAll(async () => {
    await ca?.stop();
    await lab?.stop();
  });

  it('sets up', async () => {
    const { name, address, dnsName } = lab.host(0);
    const hosts = [{ name, address, dnsNames: dns ? [dnsName] : [], ssh: { user: 'pi' } }];
    const profile = await lab.controller.profile({ hosts, ca: ca.describe(), ...(dns && { addressing: 'dns' }) });
    await owner.run(`profile import ${profile}`);
    if (choice === 'vault') for (const printed of await owner.run('vault prepare homelab')) await owner.run(printed);
    else await owner.run('replay homelab');
    await etcdctl(lab.host(0), ['put', 'color', 'blue']);
    await expectRead();
  });

  it('connects a program', async () => {
    await owner.run('handoff program homelab --client app');
    await expectRead(PROGRAM);
  });

  it('adds two members', async () => {
    await owner.run(`member add homelab pi2=pi@${locate(lab.host(1))} pi3=pi@${locate(lab.host(2))}`);
    members = lab.hosts;
    await expectRead();
    await expectHostLogins();
  });

  it('renews', expectRenewal);

  it('replays', async () => {
    await lab.host(1).sh('rm "$(readlink -f /etc/etcd/ssl/server.pem)"');
    await owner.run('replay homelab');
    await expectRead();
  });

  it('replaces a member', async () => {
    await lab.host(2).reflash();
    await owner.run('member replace homelab pi3');
    await expectRead();
    await expectHostLogins();
  });

  it('revokes a client', async () => {
    await owner.run('certs revoke homelab app');
    await expectRead(PROGRAM, '');
    await expectRead();
  });

  it('fixes a stopped member', async () => {
    await lab.host(1).sh(init === 'openrc' ? 'rc-service etcd stop' : 'systemctl stop etcd');
    await owner.run('doctor homelab --fix');
    await expectRead();
  });

  it('goes on from a second computer', async () => {
    await moveTo('second');
    await owner.run('replay homelab');
    await bringKey();
    await expectRenewal();
    await expectHostLogins();
  });

  it('rescues the last host, and adds a lost one as the result says', async () => {
    for (const host of members.slice(1)) await host.kill();
    members = [lab.host(0)];
    const printed = await owner.run('rescue homelab');
    await expectRead();
    await lab.host(1).reflash();
    await owner.run(printed.find((command) => command.startsWith('member add')) ?? expect.fail(`${printed}`));
    members = lab.hosts.slice(0, 2);
    await expectRead();
  });

  it('restores a kit on blank hosts', async () => {
    await moveTo('third');
    await bringKey();
    for (const host of members) await host.reflash();
    await cp(home(ROOT[0] ?? ''), home('old.pem'));
    await owner.run('snapshot restore homelab ~/kit/*.age');
    await expectRead(['old.pem', 'old.pem']);
    await expectHostLogins();
  });

  it('shuts out a thief', async () => {
    await owner.run('certs rotate-ca homelab --stolen');
    await expectRead(['old.pem', 'old.pem'], '');
    await expectRead();
  });
}
