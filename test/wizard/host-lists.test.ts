/** Hosts as users type and copy them, and what is no list of hosts. All samples are invented. */

import { describe, expect, it } from 'vitest';
import { findUnresolvedNames, parseHosts } from '../../src/wizard/host-lines.ts';
import { readListOrDocument } from '../../src/wizard/host-lists/read.ts';
import { PLAIN, read, TWO } from './read-hosts.ts';

describe('hosts that are typed or copied', () => {
  it.each<[text: string, hosts: string[]]>([
    ['ssh pi@10.0.0.1', ['pi1=pi@10.0.0.1']],
    ['ssh -p 2222 -i ~/.ssh/pi -J bastion pi@10.0.0.1', ['pi1=pi@10.0.0.1:2222 ~/.ssh/pi bastion']],
    ['ssh-copy-id pi@10.0.0.1', ['pi1=pi@10.0.0.1']],
    ['10.0.0.1:2380', ['pi1=10.0.0.1']],
    ['10.0.0.1 10.0.0.2', PLAIN],
    ['pi1=10.0.0.1 pi2=10.0.0.2', PLAIN],
    ['pi1=https://10.0.0.1:2380,pi2=https://10.0.0.2:2380', PLAIN],
    ['https://10.0.0.1:2379/, https://10.0.0.2:2379/', PLAIN],
    ['ssh://pi@10.0.0.1:2222/', ['pi1=pi@10.0.0.1:2222']],
    ['10.0.0.1/24', ['pi1=10.0.0.1']],
    ['pi1: 10.0.0.1\npi2: 10.0.0.2', PLAIN],
    ['- 10.0.0.1\n- 10.0.0.2', PLAIN],
    ['• 10.0.0.1\n• 10.0.0.2', PLAIN],
    ['1. pi1 10.0.0.1\n2. pi2 10.0.0.2', PLAIN],
    ['"10.0.0.1", "10.0.0.2"', PLAIN],
    ['["10.0.0.1", "10.0.0.2"]', PLAIN],
    ['10.0.0.1，10.0.0.2', PLAIN],
    ['10.0.0.1 pi1.home.', ['pi1=10.0.0.1 pi1.home']],
    ['pi1\u00a010.0.0.1\r\n\u200bpi2\u00a010.0.0.2\r\n', PLAIN],
    ['pi1\t10.0.0.1\tpi', ['pi1=pi@10.0.0.1']],
    ['pi1 10.0.0.1 pi az1', ['pi1=pi@10.0.0.1 zone=az1']],
    ['pi1 (10.0.0.1)', ['pi1=10.0.0.1']],
    ['10.0.0.1 # kitchen, left', ['pi1=10.0.0.1']],
    ['Servers:\n```\n10.0.0.1\n10.0.0.2\n```', PLAIN],
    ['10.0.0.1 and 10.0.0.2', PLAIN],
    ['10.0.0.1 / 10.0.0.2', PLAIN],
    ['pi1 - 10.0.0.1\npi2 -> 10.0.0.2', PLAIN],
    ['$ ssh pi@10.0.0.1', ['pi1=pi@10.0.0.1']],
    ['`10.0.0.1`, `10.0.0.2`', PLAIN],
    ['10.0.0.1 // kitchen', ['pi1=10.0.0.1']],
    ['10.0.0.1 user=pi port=2222 zone="rack b"', ['pi1=pi@10.0.0.1:2222 zone=rack b']],
    ['pi1.=10.0.0.1', ['pi1=10.0.0.1']],
    ['pi@10.0.0.1-2', TWO],
    ['10.0.0.[1-2]', PLAIN],
    ['10.0.0.1-10.0.0.2', PLAIN],
    ['pi[1-2]=pi@10.0.0.[1-2]', TWO],
    ['10.0.0.{1..2} pi{1..2}.home', ['pi1=10.0.0.1 pi1.home', 'pi2=10.0.0.2 pi2.home']],
  ])('reads %j', async (text, hosts) => {
    expect(await read(text)).toMatchObject({ hosts, problem: undefined });
  });

  it('reads a whole /etc/hosts without the lines for the computer itself', async () => {
    const text = `127.0.0.1\tlocalhost\n127.0.1.1\tlaptop\n\n::1     localhost ip6-localhost ip6-loopback
ff02::1 ip6-allnodes\n# Pis, all in the kitchen\n10.0.0.1\tpi1.home pi1\n10.0.0.2\tpi2.home pi2\n`;
    expect(await read(text)).toEqual({
      hosts: ['pi1=10.0.0.1 pi1.home', 'pi2=10.0.0.2 pi2.home'],
      note: expect.stringMatching(/^Skipped line 2/),
    });
  });
});

