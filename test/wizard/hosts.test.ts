/** Hosts as they are typed, edited and resolved. */

import { describe, expect, it } from 'vitest';
import { findUnresolvedNames, parseHosts } from '../../src/wizard/host-lines.ts';
import { editHost, formatHost, validateSsh } from '../../src/wizard/hosts.ts';
import { getMessage, reduce, startWizard } from '../../src/wizard/reducer.ts';
import type { HostAnswer, WizardAction } from '../../src/wizard/types.ts';
import { host } from './walk.ts';

const messages = (text: string, existing: HostAnswer[] = []) =>
  parseHosts(text, existing).rejected.map(({ message }) => message);

describe('parseHosts', () => {
  it.each<[string, HostAnswer[]]>([
    ['10.0.11.1', [host('pi1', '10.0.11.1')]],
    ['pi@10.0.11.1', [host('pi1', '10.0.11.1', { ssh: { user: 'pi' } })]],
    ['pi@10.0.11.1:2222', [host('pi1', '10.0.11.1', { ssh: { user: 'pi', port: 2222 } })]],
    ['garage=10.0.11.1', [host('garage', '10.0.11.1')]],
    ['garage = pi@10.0.11.1', [host('garage', '10.0.11.1', { ssh: { user: 'pi' } })]],
    ['garage 10.0.11.1', [host('garage', '10.0.11.1')]],
    ['etcd.az1.home=10.0.11.1', [host('etcd', '10.0.11.1', { dnsNames: ['etcd.az1.home'] })]],
    ['10.0.11.1 pi-a.home pi-a # kitchen', [host('pi-a', '10.0.11.1', { dnsNames: ['pi-a.home'] })]],
    ['10.0.11.1\tpi-a.home', [host('pi-a', '10.0.11.1', { dnsNames: ['pi-a.home'] })]],
    ['fd00::11', [host('pi1', 'fd00::11')]],
    ['[fd00::11]', [host('pi1', 'fd00::11')]],
    ['pi@[fd00::11]:2222', [host('pi1', 'fd00::11', { ssh: { user: 'pi', port: 2222 } })]],
    [
      'pi@10.0.0.1\r\n10.0.0.2\n\n# no host\nroot@10.0.0.3',
      [
        host('pi1', '10.0.0.1', { ssh: { user: 'pi' } }),
        host('pi2', '10.0.0.2', { ssh: { user: 'pi' } }),
        host('pi3', '10.0.0.3', { ssh: { user: 'root' } }),
      ],
    ],
    ['pi@10.0.11.1 zone=az1', [host('pi1', '10.0.11.1', { ssh: { user: 'pi' }, zone: 'az1' })]],
    ['a = 10.0.11.1 a.home zone = az1', [host('a', '10.0.11.1', { dnsNames: ['a.home'], zone: 'az1' })]],
    ['10.0.0.1, 10.0.0.2; 10.0.0.3', [host('pi1', '10.0.0.1'), host('pi2', '10.0.0.2'), host('pi3', '10.0.0.3')]],
    ['pi2=10.0.0.1\n10.0.0.2\n10.0.0.3', [host('pi2', '10.0.0.1'), host('pi3', '10.0.0.2'), host('pi4', '10.0.0.3')]],
  ])('parses %j', (text, hosts) => {
    expect(parseHosts(text, [])).toEqual({ hosts, rejected: [] });
  });

  it.each([
    ['10.0.11.999', 'Invalid IPv4 address: expected four numbers from 0 to 255.'],
    ['10.0.11', 'Invalid IPv4 address: expected four numbers from 0 to 255.'],
    ['pi1.lan', 'etcd needs an IP address, such as 10.0.11.1, not a name.'],
    ['pi@', 'An address is missing: type one, such as 10.0.11.1 or pi@10.0.11.1.'],
    ['10.0.11.1:99999', 'The port must be between 1 and 65535.'],
    ['10.0.11.1:ssh', 'The port must be between 1 and 65535.'],
    ['-oProxyCommand=x@10.0.0.1', 'Invalid name: use letters, digits, "-" and ".".'],
    ['-l@10.0.0.1', 'This is not a valid login name.'],
    ['0.0.0.0', '"0.0.0.0" means all addresses; type the one that other hosts can reach.'],
    ['::', '"::" means all addresses; type the one that other hosts can reach.'],
    ['127.0.0.1', '"127.0.0.1" works only on the host itself; type its network address.'],
    ['::1', '"::1" works only on the host itself; type its network address.'],
    ['169.254.3.4', '"169.254.3.4" is a link-local address, which may change; give the host a static one.'],
    ['fe80::1', '"fe80::1" is a link-local address, which may change; give the host a static one.'],
    ['fe80::1%eth0', 'This address has a zone index; etcd needs an address that every host can reach.'],
    ['224.0.0.1', '"224.0.0.1" is not the address of a single host.'],
    ['a$b=10.0.0.1', 'Invalid name: use letters, digits, "-" and ".".'],
    ['pi1\x1b[2J=10.0.0.1', 'This contains a control or invisible character.'],
    ['x'.repeat(10_000), 'This is too long for a host: the limit is 512 characters.'],
    [`10.0.0.1 zone=${'z'.repeat(64)}`, 'A zone is a short name such as az1.'],
    ['pi@[fe80::1%eth0]:22', 'This address has a zone index; etcd needs an address that every host can reach.'],
    ['!?', 'Expected an IP address, such as 10.0.11.1 or fd00::11.'],
  ])('rejects %j with an explanation', (text, message) => {
    expect(messages(text)).toEqual([message]);
  });

  it('rejects duplicate names and addresses, also within a pasted list', () => {
    const existing = [host('pi1', '10.0.0.1')];
    expect(messages('PI1=10.0.0.2', existing)).toEqual(['There is already a host named pi1 (10.0.0.1).']);
    expect(messages('10.0.0.1', existing)).toEqual(['10.0.0.1 is already used by pi1.']);
    expect(parseHosts('10.0.0.5\n10.0.0.5', []).hosts).toHaveLength(1);
  });

  it('accepts at most 99 hosts', () => {
    const many = Array.from({ length: 120 }, (_, index) => `10.0.1.${index + 1}`).join('\n');
    const { hosts, rejected } = parseHosts(many, []);
    expect([hosts.length, rejected.length]).toEqual([99, 21]);
  });

  it.each([
    host('a', '10.0.0.1', { ssh: { user: 'pi', port: 2222 }, dnsNames: ['a.home', 'b.home'] }),
    host('v6', 'fd00::1', { ssh: { port: 22 } }),
    host('z', '10.0.0.1', { dnsNames: ['z.home'], zone: 'az1' }),
  ])('reads the formatted host $name back', (each) => {
    expect(parseHosts(formatHost(each), []).hosts).toEqual([each]);
  });
});

