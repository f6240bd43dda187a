/** What is typed wrongly, and files that are not what they should be: exit code, words, next step, JSON. */
import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { beforeAll, describe, expect, it } from 'vitest';
import { nameProgram } from '../../src/base/program-name.ts';
import { createProgram } from '../../src/commands/program.ts';
import { createCa } from '../../src/pki/ca.ts';
import type { Result } from '../setup/process.ts';
import { Home } from '../support/home.ts';

const home = new Home();
const at = (name: string) => join(home.path, name);

const PROFILE = `schemaVersion: 1
name: homelab
hosts:
  - { name: pi1, address: 127.0.0.9, ssh: { port: 1 } }
`;

beforeAll(async () => {
  await writeFile(at('ok.yaml'), PROFILE);
  for (const name of ['a', 'b']) {
    const ca = await createCa({ commonName: name, keyAlgorithm: 'ecdsa-p256', validityDays: 30, now: Date.now() });
    await writeFile(at(`${name}-key.pem`), ca.keyPem, { mode: 0o600 });
    await writeFile(at(`${name}.pem`), ca.certificatePem);
  }
  await writeFile(at('cut.pem'), '-----BEGIN CERTIFICATE-----\nMIIB\n-----END CERTIFICATE-----\n');
  await writeFile(at('secret'), 'hunter2\n', { mode: 0o644 });
  await mkdir(at('folder'));
  await writeFile(at('passwd'), 'root:x:0:0:root:/root:/bin/bash\n');
  // The first command that plans loads most modules.
  await home.run(['plan', './ok.yaml']);
});

/** One JSON document on standard output, and it is the error. */
function errorIn({ stdout }: Result): { code: string; what: string; next: string[] } {
  expect(stdout.trim().split('\n')).toHaveLength(1);
  return (JSON.parse(stdout) as { error: { code: string; what: string; next: string[] } }).error;
}

describe('commands with invalid arguments', () => {
  it.each<[args: string, words: RegExp]>([
    ['bogus', /Unknown command "bogus"/],
    ['repla x', /Did you mean replay/],
    ['--bogus', /Unknown option "--bogus"/],
    ['plan', /"etcd-wizard plan" requires the profile argument/],
    ['plan a b', /Too many arguments for "etcd-wizard plan"/],
    ['member replace ./ok.yaml', /"etcd-wizard member replace" requires the name argument/],
    ['member add ./ok.yaml pi9 --address 10.0.11.999', /Invalid IPv4 address/],
    ['uninstall ./ok.yaml --yes', /To uninstall homelab, you must type its name/],
    ['uninstall ./ok.yaml --confirm other --yes', /--confirm specifies other, but the cluster is named homelab/],
    ['certs rotate-ca x --to bogus', /--to is "bogus": expected one of self-signed, existing, vault/],
    ['plan x --bogus', /Unknown option/],
    ['replay x --take-over', /--take-over requires a value: --take-over <host>/],
    ['replay ./ok.yaml --take-over pi9', /specifies pi9, but homelab has no such host/],
    ['replay ./ok.yaml --log-file', /--log-file requires a value/],
    ['certs export ok.yaml', /--client/],
    ['certs bogus', /Unknown command/],
    ['profile bogus', /Unknown command/],
    ['profile show', /requires the profile argument/],
    ['try --members 0', /--members is "0": expected a number between 1 and 9/],
    ['try --members two', /between 1 and 9/],
    ['health --interval 0', /between 0.2 and 3600/],
    ['handoff dns x --format y', /--format is "y": expected one of hosts, routeros, dnsmasq, unbound, bind\./],
    ['health --watch --once', /cannot be used with/],
    ['health --endpoints ftp://x', /is not a valid endpoint/],
    ['health --endpoints ,', /No endpoint/],
    ['health ok.yaml --endpoints https://127.0.0.1:1', /Specify either a profile or --endpoints/],
    ['doctor ok.yaml --endpoints https://127.0.0.1:1', /Use either a profile or --endpoints and --ssh, not both/],
    ['health --endpoints https://127.0.0.1:1 --cert a.pem', /without its key/],
    ['plan .', /neither a saved profile nor a path/],
    ['profile delete homelab --json', /./],
    ['new', /Input ended/],
  ])('suggest the next command: %s', async (args, words) => {
    const plain = await home.run(args.split(' '));
    // A profile that is not saved is bad input, not bad usage.
    const code = args.startsWith('profile delete') ? 65 : 64;
    expect(plain.code, plain.stderr).toBe(code);
    if (args.includes('--json')) return;
    expect(plain.stderr).toMatch(words);
    expect(plain.stderr).toContain('Next:');
    const json = await home.run(['--json', ...args.split(' ')]);
    expect(json.code).toBe(code);
    expect(errorIn(json).what.length).toBeGreaterThan(0);
    expect(errorIn(json).next.length).toBeGreaterThan(0);
  });

  it('suggest another command when the app or a prompt needs a terminal', async () => {
    for (const args of [[], ['--plain'], ['--no-color']]) {
      const app = await home.run(args);
      expect(app.code).toBe(64);
      expect(app.stderr).toContain('etcd-wizard try --once');
    }
    const imported = await home.run(['profile', 'import', './ok.yaml']);
    expect(imported.code).toBe(64);
    expect(imported.stderr).toContain('--yes');
  });

  it('show the help of a command group without a command', async () => {
    for (const group of ['certs', 'profile', 'handoff']) {
      const result = await home.run([group]);
      expect(result.code).toBe(64);
      expect(result.stdout).toBe('');
      expect(result.stderr).toMatch(/^Examples:\n {2}etcd-wizard /);
      expect(errorIn(await home.run([group, '--json'])).next.join()).toContain(`etcd-wizard ${group} --help`);
    }
  });
});