describe('a range of hosts', () => {
  const THREE = ['pi1=10.0.0.1', 'pi2=10.0.0.2', 'pi3=10.0.0.3'];
  it.each([
    '10.0.0.1-3',
    '10.0.0.[1:3]',
    '10.0.0.{1..3}',
    '10.0.0.1 – 10.0.0.3',
    '10.0.0.1 to 10.0.0.3',
    '10.0.0.1/2/3',
    'pi[1-3]=10.0.0.[1-3]',
    'pi[1:3] 10.0.0.1-3',
    'pi1-3=10.0.0.1-3',
    'pi1..3 10.0.0.1/2/3',
  ])('is understood as %s', async (text) => {
    expect(await read(text)).toEqual({ hosts: THREE });
  });

  it('of names stands for each of them', () => {
    for (const text of ['pi[1-3]', 'pi[1:3]', 'pi{1..3}'])
      expect(findUnresolvedNames(text, [])).toEqual(['pi1', 'pi2', 'pi3']);
  });

  it('is not seen in a name and a network', async () => {
    expect(await read('pi1-3=10.0.0.1')).toEqual({ hosts: ['pi1-3=10.0.0.1'] });
    expect(await read('10.0.0.1/24')).toEqual({ hosts: ['pi1=10.0.0.1'] });
  });

  it('stands for no more hosts than a cluster can have', async () => {
    const { hosts, problem } = await read('10.0.0.1-250');
    expect(hosts).toHaveLength(99);
    expect(problem).toContain('More than 99 hosts'.toLowerCase());
    expect((await readListOrDocument('10.0.0.[1-999999999]')) as { entries: unknown[] }).toHaveProperty(
      'entries.length',
      100,
    );
  });

  it.each(['10.0.0.3-1', '10.0.0.[1-3] pi[1-2].home'])(
    'is refused if it does not count up or fit: %s',
    async (text) => {
      expect(await read(text)).toMatchObject({ hosts: [], problem: expect.any(String) });
    },
  );
});

describe('what is no list of hosts', () => {
  it.each([
    ['an unknown column', 'pi1;10.0.0.1;hunter2\npi2;10.0.0.2;hunter3', 'Add a header row'],
    ['names and another word in each row', 'pi1;hunter2\npi2;hunter3', 'Add a header row'],
    ['several names without an address', 'pi1 pi hunter2', 'An address is missing'],
    ['a word behind an address', 'pi1 10.0.0.1 hunter2', 'The last words were not recognized'],
    ['settings', 'user: pi\npassword: hunter2', 'This is not a list of hosts'],
    ['a block of settings', 'login:\n  user: pi\n  password: hunter2', 'This is not a list of hosts'],
    ['a mail', 'Hello,\nthe servers are in the attic.\nPassword hunter2\nBye', 'This is not a list of hosts'],
    ['comments alone', '[etcd]\n# pi1 ansible_host=10.0.0.1\n', 'This list contains no hosts'],
    ['titles alone', 'Name;IP;User', 'This table has headers but no hosts'],
    [
      'a tab in YAML',
      'all:\n  hosts:\n\tpi1:\n\t  ansible_host: 10.0.0.1',
      'Line 3 is not valid YAML: it starts with a tab',
    ],
    ['a network', '10.0.0.0/24', 'Expected an IP address'],
    ['too many lines', '\n'.repeat(10_001), 'the limit is 10000 lines'],
    [
      'an alias in itself',
      'all: &a\n  hosts:\n    pi1: { ansible_host: 10.0.0.1 }\n  children: *a',
      'would loop forever',
    ],
    [
      'aliases in a circle',
      'all: &a\n  hosts: { pi1: { ansible_host: 10.0.0.1 } }\n  children: { b: &b { children: { c: *a } }, d: *b }',
      'would loop forever',
    ],
    [
      'aliases that multiply',
      `all:\n  hosts: { pi1: {} }\na: &a { hosts: { pi1: {} } }\n${[...'bcdefghij'].map((name, index) => `${name}: &${name} { children: { ${[1, 2, 3, 4].map((each) => `x${each}: *${'abcdefghi'[index]}`).join(', ')} } }`).join('\n')}`,
      'expand too much',
    ],
    ['items in items', `${'- '.repeat(120_000)}a\nb`, 'the limit is 50 levels'],
    ['too much text', 'x'.repeat(300_000), 'the limit is 256 KiB'],
  ])('refuses %s in one sentence, without its words and without a look-up', async (_label, text, message) => {
    const { problem } = await read(text);
    expect(problem).toContain(message);
    expect(problem).not.toMatch(/hunter/);
    expect(findUnresolvedNames(await readListOrDocument(text), [])).toEqual([]);
    expect(findUnresolvedNames(text, [])).toEqual([]);
  });

  it('keeps the other names of a host that is listed by one', async () => {
    const list = await readListOrDocument('host,aliases\npi1.home,etcd1.home kitchen.home\n');
    const { hosts } = parseHosts(list, [], { 'etcd1.home': ['10.0.0.1'] });
    expect(hosts).toMatchObject([{ address: '10.0.0.1', dnsNames: ['etcd1.home', 'kitchen.home', 'pi1.home'] }]);
  });

  it('takes 10,000 lines whose last one ends in a line break', async () => {
    const list = await readListOrDocument(`10.0.0.1\n${'\n'.repeat(9_999)}`);
    expect(list).toMatchObject({ entries: [{ host: { address: '10.0.0.1' } }] });
  });

  it('takes logins with only blanks between them as separate hosts', () => {
    expect(findUnresolvedNames('pi@pi1 pi@pi2 pi@pi3', [])).toEqual(['pi1', 'pi2', 'pi3']);
    expect(findUnresolvedNames('pi1, pi2\npi3, pi4', [])).toEqual(['pi1', 'pi2', 'pi3', 'pi4']);
  });

  it('looks up no name while another entry is no host', () => {
    expect(findUnresolvedNames('pi1.home\nhunter2\nPa$$word', [])).toEqual([]);
  });
});