describe('the host table', () => {
  const hosts = [host('pi1', '10.0.0.1', { ssh: { user: 'pi', identityFile: '~/.ssh/id' } }), host('pi2', '10.0.0.2')];
  it.each([
    ['name', 'attic', { name: 'attic' }],
    ['address', '10.0.0.9', { address: '10.0.0.9' }],
    ['dnsNames', 'a.home, b.home a.home', { dnsNames: ['a.home', 'b.home'] }],
    ['zone', 'az1', { zone: 'az1' }],
    ['zone', '', { zone: undefined }],
    ['ssh', 'root@pi1.lan:2222', { ssh: { identityFile: '~/.ssh/id', host: 'pi1.lan', user: 'root', port: 2222 } }],
    ['ssh', '[fd00::1]:22', { ssh: { identityFile: '~/.ssh/id', host: 'fd00::1', port: 22 } }],
    ['ssh', 'fd00::1', { ssh: { identityFile: '~/.ssh/id', host: 'fd00::1' } }],
    ['ssh', 'root@', { ssh: { identityFile: '~/.ssh/id', user: 'root' } }],
    ['ssh', '', { ssh: { identityFile: '~/.ssh/id' } }],
  ] as const)('sets %s to "%s"', (field, text, change) => {
    expect(editHost(hosts, 0, field, text)).toEqual({ ok: true, value: [{ ...hosts[0], ...change }, hosts[1]] });
  });

  it.each([
    ['name', 'pi2', 'There is already a host named pi2 (10.0.0.2).'],
    ['name', 'a b', 'Invalid member name: use letters, digits, "-", "_" and ".".'],
    ['address', '10.0.0.2', '10.0.0.2 is already used by pi2.'],
    ['address', 'pi1', 'etcd needs an IP address, such as 10.0.11.1, not a name.'],
    ['dnsNames', 'a.home 10.0.0.1', 'Expected a DNS name, such as pi1.home.'],
    ['zone', 'z'.repeat(64), 'A zone is a short name such as az1.'],
    ['zone', 'a\u0007', 'This contains a control or invisible character.'],
    ['ssh', '-oProxyCommand=x', 'Expected an SSH login, such as pi@pi1.lan:22.'],
    ['ssh', 'pi@host:0', 'The port must be between 1 and 65535.'],
  ] as const)('rejects %s "%s"', (field, text, message) => {
    expect(editHost(hosts, 0, field, text)).toEqual({ ok: false, message });
  });
});

