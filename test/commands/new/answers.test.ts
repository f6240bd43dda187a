/** `new` with answers beforehand, as scripts call it: files, standard input, flags, what is refused and with which code. */
import { mkdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { beforeEach, describe, expect, it } from 'vitest';
import { NEW_CLUSTER_RELEASE } from '../../../src/etcd/new-cluster-release.ts';
import { startMirror } from '../../engine/archive/mirror.ts';
import { Home } from '../../support/home.ts';

const home = new Home();
const at = (name: string) => join(home.path, name);
const saved = (name: string) => at(`.config/etcd-wizard/profiles/${name}.yaml`);
const has = (path: string) =>
  readFile(path).then(
    () => true,
    () => false,
  );
const HOSTS = ['--hosts', 'pi@10.0.11.1,pi@10.0.21.1', '--hosts', 'pi@10.0.31.1'];
const EXISTING_CA = ['--ca-source', 'existing', '--ca-file', '/ca.crt'];

beforeEach(async () => {
  home.clear();
  home.refuseSsh();
  await writeFile(
    at('lab.yaml'),
    `# a cluster of three
name: lab
hosts:
  - pi@10.0.11.1
  - { name: two, address: 10.0.21.1, zone: az2, ssh: { user: pi, port: 2222 } }
  - 10.0.31.1
certificates: own
validityDays: 365
clients: [root, k3s]
`,
  );
  await writeFile(at('lab.json'), JSON.stringify({ name: 'jason', hosts: '10.0.11.1\n10.0.21.1\n10.0.31.1' }));
  await writeFile(at('wrong.yaml'), 'name: Home Lab\nhosts: [10.0.11]\ninstal: package\ncaSource: valt\n');
  await writeFile(at('comments.yaml'), '# nothing yet\n\n');
  await writeFile(at('list.yaml'), '- name\n');
  await writeFile(at('cut.yaml'), 'name: "lab\n');
  await mkdir(at('folder'));
});

describe('new --save-only', () => {
  it('records the newest published patch release if no release is named', async () => {
    const next = NEW_CLUSTER_RELEASE.replace(/\d+$/, (patch) => String(Number(patch) + 1));
    const args = ['new', '--answers', 'lab.yaml', '--save-only', '--install', 'archive'];
    await home.run(args, { env: await startMirror([NEW_CLUSTER_RELEASE, next]) });
    expect(await readFile(saved('lab'), 'utf8')).toContain(next);
  });

  it('saves a valid profile from YAML answers, in which flags override the file', async () => {
    const args = ['new', '--answers', 'lab.yaml', '--save-only', '--validity-days', '90', '--install', 'present'];
    const made = await home.run(args);
    expect(made).toMatchObject({ code: 0, stdout: `Saved ${saved('lab')}\n` });
    const shown = JSON.parse((await home.run(['profile', 'show', 'lab', '--json'])).stdout);
    expect(shown).toMatchObject({
      hosts: [
        { name: 'pi1', address: '10.0.11.1', ssh: { user: 'pi' } },
        { name: 'two', zone: 'az2', ssh: { user: 'pi', port: 2222 } },
        { name: 'pi3', address: '10.0.31.1' },
      ],
      etcd: { install: 'present' },
      certificates: { validityDays: 90, clients: [{ commonName: 'root' }, { commonName: 'k3s' }] },
    });
    expect((await home.run(['profile', 'validate', 'lab'])).code).toBe(0);
  });

  it.each([
    ['the wizard’s own CA', [], undefined],
    ['customized certificates', ['--certificates', 'own'], '7300'],
    ['Vault', ['--ca-source', 'vault', '--vault-address', 'https://vault.home:8200'], undefined],
    ['an intermediate CA', [...EXISTING_CA, '--certificates', 'own'], '7300'],
    ['an existing CA', [...EXISTING_CA, '--ca-use', 'dedicated', '--certificates', 'own'], '1825'],
  ])('saves the default lifetime for %s', async (_name, flags, days) => {
    const made = await home.run(['new', '--name', 'lab', ...HOSTS, '--save-only', ...flags]);
    expect(made, made.stderr).toMatchObject({ code: 0 });
    expect(/validityDays: (\d+)/.exec(await readFile(saved('lab'), 'utf8'))?.[1]).toBe(days);
  });

  it('keeps the default data directory, since a host that it cannot check may have a disk there', async () => {
    expect((await home.run(['new', '--name', 'lab', ...HOSTS, '--save-only'])).code).toBe(0);
    const { stdout } = await home.run(['profile', 'show', 'lab', '--json']);
    expect(stdout).toContain('"/var/lib/etcd/lab"');
  });

  it('reads JSON from standard input, prints JSON, and refuses a name that is in use', async () => {
    const args = ['new', '--answers', '-', '--save-only', '--json'];
    const input = await readFile(at('lab.json'));
    const made = await home.run(args, { input });
    expect(made).toMatchObject({ code: 0, stderr: expect.stringMatching(/^▲ Could not check pi1.*\n$/) });
    expect(JSON.parse(made.stdout)).toEqual({ name: 'jason', path: saved('jason') });
    const again = await home.run(args, { input });
    expect(again.code).toBe(65);
    expect(JSON.parse(again.stdout).error.why).toContain('A saved cluster named jason already exists');
  });

  it('saves a profile from flags alone, and prints the wizard’s warnings', async () => {
    const made = await home.run([
      'new',
      '--save-only',
      '--name',
      'two',
      '--hosts',
      '10.0.1.1,10.0.1.2',
      '--certificates',
      'own',
      '--clients',
      'a b',
      '--clients',
      'c',
    ]);
    expect(made.code).toBe(0);
    expect(made.stderr).toContain('2 members are less reliable than 1');
    expect(await readFile(saved('two'), 'utf8')).toMatch(/commonName: a\n.*commonName: b\n.*commonName: c\n/);
  });
});

it('new recreates a profile from the answers that profile export writes', async () => {
  const file = at('again.yaml');
  expect((await home.run(['new', '--answers', 'lab.yaml', '--save-only'])).code).toBe(0);
  expect((await home.run(['profile', 'export', 'lab', file, '--answers'])).code).toBe(0);
  const made = await home.run(['new', '--answers', file, '--name', 'again', '--save-only']);
  expect(made.code, made.stderr).toBe(0);
  const text = async (name: string) => (await home.run(['profile', 'show', name])).stdout.replace(/^#.*$/gm, '');
  expect((await text('again')).replace('name: again', 'name: lab')).toBe(await text('lab'));
  expect((await home.run(['profile', 'export', 'lab', '--answers', '--json'])).stdout).toMatch(/^\{"text":"# Answers/);
});

describe('new with invalid answers', () => {
  it('lists all invalid answers at once, exits with 65, and saves nothing', async () => {
    const result = await home.run(['new', '--answers', 'wrong.yaml', '--save-only', '--clients', 'x']);
    expect(result.code).toBe(65);
    for (const words of [
      'wrong.yaml: 4 answers are not valid.',
      'instal: Unknown question; did you mean install?',
      'name is "Home Lab": Use lowercase letters',
      'hosts[0]: Invalid IPv4 address',
      'caSource is "valt": Choose one of self-signed, existing, vault.',
    ])
      expect(result.stderr).toContain(words);
    expect(await has(at('.config/etcd-wizard/profiles/homelab.yaml'))).toBe(false);
  });

  it.each<[args: string[], code: number, words: string]>([
    [['--answers', 'none.yaml'], 65, 'It does not exist.'],
    [['--answers', 'folder'], 65, 'It is a folder'],
    [['--answers', 'list.yaml'], 65, 'contains no answers'],
    [['--answers', 'cut.yaml'], 65, 'is not valid YAML'],
    [['--answers', 'comments.yaml', '--yes'], 64, 'hosts: not answered. Add at least one host'],
    [['--name', 'x', '--yes'], 64, 'hosts: not answered.'],
    [['--save-only'], 64, 'hosts: not answered.'],
    [HOSTS, 64, '--yes'],
    [['--hostss', 'x'], 64, 'Did you mean --hosts?'],
    [
      ['--vault-address', 'https://me:geheim@v:8200', '--ca-source', 'vault', ...HOSTS, '--yes'],
      65,
      'Remove the user name and password from the address',
    ],
    [
      ['--ca-source', 'vault', '--vault-address', 'http://v:8200', ...HOSTS, '--yes'],
      64,
      'A question is unanswered.\n  vaultPlainHttp: not answered.',
    ],
  ])('refuses %j with exit code %d', async (args, code, words) => {
    const result = await home.run(['new', ...args]);
    expect({ code: result.code, stdout: result.stdout }).toEqual({ code, stdout: '' });
    expect(result.stderr).toContain(words);
    expect(result.stderr).not.toContain('geheim');
    expect(result.stderr).toContain('Next:');
  });
});

it('new --yes saves nothing if it cannot check a host, so that it can be repeated', async () => {
  const hosts = [{ name: 'far', address: '10.0.11.1', ssh: { host: '127.0.0.9', port: 1 } }];
  const input = JSON.stringify({ name: 'far', hosts });
  const result = await home.run(['new', '--answers', '-', '--yes', '--json'], { input });
  expect(result.code).toBe(1);
  expect(JSON.parse(result.stdout).error).toMatchObject({ code: 'connect', why: expect.stringContaining('127.0.0.9') });
  expect(await has(saved('far'))).toBe(false);
});

it('new keeps names that look like numbers', async () => {
  const hosts = ['1.1', '1.10', '007']
    .map((zone, index) => `  - { address: 10.0.2.${index + 1}, zone: ${zone} }\n`)
    .join('');
  const made = await home.run(['new', '--answers', '-', '--save-only'], { input: `name: zones\nhosts:\n${hosts}` });
  expect(made, made.stderr).toMatchObject({ code: 0 });
  const shown = JSON.parse((await home.run(['profile', 'show', 'zones', '--json'])).stdout);
  expect(shown.hosts.map(({ zone }: { zone: string }) => zone)).toEqual(['1.1', '1.10', '007']);
});

it('new reads no more of its input than answers need', async () => {
  const refused = await home.run(['new', '--answers', '-', '--save-only'], { input: '# long\n'.repeat(1_000_000) });
  expect(refused).toMatchObject({
    code: 65,
    stderr: expect.stringMatching(/^✗ Cannot read Standard input\.\n {2}It is too large: the limit is 1 MiB\.$/m),
  });
});

it('new names a profile that is given as answers', async () => {
  const input = 'schemaVersion: 1\nname: a\nhosts: [{ name: a, address: 10.0.0.1 }]\n';
  const refused = await home.run(['new', '--answers', '-', '--save-only'], { input });
  expect(refused).toMatchObject({ code: 65, stderr: expect.stringContaining('Standard input is a profile') });
});

describe('new with an ambiguous list of hosts', () => {
  const SAVE = 'new --save-only --hosts ~/list.csv';
  beforeEach(() => writeFile(at('list.csv'), 'name,ip\nnas,10.0.0.5\nkv1,10.0.0.1\nkv2,10.0.0.2\nkv3,10.0.0.3\n'));

  it('saves nothing, and prints the candidates and the flag that selects them', async () => {
    await home.expectRun(SAVE, 65, '--select-hosts kv1,kv2,kv3');
    await home.expectRun(`${SAVE} --select-hosts kv1,kv9`, 65, 'no host or group "kv9"');
    expect(await has(saved('homelab'))).toBe(false);
  });

  it('uses the hosts that the flag or the answer file selects', async () => {
    await writeFile(at('some.yaml'), 'name: some\nhosts: ~/list.csv\nselectHosts: [nas, 10.0.0.2]\n');
    await home.expectRun(`${SAVE} --select-hosts all`, 0, 'homelab');
    await home.expectRun('new --save-only --answers some.yaml', 0, 'some');
    const listAddresses = async (name: string) => (await readFile(saved(name), 'utf8')).match(/10\.0\.0\.\d/g);
    expect(await listAddresses('homelab')).toHaveLength(4);
    expect(await listAddresses('some')).toEqual(['10.0.0.5', '10.0.0.2']);
  });
});
