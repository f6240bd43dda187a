import { describe, expect, it } from 'vitest';
import { asWizardError } from '../../../src/base/errors.ts';
import { type Change, editHosts } from '../../../src/features/members/edit.ts';

const HOSTS = [1, 2, 3].map((n) => ({ name: `pi${n}`, address: `10.0.11.${n}`, ssh: { user: 'pi' } }));
const update = (addresses: Record<string, string>) =>
  editHosts(HOSTS, { verb: 'update', name: undefined, addresses }, 'homelab');

describe('new addresses of several hosts', () => {
  it('go into the profile together, even if hosts have exchanged theirs', () => {
    expect(update({ pi1: '10.0.11.2', pi2: '10.0.11.1' })).toEqual([
      { name: 'pi1', address: '10.0.11.2', ssh: { user: 'pi' } },
      { name: 'pi2', address: '10.0.11.1', ssh: { user: 'pi' } },
      HOSTS[2],
    ]);
  });

  it('are refused for a name that the profile does not have', () => {
    expect(() => update({ pi4: '10.0.11.4' })).toThrow('The profile has no host pi4.');
  });
});

it('keeps how SSH reaches a host that only got another address, and not for another machine', () => {
  const ssh = { user: 'pi', port: 2222, host: 'pi1.vpn' };
  const hosts = [{ name: 'pi1', address: '10.0.11.1', ssh }, ...HOSTS.slice(1)];
  const change = { name: 'pi1', address: '10.0.12.1' };
  expect(editHosts(hosts, { verb: 'update', ...change }, 'homelab')[0]).toMatchObject({ address: '10.0.12.1', ssh });
  expect(editHosts(hosts, { verb: 'replace', ...change }, 'homelab')[0]?.ssh).toEqual({ user: 'pi' });
});

it('takes out the one host that leaves', () => {
  const remove = (name: string) => editHosts(HOSTS, { verb: 'remove', name }, 'homelab').map((host) => host.name);
  expect(remove('pi2')).toEqual(['pi1', 'pi3']);
  // An interrupted run has taken it out already.
  expect(remove('pi4')).toEqual(['pi1', 'pi2', 'pi3']);
});

it('changes nothing in the profile for a member that comes back on its host', () => {
  const hosts = [{ name: 'pi1', address: '10.0.11.1', dnsNames: ['pi1.home'], zone: 'az1' }, ...HOSTS.slice(1)];
  expect(editHosts(hosts, { verb: 'replace', name: 'pi1' }, 'homelab')).toEqual(hosts);
});

it('adds a host once: the same command again goes on with it, and another address is refused', () => {
  const hosts = editHosts(HOSTS, { verb: 'add', name: 'pi4', address: 'pi@10.0.11.4' }, 'homelab');
  expect(hosts.map(({ name }) => name)).toEqual(['pi1', 'pi2', 'pi3', 'pi4']);
  expect(editHosts(hosts, { verb: 'add', name: 'pi4', address: 'pi@10.0.11.4' }, 'homelab')).toEqual(hosts);
  expect(() => editHosts(hosts, { verb: 'add', name: 'pi4', address: 'pi@10.0.11.5' }, 'homelab')).toThrow(
    'pi4 has the address 10.0.11.4 in the profile, not 10.0.11.5.',
  );
});

it('knows an IPv6 address however it is written', () => {
  const hosts = [
    { name: 'pi1', address: 'fd00::1', ssh: { user: 'pi', port: 2222 } },
    { name: 'pi2', address: 'fd00::2' },
  ];
  const change = (verb: 'add' | 'replace', name: string) =>
    editHosts(hosts, { verb, name, address: 'FD00:0:0:0::1' }, 'homelab');
  expect(change('replace', 'pi1')).toEqual(hosts);
  expect(change('add', 'pi1')).toEqual(hosts);
  expect(() => change('add', 'pi3')).toThrow('is already the address of pi1.');
});

it('says what is wrong with a change, and how to go on', () => {
  const changes: Change[] = [
    { verb: 'add', name: 'pi4' },
    { verb: 'add', name: 'pi4', address: '10.0.11.3' },
    { verb: 'add', name: 'pi4', address: 'pi4.home' },
    { verb: 'add', name: 'pi3', address: '10.0.11.4' },
    { verb: 'replace', name: 'pi4' },
    { verb: 'replace', name: 'pi2', newName: 'pi3' },
    { verb: 'update', name: 'pi2', address: '10.0.11.1' },
  ];
  const refusals = changes.map((change) => {
    const { verb, name, newName = '', address = '' } = change;
    try {
      return editHosts(HOSTS, change, 'homelab');
    } catch (thrown) {
      const { code, message, why = '', next } = asWizardError(thrown);
      return [`${verb} ${name} ${newName}${address}: ${code}`, message, why, ...next].join('\n  ');
    }
  });
  expect(refusals.join('\n')).toMatchInlineSnapshot(`
    "add pi4 : bad-input
      pi4 is not in the profile yet, so its address is required.
      
      Specify the address, plus a username if it differs from the other hosts:
      etcd-wizard member add homelab pi4 --address IP
    add pi4 10.0.11.3: bad-input
      10.0.11.3 is already the address of pi3.
      Each member needs its own name and host.
      Choose another address, or remove pi3 first:
      etcd-wizard member remove homelab pi3
    add pi4 pi4.home: usage
      --address must be an IP address such as 10.0.11.4 or pi@10.0.11.4.
      
      Pass a DNS name separately:
      --address 10.0.11.4 --dns-name pi4.home
    add pi3 10.0.11.4: bad-input
      pi3 has the address 10.0.11.3 in the profile, not 10.0.11.4.
      
      To move an existing member to another host:
      etcd-wizard member replace homelab pi3 --address 10.0.11.4
    replace pi4 : bad-input
      The profile has no host pi4.
      
      Its hosts: pi1, pi2 and pi3.
    replace pi2 pi3: bad-input
      The profile already has a host named pi3.
      Each member needs its own name and host.
      Choose another name, or remove pi3 first:
      etcd-wizard member remove homelab pi3
    update pi2 10.0.11.1: bad-input
      10.0.11.1 is already the address of pi1.
      Each member needs its own name and host.
      Choose another address, or remove pi1 first:
      etcd-wizard member remove homelab pi1"
  `);
});

it.each<[string, Change, string | undefined]>([
  ['a new host gets the login of the last one', { verb: 'add', name: 'pi4', address: '10.0.11.4' }, 'third'],
  ['so does another machine for one without', { verb: 'replace', name: 'pi1', address: '10.0.11.4' }, 'third'],
  ['a member that comes back on its host gets none', { verb: 'replace', name: 'pi1' }, undefined],
])('%s', (_, change, user) => {
  const hosts = [
    { name: 'pi1', address: '10.0.11.1' },
    { name: 'pi2', address: '10.0.11.2', ssh: { user: 'second' } },
    { name: 'pi3', address: '10.0.11.3', ssh: { user: 'third' } },
  ];
  const changed = editHosts(hosts, change, 'homelab').find(({ name }) => name === change.name);
  expect([changed?.name, changed?.ssh?.user]).toEqual([change.name, user]);
});
