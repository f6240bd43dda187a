/**
 * A host with several addresses dials from another one than the profile has: etcd looks its names up, and refuses it where
 * they do not lead there. The plan says so beforehand, by the same rule.
 */
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { must, type Running, start, waitFor } from '../setup/process.ts';
import { findServer } from '../setup/servers.ts';
import { Lab } from './lab.ts';

const nft = await findServer('nft');

describe('member that connects from an address outside its certificate', () => {
  let lab: Lab;
  let profile: string;
  const pi1 = () => lab.host(0);
  const pi2 = () => lab.host(1);
  const pi3 = () => lab.host(2);
  /** Not in the certificate of pi1. */
  const unlistedAddress = '10.77.0.200';
  /** What pi3 asks: it knows the reverse of that address, and of no name that leads to it. */
  let resolver: Running | undefined;

  beforeAll(async () => {
    lab = await Lab.start({ init: ['systemd', 'systemd', 'openrc'] });
    profile = await lab.controller.profile({ addressing: 'dns' }, { dns: true });
    const route = ['addr add 10.77.0.200/24 dev eth0', 'route replace 10.77.0.0/24 dev eth0 src 10.77.0.200'];
    await must('ip', ['-n', pi1().ns, '-batch', '-'], { input: `${route.join('\n')}\n` });
  });
  afterAll(async () => {
    resolver?.child.kill('SIGKILL');
    await resolver?.done;
    await lab?.stop();
  });

  it('is reported before any change, with the DNS record to add', async () => {
    const before = await Promise.all(lab.hosts.map((host) => host.tree()));
    const result = await lab.run(['replay', profile, '--yes']);
    expect(result.code).toBe(1);
    expect(result.stderr).toContain(`pi1 would connect to pi2 and pi3 from ${unlistedAddress}`);
    expect(result.stderr).toContain('200.0.77.10.in-addr.arpa. IN PTR');
    expect(await Promise.all(lab.hosts.map((host) => host.tree()))).toEqual(before);
  });

  it('joins the cluster once /etc/hosts or a PTR record maps the address to its name', async () => {
    await pi2().sh(`cat >>/etc/hosts`, {
      input: `${pi1().address} ${pi1().dnsName}\n${unlistedAddress} ${pi1().dnsName}\n`,
    });
    const stillRefused = await lab.run(['replay', profile, '--yes']);
    expect(stillRefused.stderr).toContain(`pi1 would connect to pi3 from ${unlistedAddress}`);

    const record = `--ptr-record=200.0.77.10.in-addr.arpa,${pi1().dnsName}`;
    const dnsmasq = ['--keep-in-foreground', '--conf-file=/dev/null', '--no-resolv', '--no-hosts', '--pid-file='];
    const listenArgs = ['--listen-address=127.0.0.1', '--bind-interfaces', '--user=root', `--server=${lab.address}`];
    const inside = ['netns', 'exec', pi3().ns, 'dnsmasq'];
    resolver = start('ip', [...inside, ...dnsmasq, ...listenArgs, record], { timeoutMs: 0 });
    await pi3().sh('echo nameserver 127.0.0.1 >/etc/resolv.conf');
    const forward = `getent ahosts ${pi1().dnsName} | cut -d' ' -f1 | sort -u`;
    await waitFor('the resolver', async () => (await pi3().sh(forward)) === `${pi1().address}\n`);

    const replay = await lab.run(['replay', profile, '--yes']);
    expect(replay, replay.stderr).toMatchObject({ code: 0 });
    for (const host of [pi2(), pi3()])
      expect(await host.sh(`ss -tnH state established 'sport = :2380' || netstat -tn`)).toContain(unlistedAddress);
  });

  it('is refused by etcd without that name, as the plan predicts', async () => {
    await pi2().sh(`sed '/ ${pi1().dnsName}$/d' /etc/hosts >/tmp/hosts && cat /tmp/hosts >/etc/hosts`);
    await pi1().sh('systemctl restart etcd');
    await waitFor('pi2 refuses pi1', async () =>
      (await pi2().journal('etcd')).includes(`tls: \\"${unlistedAddress}\\" does not match any of DNSNames`),
    );
    const plan = await lab.run(['replay', profile, '--dry-run']);
    expect(plan.stderr + plan.stdout).toContain(`pi1 would connect to pi2 from ${unlistedAddress}`);
  });
});

describe.skipIf(nft === undefined)('member behind address translation', () => {
  let lab: Lab;
  beforeAll(async () => {
    lab = await Lab.start({ hosts: 2 });
  });
  afterAll(async () => await lab?.stop());

  it('is diagnosed from the other member’s log after the start', async () => {
    const profile = await lab.controller.profile();
    const { program, env } = nft ?? expect.fail();
    const { ns } = lab.host(0);
    await must('ip', ['-n', ns, 'addr', 'add', '10.77.0.200/32', 'dev', 'eth0']);
    const rule = 'type nat hook postrouting priority 100; oifname "eth0" tcp dport 2380 snat to 10.77.0.200;';
    const input = `table ip lab { chain way {\n${rule}\n}\n}\n`;
    await must('ip', ['netns', 'exec', ns, program('usr/sbin/nft'), '-f', '-'], { input, env });
    const replay = await lab.run(['replay', profile, '--yes']);
    expect(replay.code).toBe(4);
    expect(replay.stderr).toMatch(
      /does not cover its source address.*pi2: .*valid for 10\.77\.0\.11, not 10\.77\.0\.200/,
    );
    expect(replay.stderr).toContain('remove any NAT between members');
  });
});