describe('the readers of host lists', () => {
  /** The same numbers at every run: mulberry32. */
  const createRandom = (seed: number) => () => {
    seed = (seed + 0x6d2b79f5) | 0;
    let mixed = Math.imul(seed ^ (seed >>> 15), 1 | seed);
    mixed = (mixed + Math.imul(mixed ^ (mixed >>> 7), 61 | mixed)) ^ mixed;
    return ((mixed ^ (mixed >>> 14)) >>> 0) / 2 ** 32;
  };

  const random = createRandom(15);
  const pick = <T>(items: readonly T[]): T => items[Math.floor(random() * items.length)] as T;

  it('never fail, and never quote a word that they refuse', async () => {
    const pieces = [
      ...'\n\n\t ;,|=:@[]{}#"',
      '- ',
      'hunter2!',
      '10.0.0.1',
      'etcd',
      '[etcd]',
      'ansible_host=',
      'Name',
      'IP',
      '$',
    ];
    for (let round = 0; round < 400; round++) {
      const text = Array.from({ length: 12 }, () => pick(pieces)).join('');
      const { problem = '' } = await read(text);
      expect(problem, text).not.toMatch(/hunter2/);
    }
  });

  it('take time in proportion to the length of a list', async () => {
    const mixed = 'a b,c;d\t10.0.0.1 "x" [y] z: '.repeat(1_500);
    for (const text of [
      mixed,
      mixed.replace(/ /g, '\n'),
      '"'.repeat(100_000),
      ' '.repeat(100_000),
      '\n'.repeat(100_000),
      '{['.repeat(50_000),
    ]) {
      const start = process.cpuUsage();
      await read(text);
      // Each takes 0.2 s; anything quadratic takes minutes.
      expect(process.cpuUsage(start).user).toBeLessThan(5_000_000);
    }
  });
});

it.each([
  'Host pi*\n  ProxyJump gate\nHost pi1\n  HostName 10.0.0.1\nHost pi2\n  HostName 10.0.0.2',
  'Host *\n  ProxyJump gate\nHost pi1\n  HostName 10.0.0.1\nHost pi2\n  HostName 10.0.0.2\n  ProxyJump other',
  'name,ip,jump host\npi1,10.0.0.1,gate\npi2,10.0.0.2,gate',
  '[etcd]\npi1 ansible_host=10.0.0.1\n[bastion]\ngate ansible_host=10.0.0.9',
  '[etcd]\npi1 ansible_host=10.0.0.1\n[all:vars]\nansible_ssh_args="-J gate"',
  'nodes:\n  - address: 10.0.0.1\n    role: [etcd]\nbastion_host:\n  address: 10.0.0.9',
  'ssh pi@10.0.0.1 -J gate',
])('mentions the jump host that it does not import from %j', async (text) => {
  const { hosts, note } = parseHosts(await readListOrDocument(text), []);
  expect(hosts[0]?.address).toBe('10.0.0.1');
  expect(note).toContain('~/.ssh/config');
});

it('finds hosts at any depth within the limit', async () => {
  const text = `${'{"a": '.repeat(20)}["10.0.0.1", "10.0.0.2"]${'}'.repeat(20)}`;
  expect(await read(text)).toMatchObject({ hosts: PLAIN });
});
