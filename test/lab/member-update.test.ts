/** Members that move: from addresses to names, and to another address. */
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { runUntil } from './interruption.ts';
import { Lab } from './lab.ts';
import { askEtcd, whileWriting } from './while-writing.ts';

describe('members with other addresses', () => {
  let lab: Lab;
  const run = async (...args: string[]) => {
    const result = await lab.run(args);
    expect(result, result.stdout + result.stderr).toMatchObject({ code: 0 });
    return result;
  };

  /** As a router does it: every host gets an address of that network, and keeps none of the old ones. @returns a profile */
  async function moveHosts(network: string): Promise<string> {
    const hosts = await Promise.all(
      lab.hosts.map(async (host, index) => {
        const address = `${network}.${index + 11}`;
        await host.sh(`ip address flush dev eth0 && ip address add ${address}/24 dev eth0`);
        return { name: host.name, address, ssh: { user: 'pi' } };
      }),
    );
    return lab.controller.profile({ hosts });
  }

  beforeAll(async () => {
    lab = await Lab.start({ hosts: 3, changesAddresses: true });
    await lab.controller.exec('ip', ['address', 'add', '10.79.0.1/24', 'dev', 'members']);
    await run('replay', await moveHosts('10.79.0'), '--yes', '--accept-new-host-keys');
    await run('certs', 'export', './homelab.yaml', '--client', 'root', '--out', 'root');
  });
  afterAll(async () => await lab?.stop());

  it('find each other again after a new router gave all hosts other addresses', async () => {
    await askEtcd(lab, '--endpoints=https://10.79.0.11:2379', 'put', 'before', 'the new router');
    const args = ['member', 'update', await moveHosts('10.77.0'), '--yes', '--json'];
    await lab.host(0).sh('systemctl restart --no-block etcd');
    // The second member is known at its new address, and does not listen there yet.
    expect(await runUntil(lab.controller, args, 22, 'SIGKILL')).toMatchObject({ sent: true });
    await run(...args);
    expect(await askEtcd(lab, 'get', 'before')).toContain('the new router');
    for (const host of lab.hosts)
      expect(await host.sh('ip -o address; ip route; ls /run')).not.toMatch(/10\.79|wizard/);
  }, 300_000);

  it('change to names, one after another, without a lost write', async () => {
    const profile = await lab.controller.profile({ addressing: 'dns' }, { dns: true });
    const plan = await lab.run(['plan', profile]);
    expect(plan.stderr).toContain(`etcd-wizard member update ${profile}`);
    const updated = await whileWriting(lab, () => lab.run(['member', 'update', profile, '--yes']));
    expect(updated, updated.stdout + updated.stderr).toMatchObject({ code: 0 });
    expect(await askEtcd(lab, 'member', 'list')).toMatch(
      /https:\/\/etcd\.az3\.home:2380, https:\/\/etcd\.az3\.home:2379/,
    );
    await run('plan', profile);
  }, 300_000);

  it('follow a host to another address, with its data', async () => {
    const old = lab.host(2).address;
    const found = await lab.host(2).sh(`ip -o -4 address show | awk '/${old}/ {print $2}'`);
    const device = found.trim().replace(/@.*/, '');
    await lab.host(2).sh(`ip address del ${old}/24 dev ${device}; ip address add 10.77.0.33/24 dev ${device}`);
    await lab.dns({ 'etcd.az3.home': '10.77.0.33' });
    const hosts = lab.hosts.map(({ name, address, dnsName }) => ({
      name,
      address: address === old ? '10.77.0.33' : address,
      dnsNames: [dnsName],
      ssh: { user: 'pi' },
    }));
    const profile = await lab.controller.profile({ hosts });
    const updated = await whileWriting(lab, () =>
      lab.run(['member', 'update', profile, '--yes', '--accept-new-host-keys']),
    );
    expect(updated, updated.stdout + updated.stderr).toMatchObject({ code: 0 });
    expect(await askEtcd(lab, 'member', 'list')).toContain('https://etcd.az3.home:2380');
    await run('plan', profile);
  }, 300_000);
});
