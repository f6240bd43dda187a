import { describe, expect, it } from 'vitest';
import { WizardError } from '../../src/base/errors.ts';
import { checkProfile, formatProblem, readProfile } from '../../src/profile/read.ts';

const GOOD = `schemaVersion: 1
name: lab
hosts:
  - name: pi1
    address: 10.0.11.1
  - name: pi2
    address: 10.0.11.2
`;

const VAULT = `${GOOD}ca: { source: vault, vault: { address: "VAULT", roles: { server: a, peer: a, client: a } } }
`;

const problems = (text: string): string[] => {
  const checked = checkProfile(text, 'lab.yaml');
  return checked.ok ? [] : checked.problems.map(formatProblem);
};
const errorOf = (text: string): WizardError => {
  try {
    readProfile(text, 'lab.yaml');
  } catch (error) {
    if (error instanceof WizardError) return error;
    throw error;
  }
  throw new Error('it was accepted');
};

describe('problems of an invalid profile', () => {
  it.each(
    Object.entries({
      'hosts[1].address (line 6) is missing: expected an IPv4 or IPv6 address such as 10.0.11.1': GOOD.replace(
        '    address: 10.0.11.2\n',
        '',
      ),
      'hosts[1].address (line 7) is "10.0.11": expected an IPv4 or IPv6 address such as 10.0.11.1': GOOD.replace(
        '10.0.11.2',
        '10.0.11',
      ),
      'hosts[1].address (line 7) is "0.0.0.0": expected an IPv4 or IPv6 address such as 10.0.11.1': GOOD.replace(
        '10.0.11.2',
        '0.0.0.0',
      ),
      'name (line 2) is "../../x": expected a name of at most 63 lowercase letters, digits and "-", not starting or ending with "-"':
        GOOD.replace('name: lab', 'name: ../../x'),
      'topologie (line 8) is "external": expected a known field name; did you mean topology?': `${GOOD}topologie: external\n`,
      'topology (line 8) is "inside": expected one of external, stacked': `${GOOD}topology: inside\n`,
      'hosts[0].zone (line 5) is 1: expected a zone name, in quotes: "1"': GOOD.replace(
        'name: pi1',
        'name: pi1\n    zone: 1',
      ),
      'hosts[0].peerPort (line 5) is "02380": expected a port between 1 and 65535': GOOD.replace(
        'name: pi1',
        'name: pi1\n    peerPort: "02380"',
      ),
      'etcd.version (line 8) is 3.5: expected a version in quotes, such as "3.5.16"': `${GOOD}etcd: { version: 3.5 }\n`,
      'snapshots.every (line 8) is "5m": expected a number of hours or days, such as 6h or 1d': `${GOOD}snapshots: { every: 5m }\n`,
      'snapshots (line 8) is 7: expected settings such as { every: 1d, keep: 7 }, or false for no backups': `${GOOD}snapshots: 7\n`,
      'snapshots.directory (line 8) is "/var/lib/etcd/x": expected a directory outside etcd’s data directory, which is moved when the data is replaced': `${GOOD}snapshots: { directory: /var/lib/etcd/x }\n`,
      'etcd.clientPort (line 8) is 70000: expected a port between 1 and 65535': `${GOOD}etcd: { clientPort: 70000 }\n`,
      'etcd.image (line 8) is "mirror.home/etcd:3.5.24-0": expected no image: only static pods (runtime: static-pod) use one': `${GOOD}etcd: { image: mirror.home/etcd:3.5.24-0 }\n`,
      'etcd.image (line 9) is "--privileged": expected a container image such as registry.k8s.io/etcd:3.6.8-0, not starting with "-"': `${GOOD}runtime: static-pod\netcd: { image: --privileged }\n`,
      'etcd.dataDir (line 8) is "/etc": expected an absolute path without "..", "//" or a trailing slash, and not a system directory': `${GOOD}etcd: { dataDir: /etc }\n`,
      'etcd.dataDir (line 8) is "/var/lib/../../etc": expected an absolute path without "..", "//" or a trailing slash, and not a system directory': `${GOOD}etcd: { dataDir: /var/lib/../../etc }\n`,
      'hosts[1].name (line 6) is "pi1": expected a unique name; hosts[0] has the same one': GOOD.replace('pi2', 'pi1'),
      'hosts[1].name (line 6) is "PI1": expected a name that differs from hosts[0]’s by more than case': GOOD.replace(
        'pi2',
        'PI1',
      ),
      'hosts[1].address (line 7) is "10.0.11.1": expected a unique address; hosts[0] has the same address and peer port':
        GOOD.replace('10.0.11.2', '10.0.11.1'),
      'hosts[0].ssh.user (line 5) is "-oProxyCommand=x": expected a login name, not starting with "-"': GOOD.replace(
        'name: pi1',
        'name: pi1\n    ssh: { user: -oProxyCommand=x }',
      ),
      'hosts[0].ssh.jump (line 5) is "-oProxyCommand=x": expected a bastion as [user@]host[:port], not starting with "-"':
        GOOD.replace('name: pi1', 'name: pi1\n    ssh: { jump: -oProxyCommand=x }'),
      'hosts[0].zone (line 5) is "az\\x1b[2J": expected a zone name, without control or invisible characters':
        GOOD.replace('name: pi1', 'name: pi1\n    zone: "az\\e[2J"'),
      'etcd.extraArgs.enable-pprof (line 8) is null: expected a flag value': `${GOOD}etcd: { extraArgs: { enable-pprof: } }\n`,
      'etcd.extraArgs.cert-file (line 8) is "/tmp/x": expected a different flag: the wizard manages the certificate files': `${GOOD}etcd: { extraArgs: { cert-file: /tmp/x } }\n`,
      'ca.vault.address (line 8) is "https://vault.home;reboot": expected a Vault URL such as https://vault.home:8200':
        VAULT.replace('VAULT', 'https://vault.home;reboot'),
      'ca.vault.address (line 8) is "https://%24(reboot)": expected a Vault URL such as https://vault.home:8200':
        VAULT.replace('VAULT', 'https://%24(reboot)'),
      'ca.vault.address (line 8) is (hidden; it looks like a secret): expected a Vault URL such as https://vault.home:8200':
        VAULT.replace('VAULT', 'https://me:hunter2@vault.home'),
      'ca.vault.username (line 8) is "../../sys/seal": expected a username without "/"': VAULT.replace(
        'VAULT',
        'https://vault.home',
      ).replace('roles', 'auth: userpass, username: ../../sys/seal, roles'),
      'hosts[0].ssh.password (line 5) is (hidden; profiles must not contain secrets): expected a known field name; see docs/profile.md':
        GOOD.replace('name: pi1', 'name: pi1\n    ssh: { password: hunter2 }'),
      'hosts[0].dnsNames (line 4) is missing: expected at least one DNS name, because addressing is dns':
        `${GOOD}addressing: dns\n`.replace('address: 10.0.11.2', 'address: 10.0.11.2\n    dnsNames: [pi2.home]'),
      'ca.vault (line 8) is missing: expected address and roles, because ca.source is vault': `${GOOD}ca: { source: vault }\n`,
      'etcd.archives (line 8) is missing: expected one entry per architecture, or just etcd.version for the official etcd release, because install is archive': `${GOOD}etcd: { install: archive }\n`,
      'hosts (line 3) is "pi1": expected a list of hosts, each with a name and an address':
        'schemaVersion: 1\nname: lab\nhosts: pi1\n',
      '(the whole file) (line 1) is [{"schemaVersion":1}]: expected the fields schemaVersion, name and hosts':
        '- schemaVersion: 1\n',
      'ca.vault.roles (line 8) is missing: expected server, peer and client, indented below it': `${GOOD}ca: { source: vault, vault: { address: "https://vault.home" } }\n`,
      'hosts[0].ssh (line 5) is "pi": expected fields, indented below it': GOOD.replace(
        'name: pi1',
        'name: pi1\n    ssh: pi',
      ),
    }),
  )('name the field, its line and the expected value: %s', (expected, text) => {
    expect(problems(text)).toEqual([expected]);
  });

  it('are all reported at once in the order of the file, cross-field rules included', () => {
    const text =
      'schemaVersion: one\nname: Lab\nhosts:\n  - {name: a, address: 10.0.0.1}\n  - {name: a, address: nonsense}\n  - {name: b, address: 10.0.0.1}\netcd: {extraArgs: {name: x}}\n';
    expect(problems(text)).toEqual([
      'schemaVersion (line 1) is "one": expected the number 1',
      'name (line 2) is "Lab": expected a name of at most 63 lowercase letters, digits and "-", not starting or ending with "-"',
      'hosts[1].address (line 5) is "nonsense": expected an IPv4 or IPv6 address such as 10.0.11.1',
      'hosts[1].name (line 5) is "a": expected a unique name; hosts[0] has the same one',
      'hosts[2].address (line 6) is "10.0.0.1": expected a unique address; hosts[0] has the same address and peer port',
      'etcd.extraArgs.name (line 7) is "x": expected a different flag: this one is derived from other profile fields',
    ]);
    expect(errorOf(text)).toMatchObject({ code: 'bad-profile', exitCode: 65, message: 'lab.yaml has 6 problems.' });
  });

  it('are at most a hundred', () => {
    const many = Array.from({ length: 150 }, (_, index) => `k${index}: 1\n`).join('');
    expect(problems(`${GOOD}${many}`)).toHaveLength(100);
  });

  it.each([
    'ca: [{ passphrase: hunter2 }]',
    'ca: { source: [{ geheim: hunter2 }] }',
    'passwort: hunter2',
    'pw: hunter2',
    'sudo: hunter2',
    'секрет: hunter2',
    'ssh:\n\t{ user: pi, password: hunter2 }',
    'ssh:\n\t{ user: pi, geheim: hunter2 }',
    'consumers: [{ kind: k3s, hosts: [{ address: 10.0.0.9, ssh: { jump: "pi:hunter2@bastion" } }] }]',
  ])('never quote the secret in %j', (text) => {
    const error = errorOf(`${GOOD}${text}\n`);
    expect(error.exitCode).toBe(65);
    expect(JSON.stringify(error)).not.toContain('hunter2');
  });

  it('never contain a private key', () => {
    const text = GOOD.replace('name: lab', 'name: "-----BEGIN PRIVATE KEY-----MIIsecret"');
    expect(problems(text).join()).not.toContain('MIIsecret');
  });
});

