/** Records read and answered by the servers they are for. RouterOS cannot be had: what is printed for it was never read by one. */
import { Resolver } from 'node:dns/promises';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { renderDns } from '../../../../src/features/handoff/render/dns.ts';
import type { HandoffInput } from '../../../../src/profile/handoffs.ts';
import { findFreePorts } from '../../../../src/sandbox/ports.ts';
import { createFolder } from '../../../create-folder.ts';
import { must, run, start, waitFor } from '../../../setup/process.ts';
import { findServer } from '../../../setup/servers.ts';
import { profileWith } from './profile.ts';

const records = (format: HandoffInput<'dns'>['format']) =>
  renderDns({ profile: profileWith(), profileArg: 'homelab', format, ptr: true }).content;
const [unbound, bind] = [await findServer('unbound'), await findServer('bind')];
const hasDnsmasq = (await run('dnsmasq', ['--version']).catch(() => ({ code: 1 }))).code === 0;

const folder = createFolder();
const write = async (name: string, ...lines: string[]): Promise<string> => {
  await writeFile(join(folder, name), `${lines.join('\n')}\n`);
  return join(folder, name);
};

/** Every name and every address of the profile, asked of a server that runs. */
async function answers(port: number, server: ReturnType<typeof start>): Promise<void> {
  server.done.catch(() => undefined);
  try {
    const resolver = new Resolver({ timeout: 1000, tries: 2 });
    resolver.setServers([`127.0.0.1:${port}`]);
    await waitFor('it answers', async () => {
      if (server.child.exitCode !== null) throw new Error(`it ended:\n${server.output()}`);
      return (await resolver.resolve4('etcd.az1.home').catch(() => [])).length > 0;
    });
    expect(await resolver.resolve4('etcd.az1.home')).toEqual(['10.0.11.1']);
    expect(await resolver.resolve4('etcd.az2.home')).toEqual(['10.0.21.1']);
    expect(await resolver.resolve4('b.home')).toEqual(['10.0.21.1']);
    expect(await resolver.resolve6('etcd.az3.home')).toEqual(['fd00::31']);
    expect(await resolver.reverse('10.0.11.1')).toEqual(['etcd.az1.home']);
    expect((await resolver.reverse('10.0.21.1'))[0]).toBe('etcd.az2.home');
    expect(await resolver.reverse('fd00::31')).toEqual(['etcd.az3.home']);
  } finally {
    server.child.kill('SIGKILL');
    await server.done;
  }
}

describe.skipIf(!hasDnsmasq)('dnsmasq', () => {
  it.each([
    ['dnsmasq', 'conf-file'],
    ['hosts', 'addn-hosts'],
  ] as const)('reads the records in the form %s and resolves names and addresses', async (format, option) => {
    const file = await write(`${format}.conf`, records(format));
    const conf = option === 'conf-file' ? [`--conf-file=${file}`] : ['--conf-file=/dev/null', `--addn-hosts=${file}`];
    expect(await run('dnsmasq', ['--test', ...conf])).toMatchObject({ code: 0 });
    const [port = 0] = await findFreePorts(1);
    const here = ['--no-daemon', '--no-resolv', '--no-hosts', '--bind-interfaces', '--listen-address=127.0.0.1'];
    await answers(port, start('dnsmasq', [...here, `--port=${port}`, ...conf, `--pid-file=${folder}/pid`]));
  });
});

describe.skipIf(unbound === undefined)('unbound', () => {
  it('reads the file and resolves names and addresses', async () => {
    const { program, env } = unbound ?? expect.fail();
    const [port = 0] = await findFreePorts(1);
    const file = await write('etcd.conf', records('unbound'));
    const conf = await write(
      'unbound.conf',
      'server:',
      '  interface: 127.0.0.1',
      `  port: ${port}`,
      '  chroot: ""',
      '  username: ""',
      '  pidfile: ""',
      '  use-syslog: no',
      `  directory: ${folder}`,
      `include: ${file}`,
    );
    const check = await run(program('usr/sbin/unbound-checkconf'), [conf], { env });
    expect(check, check.stderr).toMatchObject({ code: 0, stderr: '' });
    await answers(port, start(program('usr/sbin/unbound'), ['-d', '-c', conf], { env, timeoutMs: 0 }));
  });
});

describe.skipIf(bind === undefined)('BIND', () => {
  it('reads the records in its zone files and resolves names and addresses', async () => {
    const { program, env } = bind ?? expect.fail();
    const [port = 0] = await findFreePorts(1);
    const lines = records('bind').split('\n');
    const zones = await Promise.all(
      ['home', '10.in-addr.arpa', 'd.f.ip6.arpa'].map(async (zone) => {
        const own = lines.filter((line) => (line.split(' ')[0] ?? '').endsWith(`${zone}.`));
        expect(own.length, zone).toBeGreaterThan(0);
        const head = ['$TTL 300', '@ IN SOA ns hostmaster 1 300 300 300 300', '@ IN NS ns.example.'];
        const file = await write(zone, ...head, ...own);
        // -i full: every name that a record leads to is looked at, too.
        const check = await run(program('usr/bin/named-checkzone'), ['-i', 'local', zone, file], { env });
        expect(check, check.stdout).toMatchObject({ code: 0, stdout: expect.stringMatching(/loaded serial 1\nOK\n$/) });
        expect(check.stdout).not.toMatch(/ignoring|out-of-zone|warning/);
        return `zone "${zone}" { type primary; file "${file}"; };`;
      }),
    );
    expect(lines.filter((line) => !line.startsWith(';'))).toHaveLength(7);
    const conf = await write(
      'named.conf',
      `options { directory "${folder}"; listen-on port ${port} { 127.0.0.1; }; listen-on-v6 { none; };`,
      `  recursion no; dnssec-validation no; pid-file none; session-keyfile "${folder}/key"; };`,
      'controls { };',
      ...zones,
    );
    await must(program('usr/bin/named-checkconf'), ['-z', conf], { env });
    await answers(port, start(program('usr/sbin/named'), ['-g', '-c', conf], { env, timeoutMs: 0 }));
  });
});
