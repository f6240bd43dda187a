/** `vault prepare` with a Vault in memory: what it says, asks, writes and changes. */
import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { VaultHome } from './vault-home.ts';

const home = new VaultHome();
const { vault } = home;
const PER_HOST = { server: '{host}', peer: '{host}', client: '{host}' };
const HOSTS = [
  { name: 'pi1', address: '10.0.11.1' },
  { name: 'pi2', address: '10.0.11.2' },
];

const configure = (fields: object, ca: object = {}) =>
  home.write({ roles: { server: 'etcd', peer: 'etcd', client: 'etcd' }, ...fields }, { ca, hosts: HOSTS });

interface Options {
  /** Typed at a terminal. */
  answers?: string[];
  env?: Record<string, string>;
  profile?: string;
}

/** @returns all that came of the command, also in Vault */
function prepareInFull(options = '', { answers, env, profile = './lab.yaml' }: Options = {}): Promise<string> {
  const typed = answers && { isTyped: true, input: `${answers.join('\n')}\n` };
  const token = { VAULT_ADDR: vault.address, VAULT_TOKEN: 'root' };
  return home.show(`vault prepare ${profile} ${options}`.trim(), { env: env ?? token, ...typed });
}

/** Without the reasons and commands of new things, and without what is there already. */
const prepare = async (...given: Parameters<typeof prepareInFull>) =>
  (await prepareInFull(...given))
    .replaceAll(/^(\+ .*\n)(?:.+\n)*\n/gm, '$1')
    .replaceAll(/^= .*\n(?: {2}\S.*\n)*/gm, '')
    .replace(/^\{"address.*$/m, (line) => {
      const { steps, ...rest } = JSON.parse(line) as { steps: { id: string; state: string }[] };
      return JSON.stringify({ ...rest, steps: steps.map(({ id, state }) => `${id}: ${state}`) });
    });

it('makes what is missing, once, and names the commands that come next', async () => {
  configure({ auth: 'approle', roles: PER_HOST });
  const shown = [
    await prepareInFull('--dry-run'),
    await prepare('', { answers: ['n'] }),
    await prepare('', { answers: ['y'] }),
    await prepare(),
    await prepare('--dry-run'),
  ];
  await expect(shown.join('\n')).toMatchFileSnapshot('prepare.txt');
});

it('gives logins new secrets, and says where the others are', async () => {
  configure({ auth: 'approle', roles: PER_HOST }, { dedicated: true });
  const shown = [await prepare('--yes')];
  const before = readFileSync(home.credentials, 'utf8');
  shown.push(await prepare('--new-credentials pi2 --new-credentials lab-root', { answers: ['y'] }));
  const lines = readFileSync(home.credentials, 'utf8').split('\n');
  expect(lines.filter((line) => before.includes(`${line}\n`))).toHaveLength(4);
  shown.push(
    await prepare('--new-credentials pi1 --out one.env --yes'),
    await prepare('--out none.env'),
    await prepare('--new-credentials pi3'),
  );
  await expect(shown.join('\n')).toMatchFileSnapshot('prepare-renewed.txt');
});

it('changes what is there only when told so', async () => {
  configure({ auth: 'userpass', username: 'etcd' });
  await prepare('--yes');
  const damage = () => vault.objects.set('pki/roles/etcd', { ...vault.objects.get('pki/roles/etcd'), max_ttl: 3600 });
  damage();
  const shown = [
    await prepare('--dry-run'),
    await prepare('--yes'),
    await prepare('', { answers: ['n'] }),
    await prepare('', { answers: ['y'] }),
  ];
  damage();
  shown.push(await prepare('--change-existing'));
  await expect(shown.join('\n')).toMatchFileSnapshot('prepare-changed.txt');
});

it('needs no logins where the user brings tokens', async () => {
  configure({ auth: 'token', namespace: 'home' });
  const env = { VAULT_ADDR: vault.address };
  const shown = [
    await prepare('--dry-run --json', { env }),
    await prepare('--dry-run', { env }),
    await prepare('', { env, answers: ['root', 'y'] }),
    await prepare('--yes --json'),
    await prepare('--dry-run --json'),
  ];
  await expect(shown.join('\n')).toMatchFileSnapshot('prepare-token.txt');
});

it('writes the name of the logins into a saved profile', async () => {
  const shown: string[] = [];
  for (const [name, fields] of [
    ['users', { auth: 'userpass' }],
    ['roles', { auth: 'approle', roles: PER_HOST }],
  ] as const) {
    configure(fields);
    await home.pin(['profile', 'import', './lab.yaml', '--name', name, '--yes']);
    shown.push(await prepare('--yes', { profile: name }), await home.show(`profile show ${name}`));
  }
  await expect(shown.join('\n')).toMatchFileSnapshot('prepare-saved.txt');
});

it('provides for hosts that are about to join', async () => {
  configure({ auth: 'approle', roleId: '{host}', roles: PER_HOST });
  await prepare('--yes');
  const shown = [
    await prepare("--new-host 'pi3=10.0.11.3 pi3.home' --new-host pi4=10.0.11.4 --yes"),
    // In the place of others.
    await prepare("--new-host 'pi5=10.0.11.2 pi5.home' --new-host pi1=10.0.11.9 --yes"),
    await prepare('--new-host pi1=10.0.11.1 --yes'),
    await prepare('--new-host pi6 --yes'),
  ];
  await expect(shown.join('\n')).toMatchFileSnapshot('prepare-joining.txt');
});

it('refuses what it cannot do before it changes anything, and goes on after a failure', async () => {
  configure({ auth: 'userpass', username: 'etcd' });
  vault.rights.set('', ['read']);
  const shown = [await prepare('--yes')];
  vault.rights.clear();
  vault.objects.set('sys/mounts/pki', { type: 'kv' }).set('sys/auth/userpass', { type: 'ldap' });
  shown.push(await prepare('--yes'));
  vault.reset();
  vault.failsAt = 'sys/mounts/root';
  shown.push(await prepare('--root-mount root --yes'));
  vault.failsAt = 'pki/roles/etcd';
  const all = "--root-mount root --out 'my file.env' --new-credentials pi1 --new-host pi3=10.0.11.3 --change-existing";
  shown.push(await prepare(`${all} --yes`), await prepare(`${all} --yes`));
  await expect(shown.join('\n')).toMatchFileSnapshot('prepare-failed.txt');
});
