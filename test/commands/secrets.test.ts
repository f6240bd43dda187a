/** Plants secrets wherever people and programs put them, runs the commands that meet them, and searches all that they leave. */
import { generateKeyPairSync } from 'node:crypto';
import { chmod, mkdir, readdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { beforeAll, expect, it } from 'vitest';
import { Home } from '../support/home.ts';

const home = new Home();
const at = (name: string) => join(home.path, name);

/** By the place in which it is planted. */
const planted = new Map<string, string>();
function plant(place: string): string {
  const secret =
    planted.get(place) ?? `Ex4mple/${planted.size + 10}+${Buffer.from(place).toString('hex').slice(0, 12)}`;
  planted.set(place, secret);
  return secret;
}
const KEY = generateKeyPairSync('ec', { namedCurve: 'P-256' })
  .privateKey.export({ type: 'pkcs8', format: 'pem' })
  .toString();
const KEY_BODY = KEY.split('\n').slice(1, -2);

/** The secret as it is, and the part of its base64 that is the same wherever it begins. */
const listForms = (secret: string): string[] => [
  secret,
  encodeURIComponent(secret),
  ...[0, 1, 2].map((offset) =>
    Buffer.from(' '.repeat(offset) + secret)
      .toString('base64')
      .slice(offset === 0 ? 0 : offset + 1, -4),
  ),
];

const HOSTS = 'schemaVersion: 1\nname: lab\nhosts:\n  - { name: pi1, address: 127.0.0.9, ssh: { port: 1 } }\n';
const VAULT = `ca: { source: vault, vault: { address: "https://127.0.0.1:1", roles: { server: etcd, peer: etcd, client: etcd }`;
const ENVIRONMENT = () => ({
  ETCD_WIZARD_SUDO_PASSWORD: plant('sudo password'),
  ETCD_WIZARD_CA_PASSPHRASE: plant('passphrase of the CA'),
  VAULT_ADDR: 'https://127.0.0.1:1',
  VAULT_TOKEN: plant('token for Vault'),
  ETCD_WIZARD_VAULT_PI1_PASSWORD: plant('password for Vault'),
  ETCDCTL_USER: `root:${plant('user of etcdctl')}`,
  ETCDCTL_PASSWORD: plant('password of etcdctl'),
  https_proxy: `http://me:${plant('proxy')}@127.0.0.1:3128`,
  GITHUB_TOKEN: plant('variable of another program'),
});

/** Input files, which hold the secrets. */
const inputs = (): Record<string, string> => ({
  'ok.yaml': HOSTS,
  'vault.yaml': `${HOSTS}${VAULT} } }\n`,
  'vault-address.yaml': `${HOSTS}${VAULT} } }\n`.replace('https://', `https://root:${plant('address of Vault')}@`),
  'archive.yaml': `${HOSTS}etcd: { install: archive, archives: [{ arch: arm64, url: "https://127.0.0.1:1/etcd.tgz?token=${plant('address of an archive')}" }] }\n`,
  'tab.yaml': `${HOSTS}ca:\n\t{ source: vault, password: ${plant('line with a tab')} }\n`,
  'list.yaml': `${HOSTS}ca: [{ passphrase: "${plant('list in a profile')}" }]\n`,
  'names.yaml': `${HOSTS}passwort: ${plant('German field')}\npw: ${plant('short field')}\nsudo: ${plant('field named sudo')}\nсекрет: ${plant('Russian field')}\n`,
  'nested.yaml': `${HOSTS}ca: { source: [{ geheim: "${plant('field without a known name')}" }] }\n`,
  'jump.yaml': HOSTS.replace('port: 1', `jump: "pi:${plant('bastion').replace(/\W/g, '')}@bastion"`),
  'ssh-password': `${plant('SSH password')}\n`,
  logins: `ETCD_WIZARD_VAULT_PI1_SECRET_ID=${plant('secret id of Vault')}\n`,
  hosts: `pi1=pi:${plant('list of hosts')}@127.0.0.9\n`,
  'pasted.log': [
    'Dec 21 10:00:00 pi1 etcd[1]: remote error: tls: bad certificate',
    KEY,
    `data:\n  tls.key: ${Buffer.from(KEY).toString('base64')}`,
    `  password: ${Buffer.from(plant('Secret of Kubernetes')).toString('base64')}`,
    JSON.stringify({ level: 'info', msg: 'x', key: KEY }),
    `ETCDCTL_USER=root:${plant('user in a log')} etcdctl endpoint health`,
    `curl -u root:${plant('curl in a log')} https://10.0.11.1:2379/version`,
    `sshpass -p '${plant('sshpass in a log')}' ssh pi@pi1`,
    `openssl pkey -in ca.key -passin pass:${plant('openssl in a log')}`,
    `echo ${plant('echo in a log')} | sudo -S systemctl restart etcd`,
    `postgres://app:${plant('URL in a log').replace(/\W/g, '')}@db:5432 connection refused`,
  ].join('\n'),
});

/** Each is run with JSON, and with all that it can tell as text. */
const listCommands = (): string[][] => [
  ['plan', './ok.yaml', '--ssh-password-file', 'ssh-password'],
  ['replay', './ok.yaml', '--yes', '--accept-new-host-keys', '--ssh-password-file', 'ssh-password'],
  ['replay', './vault.yaml', '--yes', '--vault-credentials', 'logins'],
  ['vault', 'check', './vault.yaml', '--vault-credentials', 'logins'],
  ['plan', './ok.yaml', `--sudo-password=${plant('flag with a value')}`],
  ['plan', './ok.yaml', '--sudo-password', plant('flag and a word')],
  ['plan', './ok.yaml', '--sudo-password-file', plant('secret for a file')],
  ['plan', `pi:${plant('login for a profile')}@127.0.0.1`],
  ...['vault-address', 'archive', 'tab', 'list', 'names', 'nested', 'jump'].flatMap((name) => [
    ['profile', 'validate', `./${name}.yaml`],
    ['profile', 'import', `./${name}.yaml`, '--yes'],
    ['plan', `./${name}.yaml`],
  ]),
  ['new', '--save-only', '--yes', '--hosts', './hosts'],
  ['new', '--save-only', '--yes', '--hosts', `pi:${plant('login for new')}@127.0.0.9`],
  ['adopt', `pi:${plant('login for adopt')}@127.0.0.1`],
  ['profile', 'recover', 'lab', `pi:${plant('login for recover')}@127.0.0.1`],
  ['doctor', '--ssh', `pi:${plant('login for the doctor')}@127.0.0.1`],
  ['doctor', '--endpoints', `https://root:${plant('endpoint')}@127.0.0.1:1`],
  ['health', '--once', '--endpoints', `root:${plant('endpoint without a scheme')}@127.0.0.1:1`],
  ['doctor', '--explain', `etcdctl --user root:${plant('explained command')} endpoint health`],
  ['doctor', '--explain-file', 'pasted.log', '--bundle', 'BUNDLE'],
  ['doctor', './ok.yaml', '--bundle', 'BUNDLE', '--ssh-password-file', 'ssh-password'],
  ['doctor', '--endpoints', 'https://127.0.0.1:1', '--bundle', 'BUNDLE'],
  ['health', './ok.yaml', '--once'],
  ['certs', 'list', './ok.yaml'],
  ['snapshot', 'save', './ok.yaml', '--ssh-password-file', 'ssh-password'],
];

/** Records arguments and environment of the programs that the commands start, and goes on with the real one. */
const RECORDER = `#!/bin/sh
{ printf '%s\\n' "$0" "$@"; env; } >>"$(dirname "$0")/../started"
PATH=\${PATH#*:}; exec "$(basename "$0")" "$@"
`;

beforeAll(async () => {
  await mkdir(at('bin'));
  for (const program of ['ssh', 'ssh-add', 'sh']) {
    const shell = program === 'sh' ? RECORDER.replace('#!/bin/sh', '#!/bin/sh -p') : RECORDER;
    await writeFile(at(`bin/${program}`), shell);
    await chmod(at(`bin/${program}`), 0o755);
  }
  for (const [name, text] of Object.entries(inputs())) await writeFile(at(name), text, { mode: 0o600 });
});

/** All files below the home but the input, with packed ones unpacked. */
async function readWritten(): Promise<[name: string, text: string][]> {
  const known = new Set(Object.keys(inputs()).map(at));
  const entries = await readdir(home.path, { recursive: true, withFileTypes: true });
  const paths = entries.filter((entry) => entry.isFile()).map((entry) => join(entry.parentPath, entry.name));
  return Promise.all(
    paths
      .filter((path) => !known.has(path))
      .map(async (path) => {
        const bytes = await readFile(path);
        return [path, (path.endsWith('.tgz') ? gunzipSync(bytes) : bytes).toString()];
      }),
  );
}

it('no planted secret is in output, files, or arguments and environment of other programs', async () => {
  const outputs: [name: string, text: string][] = [];
  for (const [index, command] of listCommands().entries())
    for (const more of [['--json'], ['--verbose', '--log-file', `log-${index}`]]) {
      const words = [...command, ...more].map((word) => (word === 'BUNDLE' ? `${index}-${more.length}.tgz` : word));
      const env = { ...ENVIRONMENT(), PATH: `${at('bin')}:${process.env.PATH}` };
      const { stdout, stderr } = await home.run(words, { env });
      const label = `${words.slice(0, 2).join(' ')} (${index}) ${more.join(' ')}`;
      expect(stdout + stderr, label).not.toBe('');
      outputs.push([label, stdout + stderr]);
    }
  const written = await readWritten();
  expect(written.filter(([name]) => name.endsWith('.tgz'))).toHaveLength(6);
  const started = written.find(([name]) => name.endsWith('/started'))?.[1] ?? '';
  expect(started).toContain('127.0.0.9');

  const secrets = [...planted, ...KEY_BODY.map((line): [string, string] => ['private key', line])];
  expect(planted.size).toBeGreaterThan(35);
  const found = [...outputs, ...written].flatMap(([name, text]) =>
    secrets.flatMap(([place, secret]) =>
      [...listForms(secret), secret.replace(/\W/g, '')].some((form) => text.includes(form))
        ? [`${place}: ${name}`]
        : [],
    ),
  );
  expect(found).toEqual([]);
});