describe('a profile that another program saved', () => {
  it.each<[label: string, change: (text: string) => string]>([
    ['ends its lines with carriage returns alone', (text) => text.replaceAll('\n', '\r')],
    ['ends its lines as Windows does', (text) => text.replaceAll('\n', '\r\n')],
    ['is indented with no-break blanks', (text) => text.replace(/^ +/gm, (indent) => '\u00a0'.repeat(indent.length))],
    ['has curly quotes', (text) => text.replace(/: ([\w.]+)$/gm, ': “$1”').replace('“1”', '1')],
  ])('is the same profile if it %s', (_label, change) => {
    expect(readProfile(change(GOOD), 'lab.yaml').profile).toEqual(readProfile(GOOD, 'lab.yaml').profile);
  });

  it.each([
    ['zone: 1.10', 'in quotes: "1.10"'],
    ['zone: 007', 'in quotes: "007"'],
  ])('is told how to write %s', (line, expected) => {
    expect(problems(`schemaVersion: 1\nname: a\nhosts:\n  - name: a\n    address: 10.0.0.1\n    ${line}\n`)).toEqual([
      expect.stringContaining(expected),
    ]);
  });

  it('may not have more names than fit, and is told how many', () => {
    const names = Array.from({ length: 33 }, (_, index) => `a${index}.home`).join(', ');
    expect(
      problems(`schemaVersion: 1\nname: a\nhosts:\n  - { name: a, address: 10.0.0.1, dnsNames: [${names}] }\n`),
    ).toEqual([expect.stringContaining('expected at most 32 items')]);
  });
});

