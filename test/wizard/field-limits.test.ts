/** What single fields accept at the border of their rules, and how they quote what was typed. */
import { describe, expect, it, vi } from 'vitest';
import { parseArchives, validateArchives } from '../../src/wizard/archives.ts';
import { describeDnsMismatch } from '../../src/wizard/dns-mismatch.ts';
import { normalizePath, validateLine, validatePath } from '../../src/wizard/file-paths.ts';
import { normalizeText } from '../../src/wizard/host-lists/text.ts';
import { abbreviate, editHost, findClash, parseLogin, validateSsh } from '../../src/wizard/hosts.ts';
import { listSanHints, listSanRows } from '../../src/wizard/sans.ts';
import { validateEtcdVersion } from '../../src/wizard/static-pod.ts';
import type { Answers, HostAnswer } from '../../src/wizard/types.ts';
import {
  validateNamespace,
  validateVaultAddress,
  validateVaultId,
  validateVaultName,
} from '../../src/wizard/vault-fields.ts';

const host = (name: string, address: string, more: Partial<HostAnswer> = {}): HostAnswer => ({
  name,
  address,
  dnsNames: [],
  ssh: {},
  ...more,
});
const long = (length: number) => 'x'.repeat(length);
const CUT = `"${long(39)}…"`;

it('quotes 40 characters whole', () => expect(abbreviate(long(40))).toBe(long(40)));

it.each<[string, (text: string) => string | undefined, number, string]>([
  [
    'a role',
    (text) => validateVaultName(text, 'a role'),
    256,
    'is not a role: letters, digits, "-", "_", ".", "/" and {host}.',
  ],
  ['a user', (text) => validateVaultId(text, 'a user'), 256, 'is not a user: one word without spaces.'],
  ['a namespace', validateNamespace, 256, 'is not a namespace such as home/lab: letters, digits, "-", "_", ".", "/".'],
  ['a line', validateLine, 1024, 'is too long: at most 1024 characters.'],
])('limits the length of %s', (_, validate, most, problem) => {
  expect([validate(long(most)), validate(long(most + 1))]).toEqual([undefined, `${CUT} ${problem}`]);
});

it.each([
  ['https://vault.home/a b', '"https://vault.home/a b" is not an address such as https://vault.home:8200.'],
  ['https://vault.home:99999', '"https://vault.home:99999" is not an address such as https://vault.home:8200.'],
  ['https://ann@vault.home', 'No user or password in the address: they are asked for when needed.'],
])('refuses %s as Vault’s address', (text, problem) => expect(validateVaultAddress(text)).toBe(problem));

describe('a path', () => {
  it.each([
    ['linux', '', 'Type the path of a file, such as ~/ca.pem.'],
    ['linux', 'ca.pem', 'Give the whole path, beginning with "/" or "~/", such as ~/ca.pem.'],
    ['linux', '/etc/', '"/etc/" is a folder; name the file in it.'],
    ['win32', '/ca.pem', 'Give the whole path, beginning with "C:\\" or "~\\", such as ~\\ca.pem.'],
  ] as const)('is refused on %s as %j', (platform, text, problem) => {
    const fake = vi.spyOn(process, 'platform', 'get').mockReturnValue(platform);
    const found = validatePath(text, '~/ca.pem');
    fake.mockRestore();
    expect(found).toBe(problem);
  });

  it('loses the blanks within its quotes', () => expect(normalizePath('" /a b "')).toBe('/a b'));
});

it.each([
  [' 3.4.0 ', undefined],
  ['3.3.99', 'etcd older than 3.4 does not fit to what is set here.'],
  [' ', expect.stringMatching(/^Type a version such as 3\.\d+\.\d+\.$/)],
  ['3.5', expect.stringMatching(/^"3\.5" is not a version of three numbers such as 3\.\d+\.\d+\.$/)],
])('checks the version %j', (text, problem) => expect(validateEtcdVersion(text)).toEqual(problem));

describe('archives', () => {
  const example = 'an address such as https://HOST/etcd-v3.5.33-linux-arm64.tar.gz';

  it.each([
    [' 3.5.33 ', undefined],
    ['/etcd-v3.5.33-darwin-arm64.zip', '"etcd-v3.5.33-darwin-arm64.zip" is for macOS; the hosts need one for linux.'],
    [
      'amd64=/etcd-v3.5.33-linux-arm64.tar.gz',
      '"etcd-v3.5.33-linux-arm64.tar.gz" is an archive for arm64, not for amd64.',
    ],
    ['https://a:99999/e.tgz', `"https://a:99999/e.tgz" is not ${example}.`],
    ['https://a$b/e.tgz', `"https://a$b/e.tgz" is not ${example}.`],
    ['https://ann@a/e.tgz', 'No user or password in the address: it is saved in the profile.'],
  ])('are checked as %j', (text, problem) => expect(validateArchives(text)).toBe(problem));

  it('are those of the release for a version between blanks', () => {
    expect(parseArchives(' 3.5.33 ').map(({ arch }) => arch)).toContain('arm64');
  });
});