describe('commands with invalid files', () => {
  it.each<[name: string, content: string | Buffer, words: RegExp]>([
    ['not YAML', 'schemaVersion: 1\nhosts:\n  - name: a\n   address: b\n', /line 4, "address: b"/],
    ['empty', '', /is empty/],
    ['binary', Buffer.from([0xff, 0, 0x41]), /not a text file/],
    ['a list', '- 1\n', /expected the fields/],
    ['of a newer version', 'schemaVersion: 2\n', /newer version of etcd-wizard/],
    [
      'invalid in several fields',
      'schemaVersion: 1\nname: X\nhosts: []\nfoo: 1\n',
      /name .*line 2.*\n(.*\n)*.*hosts.*line 3.*\n(.*\n)*.*foo.*line 4/,
    ],
    ['too big', Buffer.alloc(1_100_000, 'a'), /too large/],
    [
      'full of nested aliases',
      'a: &a [1,1,1,1,1,1,1,1,1]\nb: &b [*a,*a,*a,*a,*a,*a,*a,*a,*a]\nc: &c [*b,*b,*b,*b,*b,*b,*b,*b]\nd: [*c,*c,*c,*c,*c]\n',
      /aliases/,
    ],
  ])('refuse a profile that is %s', async (_name, content, words) => {
    await writeFile(at('bad.yaml'), content);
    const result = await home.run(['plan', './bad.yaml']);
    expect(result).toMatchObject({ code: 65, stdout: '', stderr: expect.stringContaining('Next:') });
    expect(result.stderr).toMatch(words);
    const validated = await home.run(['profile', 'validate', './bad.yaml', '--json']);
    expect(validated.code).toBe(65);
    expect(() => JSON.parse(validated.stdout) as unknown).not.toThrow();
  });

  it.each(['plan', 'replay', 'health'])('report an invalid profile as text and JSON: %s', async (command) => {
    await writeFile(at('bad.yaml'), 'schemaVersion: 2\n');
    expect(await home.run([command, './bad.yaml'])).toMatchObject({ code: 65, stdout: '' });
    expect(errorIn(await home.run([command, './bad.yaml', '--json'])).code).toBe('bad-profile');
  });

  it.each<[args: string, words: RegExp]>([
    ['plan nosuch', /no saved profile named nosuch/],
    ['plan ./nosuch.yaml', /nosuch\.yaml does not exist/],
    ['plan ./passwd', /expected the fields/],
    ['certs export ok.yaml --client nobody --out out', /no client "nobody"/],
    ['replay ok.yaml --sudo-password-file ./nosuch', /secret file \.\/nosuch/],
    ['replay ok.yaml --sudo-password-file nosuch', /Its name is hidden because it may be the secret itself/],
    ['replay ok.yaml --sudo-password-file secret', /Other users on this computer can read it/],
    ['health --endpoints h:1 --cacert nosuch', /It does not exist/],
    ['health --endpoints h:1 --cacert folder', /It is a folder/],
    ['health --endpoints h:1 --cacert a-key.pem', /private key, not a certificate/],
    ['health --endpoints h:1 --cacert cut.pem', /cannot be read/],
    ['health --endpoints h:1 --cacert a.pem --cert a.pem --key b-key.pem', /does not match the certificate/],
    ['health --endpoints h:1 --cacert a.pem --cert a.pem --key a.pem', /certificate, not a private key/],
  ])('exit with 65 and the reason: %s', async (args, words) => {
    const result = await home.run(args.split(' '));
    expect(result.code, result.stderr).toBe(65);
    expect(result.stdout).toBe('');
    expect(result.stderr).toMatch(words);
    expect(result.stderr).not.toContain('hunter2');
    const json = await home.run([...args.split(' '), '--json']);
    expect(json.code).toBe(65);
    expect(errorIn(json).what).not.toBe('');
  });
});