describe('resolving host names', () => {
  it.each([
    ['pi1.home', ['pi1.home']],
    ['pi@Pi1.home:22 zone=az1, pi2, 10.0.0.9', ['Pi1.home', 'pi2']],
    ['10.0.0.1 pi1.home', []],
    ['pi1=10.0.0.1', []],
    ['a$b=pi1.home', []],
    ['10.0.0', []],
  ])('finds in "%s" the names to resolve: %j', (text, names) => {
    expect(findUnresolvedNames(text, [])).toEqual(names);
  });

  it.each<[string, Record<string, string[]>, HostAnswer]>([
    ['pi1.home', { 'pi1.home': ['10.0.0.1'] }, host('pi1', '10.0.0.1', { dnsNames: ['pi1.home'] })],
    [
      'root@PI1.home:2222',
      { 'pi1.home': ['10.0.0.1'] },
      host('PI1', '10.0.0.1', { dnsNames: ['PI1.home'], ssh: { user: 'root', port: 2222 } }),
    ],
    ['attic=pi1.home', { 'pi1.home': ['10.0.0.1'] }, host('attic', '10.0.0.1', { dnsNames: ['pi1.home'] })],
    ['attic pi1.home', { 'pi1.home': ['10.0.0.1'] }, host('attic', '10.0.0.1', { dnsNames: ['pi1.home'] })],
    ['pi1', { pi1: ['127.0.1.1', 'fd00::1', '10.0.0.1'] }, host('pi1', '10.0.0.1')],
  ])('adds the host "%s" with its resolved address', (text, lookedUp, expected) => {
    expect(parseHosts(text, [], lookedUp)).toEqual({ hosts: [expected], rejected: [] });
  });

  it.each([
    [
      [],
      'This name does not resolve from this computer. Check the spelling, or add the address, such as pi1=10.0.11.1.',
    ],
    [
      ['127.0.1.1'],
      'On this computer, this name resolves to 127.0.1.1, which other hosts cannot reach. Add the address, such as pi1=10.0.11.1.',
    ],
  ])('rejects a name that resolves to %j', (addresses, message) => {
    expect(parseHosts('pi1.home', [], { 'pi1.home': addresses }).rejected).toEqual([
      { typedText: 'pi1.home', message },
    ]);
  });
});

describe('the host field', () => {
  const hostsNow = (actions: WizardAction[]) => actions.reduce(reduce, { ...startWizard(), current: 'hosts' as const });

  it('adds valid lines and keeps invalid ones for correction', () => {
    const state = hostsNow([{ type: 'addHosts', text: '10.0.0.1\n10.0.0.999\n10.0.0.2\n!?\n' }]);
    expect(state.answers.hosts?.map(({ address }) => address)).toEqual(['10.0.0.1', '10.0.0.2']);
    expect(state.typed.hosts).toBe('10.0.0.999, !?');
    expect(getMessage(state)).toBe(
      'Line 2: invalid IPv4 address: expected four numbers from 0 to 255. Left to fix after that: 1 host.',
    );
  });

  it.each([
    ['pi@10.0.0,3', 'This address has a comma instead of a dot.'],
    ['10.0.0.333, 10.0.0.4', 'Host 3: invalid IPv4 address: expected four numbers from 0 to 255.'],
  ])('names the mistake in the third host, %s', (text, message) => {
    const state = hostsNow([
      { type: 'addHosts', text: '10.0.0.1, 10.0.0.2' },
      { type: 'addHosts', text },
    ]);
    expect(getMessage(state)).toBe(message);
  });

  it('reports overlong input and control characters briefly and keeps the text', () => {
    const long = hostsNow([{ type: 'type', text: 'x'.repeat(10_000) }]);
    expect(getMessage(long)).toMatch(/too long for a host/);
    expect(long.typed.hosts).toHaveLength(10_000);
    expect(getMessage(hostsNow([{ type: 'type', text: '10.0.0.1\x1b[2J' }]))).toMatch(/control or invisible/);
  });

  it('keeps text typed during name resolution after the rejected names', () => {
    const state = hostsNow([
      { type: 'type', text: 'a.home, b.home 10.' },
      { type: 'addHosts', text: 'a.home, b.home', resolvedNames: { 'a.home': ['10.0.0.1'], 'b.home': [] } },
    ]);
    expect(state.answers.hosts?.map(({ name }) => name)).toEqual(['a']);
    expect(state.typed.hosts).toBe('b.home, 10.');
  });
});

it('the host field says which lines of a table it left out', () => {
  const add = (text: string) => reduce(startWizard(), { type: 'addHosts', text });
  expect(add('name;ip\npi1;10.0.0.1\nTotal;1').hostsToReview?.note).toBe('Skipped as unclear or not a host: line 3.');
  expect(add('name;ip\na;10.0.0.300\nb;10.0.0.301').error).toBe(
    'Line 2: invalid IPv4 address: expected four numbers from 0 to 255.',
  );
});

it.each([{ host: '-v' }, { identityFile: '-v' }, { jump: 'a\u0007' }])('the SSH settings %j are rejected', (ssh) => {
  expect(validateSsh(ssh)).toBe('This SSH setting is not allowed here.');
});