describe('a login', () => {
  it.each([
    [0, false],
    [1, true],
    [65535, true],
    [65536, false],
    [22.5, false],
  ])('with the port %d is valid: %s', (port, isValid) => {
    expect([parseLogin(`pi1:${port}`).ok, validateSsh({ port }) === undefined]).toEqual([isValid, isValid]);
  });

  it('needs a user before its "@", which may be one letter', () => {
    expect(parseLogin('@pi1')).toEqual({ ok: false, message: 'This cannot be a login name.' });
    expect(parseLogin('a@pi1')).toEqual({ ok: true, value: { user: 'a', target: 'pi1' } });
  });

  it.each([{ host: '-v' }, { identityFile: '-v' }, { jump: 'a\u0007' }])('is refused with %j', (ssh) => {
    expect(validateSsh(ssh)).toBe('This SSH setting is not allowed here.');
  });
});

describe('a host', () => {
  const others = [host('Attic', 'FD00::a')];

  it('clashes with another whatever the case of name and address', () => {
    expect(findClash(host('aTTIC', '10.0.0.1'), others)).toBe('There is already a host named Attic (FD00::a).');
    expect(findClash(host('b', 'fd00::A'), others)).toBe('fd00::A is already the address of Attic.');
  });

  it('is edited without the blanks around a value, and only if it is there', () => {
    expect(editHost(others, 0, 'name', ' roof ')).toEqual({ ok: true, value: [host('roof', 'FD00::a')] });
    expect(editHost(others, 1, 'name', 'roof')).toEqual({ ok: false, message: 'There is no such host.' });
    expect(editHost(others, 0, 'zone', 'a\u0007')).toMatchObject({ message: expect.stringContaining('control') });
  });

  it.each([
    [['fd00::A'], undefined],
    [[], 'Pi1.home has no address yet, as seen from here: make a DNS record for FD00::a before the hosts are set up.'],
    [['10.0.0.1'], 'Pi1.home resolves to 10.0.0.1, as seen from here, not to FD00::a.'],
  ])('is compared with the addresses %j of its name, whatever their case', (addresses, warning) => {
    const named = host('pi1', 'FD00::a', { dnsNames: ['Pi1.home'] });
    expect(describeDnsMismatch(named, { 'pi1.home': addresses })).toBe(warning);
  });
});

it('reads 10,000 lines of a list, and no more', () => {
  const most = 'a\n'.repeat(10_000);
  expect(normalizeText(most)).toBe(most);
  expect(normalizeText(`${most}a`)).toEqual({
    problem: 'This is too long for a list of hosts: at most 10000 lines are read.',
  });
});

describe('names in the certificates', () => {
  it.each<[Answers, string[]]>([
    [{ caSource: 'existing', caUse: 'named' }, ['peers.home']],
    [{ caSource: 'existing', caUse: 'shared' }, []],
    [{ caSource: 'existing', caUse: 'named', allowedPeer: undefined }, []],
    [{ caSource: 'vault', vaultReady: 'prepare', vaultUse: 'named' }, []],
    [{ vaultUse: 'named' }, []],
  ])('have the allowed one only where members ask for it: %j', (answers, names) => {
    const rows = listSanRows({ hosts: [host('pi1', '10.0.0.1')], allowedPeer: 'peers.home', ...answers });
    expect(rows[0]?.peer).toStrictEqual(['10.0.0.1', ...names]);
  });

  it('get one hint each, warnings first, and a shared name one for the hosts that have it', () => {
    const addresses = [
      { address: '10.9.0.1', interface: 'wlan0', listens: false },
      { address: '10.8.0.1', interface: 'eth1', listens: true },
      { address: 'FD00::a', interface: 'eth0', listens: true },
    ];
    const hosts = [
      host('pi1', 'fd00::A', { dnsNames: ['Etcd.home'], addresses }),
      host('pi2', '10.0.0.2', { dnsNames: ['ETCD.home'] }),
      host('pi3', '10.0.0.3', { dnsNames: ['pi3.home'] }),
    ];
    expect(listSanHints({ hosts }).map(({ text }) => text)).toEqual([
      'pi1 listens on 10.8.0.1 but no certificate covers it.',
      'etcd.home is in the certificates of pi1, pi2, which suits a name that resolves to any of them.',
      'pi1 also has 10.9.0.1 (wlan0). If clients connect to that, add it.',
    ]);
  });
});
