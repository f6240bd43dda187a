/** Hosts to import, from real files in a home of their own. */
import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeEach, describe, expect, it } from 'vitest';
import { listImportableHosts } from '../../../src/commands/app/importable.ts';
import { controllerPaths } from '../../../src/state/paths.ts';
import { createFolder } from '../../create-folder.ts';

const home = createFolder();
beforeEach(() => {
  rmSync(join(home, '.ssh'), { recursive: true, force: true });
  mkdirSync(join(home, '.ssh'));
});
const environment = { HOME: home, USER: 'me', PATH: process.env.PATH };
const listHosts = () => listImportableHosts({ environment, paths: controllerPaths(environment) }, async () => []);
const write = (name: string, ...lines: string[]) => writeFileSync(join(home, '.ssh', name), `${lines.join('\n')}\n`);
/** A well-formed key; whose it is does not matter here. */
const KEY = `ssh-ed25519 ${Buffer.concat([Buffer.from([0, 0, 0, 11]), Buffer.from('ssh-ed25519'), Buffer.from([0, 0, 0, 32]), Buffer.alloc(32)]).toString('base64')}`;

describe('hosts from ~/.ssh/config', () => {
  it('lists names without wildcards with their effective settings, also from included files', async () => {
    write(
      'config',
      'Include more',
      'Host pi1 pi2 *.lan !x',
      '  User pi',
      'Host pi1',
      '  HostName 10.0.11.1',
      '  IdentityFile ~/.ssh/id_pi',
    );
    write('more', 'Host pi2', '  HostName 10.0.21.1', '  Port 2222', '  ProxyJump me@bastion');
    const { hosts, warnings } = await listHosts();
    expect(hosts).toEqual([
      {
        from: '~/.ssh/config',
        through: 'me@bastion',
        host: { name: 'pi2', address: '10.0.21.1', dnsNames: [], ssh: { host: 'pi2', user: 'pi', port: 2222 } },
      },
      {
        from: '~/.ssh/config',
        host: { name: 'pi1', address: '10.0.11.1', dnsNames: [], ssh: { host: 'pi1', user: 'pi' } },
      },
    ]);
    expect(warnings).toEqual([]);
  });

  it('takes an address as an alias without naming a member after it, and leaves out the own user', async () => {
    write('config', 'Host 10.0.11.1', '  User me', 'Host pi+1', '  HostName 10.0.11.2');
    expect(await listHosts()).toEqual({
      hosts: [
        { from: '~/.ssh/config', host: { name: '', address: '10.0.11.1', dnsNames: [], ssh: { host: '10.0.11.1' } } },
      ],
      warnings: ['"pi+1" in ~/.ssh/config cannot be used as a host name.'],
    });
  });

  it('warns about names without a usable address and about ProxyCommand, and omits git servers', async () => {
    write(
      'config',
      'Host a',
      '  HostName a.invalid',
      'Host b',
      '  HostName localhost',
      'Host c',
      '  ProxyCommand nc %h 22',
      'Host forge',
      '  HostName 10.0.0.9',
      '  User git',
    );
    const { hosts, warnings } = await listHosts();
    expect(hosts).toEqual([]);
    expect(warnings).toEqual([
      expect.stringMatching(/^a: a\.invalid does not resolve to an address/),
      expect.stringMatching(/^b: localhost does not resolve to an address/),
      expect.stringMatching(/^c is reached through a ProxyCommand/),
    ]);
  });
});

describe('hosts from known_hosts', () => {
  it('lists each entry with an address once, and warns about hashed entries and names without address', async () => {
    write(
      'known_hosts',
      `pi1.home,10.0.11.1 ${KEY}`,
      `10.0.11.1 ${KEY}`,
      `[10.0.21.1]:2222 ${KEY}`,
      `|1|c2FsdA==|aGFzaA== ${KEY}`,
      `nas.lan ${KEY}`,
      `github.com,140.82.121.4 ${KEY}`,
      `@revoked 10.0.31.1 ${KEY}`,
      '10.0.41.1 ssh-ed25519 damaged',
    );
    const { hosts, warnings } = await listHosts();
    expect(hosts.map(({ host }) => host)).toEqual([
      { name: 'pi1', address: '10.0.11.1', dnsNames: ['pi1.home'], ssh: {} },
      { name: '', address: '10.0.21.1', dnsNames: [], ssh: { port: 2222 } },
    ]);
    expect(warnings).toEqual([
      '1 entry in known_hosts is hashed, so its host name cannot be read.',
      'Listed in known_hosts without an address: nas.lan. Type a name to resolve it.',
    ]);
  });

  it.each([
    [5, 'a, b, c, d, e'],
    [6, 'a, b, c, d, e, …'],
  ])('names five of %i hosts without an address', async (count, names) => {
    write('known_hosts', ...[...'abcdef'].slice(0, count).map((name) => `${name} ${KEY}`));
    expect((await listHosts()).warnings).toEqual([
      `Listed in known_hosts without an address: ${names}. Type a name to resolve it.`,
    ]);
  });

  it('takes only names with a dot as DNS names, and counts hashed entries', async () => {
    write('known_hosts', `pi1,pi1.home,10.0.11.1 ${KEY}`, `|1|c2FsdA==|aGFzaA== ${KEY}`, `|1|c2FsdB==|aGFzaA== ${KEY}`);
    expect(await listHosts()).toEqual({
      hosts: [{ from: 'known_hosts', host: { name: 'pi1', address: '10.0.11.1', dnsNames: ['pi1.home'], ssh: {} } }],
      warnings: ['2 entries in known_hosts are hashed, so their host names cannot be read.'],
    });
  });

  it('warns about a file that cannot be read', async () => {
    mkdirSync(join(home, '.ssh/known_hosts'));
    expect(await listHosts()).toEqual({
      hosts: [],
      warnings: [expect.stringContaining('known_hosts: It is a folder')],
    });
  });

  it('says so when no host is known', async () => {
    expect(await listHosts()).toEqual({ hosts: [], warnings: ['No other known hosts on this computer.'] });
  });
});