it('every command is named as it can be typed after npm start', () => {
  const env = { npm_lifecycle_event: 'start', npm_package_name: 'etcd-wizard' };
  const names = createProgram('', async () => {}).commands.map((command) => command.name());
  expect(
    names.filter((name) => nameProgram(`etcd-wizard ${name} lab`, env) !== `npm start --silent -- ${name} lab`),
  ).toEqual([]);
  expect(nameProgram('etcd-wizard --help', env)).toBe('npm start --silent -- --help');
});

it.each([
  ['handoff etcdctl ./ok.yaml', 'replay ./ok.yaml'],
  ['certs list ./ok.yaml', 'replay ./ok.yaml'],
  ['profile import ./ok.yaml --yes', 'plan homelab'],
  ['profile delete nosuch --yes', 'profile list'],
])('after npm start the next command can be typed as it is named: %s', async (args, next) => {
  const env = { npm_lifecycle_event: 'start', npm_package_name: 'etcd-wizard' };
  const { stderr } = await home.run(args.split(' '), { env });
  expect(stderr).toContain(`npm start --silent -- ${next}\n`);
  expect(stderr).not.toContain('etcd-wizard ');
  await home.run(['profile', 'delete', 'homelab', '--yes']);
});

describe('--json', () => {
  it.each<[args: string, code: number]>([
    ['plan ./ok.yaml', 1],
    ['replay ./ok.yaml --yes', 1],
    ['replay ./ok.yaml --dry-run', 1],
    ['health ./ok.yaml', 6],
    ['health --endpoints https://127.0.0.1:1 --once', 1],
    ['certs export ./ok.yaml --client root --out out', 1],
    ['handoff etcdctl ./ok.yaml', 0],
    ['handoff kubeadm ./ok.yaml', 0],
    ['handoff k3s ./ok.yaml --install --yes', 65],
    ['handoff dns ./ok.yaml --format bind', 0],
    ['profile import ./ok.yaml --yes', 0],
    ['profile list', 0],
    ['profile show homelab', 0],
    ['profile path homelab', 0],
    ['profile validate homelab', 0],
    ['profile export homelab', 0],
    ['profile export homelab ./copy.yaml', 0],
    ['profile delete homelab --yes', 0],
  ])('prints only JSON to standard output: %s', async (args, code) => {
    const result = await home.run([...args.split(' '), '--json']);
    expect(result.code, result.stderr).toBe(code);
    const lines = result.stdout.trim().split('\n');
    // Long work is one event a line, everything else one document.
    if (!args.startsWith('replay') || args.includes('--dry-run')) expect(lines).toHaveLength(1);
    for (const line of lines) expect(typeof JSON.parse(line)).toBe('object');
  });
});

it('an error has a sign, its reason, and the next step', () => home.pin(['plan', 'nosuch']));