describe('file that is not a profile', () => {
  const bomb = `a: &a [x, x, x, x, x, x, x, x, x]\n${'bcdefgh'
    .split('')
    .map((name, index) => `${name}: &${name} [${`*${'abcdefgh'[index]}, `.repeat(9)}]`)
    .join('\n')}\n`;
  it.each([
    ['empty', '', 'lab.yaml is empty.', /at least schemaVersion, name and hosts/],
    ['comments only', '# nothing\n', 'lab.yaml is empty.', /at least schemaVersion/],
    [
      'truncated',
      'schemaVersion: 1\nname: lab\nhosts: [\n',
      'lab.yaml is not valid YAML.',
      /line 4: .*bracket is not closed/,
    ],
    ['binary', 'a: 1\nb\0c', 'lab.yaml is not a text file.', /Line 2, column 2/],
    ['not UTF-8', 'name: \ufffd', 'lab.yaml is not a text file.', /Line 1, column 7/],
    ['a duplicate field', 'name: a\nname: b\n', 'lab.yaml is not valid YAML.', /line 2, "name: b": duplicate field/],
    ['a YAML tag', 'name: !!js/function x\n', 'lab.yaml is not valid YAML.', /line 1, .*starts with ! needs quotes/],
    ['two documents', 'a: 1\n---\nb: 2\n', 'lab.yaml is not valid YAML.', /line 2, "---": a second document/],
    ['an alias in itself', `${GOOD}a: &a [*a]\n`, 'lab.yaml cannot be read.', /\*a refers to a block that contains it/],
    [
      'tens of thousands of fields',
      `${GOOD}${Array.from({ length: 40_000 }, (_, index) => `k${index}: 1\n`).join('')}`,
      'lab.yaml cannot be read.',
      /more than 20000 keys and values/,
    ],
    ['an alias bomb', bomb, 'Cannot read lab.yaml.', /aliases/],
    [
      'a wildcard without quotes',
      'names: [*.home]\n',
      'lab.yaml is not valid YAML.',
      /column 9: "\*\.home" starts with \*/,
    ],
    ['a Markdown code fence', '```yaml\na: 1\n```\n', 'lab.yaml is not valid YAML.', /line 1, "```yaml": .*remove it/],
    [
      'a tab as indentation',
      'a:\n\tb: 1\n',
      'lab.yaml is not valid YAML.',
      /line 2, "b: 1": the line starts with a tab; use spaces/,
    ],
    [
      'a dash without a space',
      'a:\n  -name: b\n   c: 1\n',
      'lab.yaml is not valid YAML.',
      /line 2, .* must start with "-" and a space/,
    ],
    [
      'a long dash',
      'a:\n  – name: b\n    c: 1\n',
      'lab.yaml is not valid YAML.',
      /line 2, .* must start with "-" and a space/,
    ],
    ['equals signs', 'name = a\nhosts:\n  b: 1\n', 'lab.yaml is not valid YAML.', /line 1, .* a colon and a space/],
    ['no-break space', 'a:\u00a01\nb: 2\n', 'lab.yaml is not valid YAML.', /line 1, .* nonstandard space/],
    [
      'a Windows path in double quotes',
      'a: "C:\\Users"\n',
      'lab.yaml is not valid YAML.',
      /line 1, .*use single quotes/,
    ],
    [
      'several mistakes',
      'a:1\nb: 2\npassword:x\nc: 3\n',
      'lab.yaml is not valid YAML.',
      /line 1, "a:1": a field name .* a colon and a space\nline 3, \(hidden.*: a field name .* a colon/,
    ],
    ['more than a megabyte', `# ${'x'.repeat(2 ** 20)}\n`, 'lab.yaml is too large to be a profile.', /1 MiB/],
    ['endless nesting', `a: ${'['.repeat(100_000)}`, /lab\.yaml (is|cannot)/, /./],
    ['nested too deeply', `a: ${'['.repeat(200)}${']'.repeat(200)}`, 'lab.yaml is nested too deeply.', /line 1/],
    [
      'a profile of a newer version',
      GOOD.replace('schemaVersion: 1', 'schemaVersion: 7'),
      'This profile was created by a newer version of etcd-wizard.',
      /schemaVersion is 7/,
    ],
  ])('is refused with a reason: %s', (_title, text, what, why) => {
    const error = errorOf(text);
    expect(error.message).toMatch(what);
    expect(error.why).toMatch(why);
    expect(error.exitCode).toBe(65);
  });

  it('cannot change an object prototype', () => {
    expect(problems(`${GOOD}__proto__: { topology: stacked }\n`)).toEqual([
      expect.stringContaining('__proto__ (line 8)'),
    ]);
    expect(({} as Record<string, unknown>).topology).toBeUndefined();
  });
});
