/** How the hosts of a configuration are reached, whole. After a change: npx vitest run test/hosts/ssh-target.test.ts -u */
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import type { WizardError } from '../../src/base/errors.ts';
import { listHostAliases } from '../../src/hosts/ssh-config-file.ts';
import { formatEndpoint, formatSshCommand, resolveTarget } from '../../src/hosts/ssh-target.ts';
import type { SshSettings } from '../../src/profile/schema.ts';
import { createFolder } from '../create-folder.ts';

const CONFIG = `
Host aliased
  HostName %h.example.org
  HostKeyAlias the-pi
  Port 2222
  User = "pi"
Host pi* !pi9
  User second
  ProxyJump jumper@bastion:2200,inner
  IdentityFile ~/.ssh/%r@%h
  IdentityFile none
Host nested
  Include more/*.conf missing/*.conf
Host only
  IdentitiesOnly yes
  IdentityFile ~/.ssh/id_rsa
  CertificateFile ~/.ssh/only-cert.pub
Host 'two words' quoted
  IdentityFile "~/.ssh/with blank" # a comment
  IdentityAgent $OTHER_AGENT
Host agentless
  IdentityAgent none
  UserKnownHostsFile none
Host same-agent
  IdentityAgent SSH_AUTH_SOCK
  RevokedHostKeys ~/.ssh/revoked
Host unset-agent
  IdentityAgent $NO_SUCH_AGENT
  RevokedHostKeys none
Host direct
  ProxyJump none
  ProxyJump bastion
Host commanded
  ProxyJump none
  ProxyCommand nc %h %p
  ProxyJump bastion
Host without-command
  ProxyCommand none
  ProxyJump bastion
Match all
  ServerAliveInterval 5
Match user nobody-else
  Port 99
`;

const home = join(createFolder(), 'my home');
mkdirSync(join(home, '.ssh/more'), { recursive: true });
const files = {
  config: CONFIG,
  'more/b.conf': 'HostName 10.2.2.2\nUser b\n',
  'more/a.conf': 'User a\nHost other\nUser other\n',
  'more/.hidden.conf': 'Port 1\n',
  'more/a.txt': 'Port 2\n',
};
for (const [name, text] of Object.entries(files)) writeFileSync(join(home, '.ssh', name), text);

const HOSTS: readonly [address: string, settings?: SshSettings][] = [
  ['10.0.11.1'],
  ['fd00::1', { port: 2222 }],
  ['aliased'],
  ['ALIASED'],
  ['pi1'],
  ['pi9'],
  ['nested'],
  ['only'],
  ['quoted'],
  ['agentless'],
  ['same-agent'],
  ['unset-agent'],
  ['direct'],
  ['commanded'],
  ['without-command'],
  ['commanded', { jump: 'bastion' }],
  ['10.0.11.1', { host: 'pi1', user: 'me', jump: 'NONE', identityFile: '~/keys/%n' }],
  ['10.0.11.1', { user: 'pi', identityFile: '~/.ssh/id_ecdsa' }],
  ['only', { identityFile: '~/.ssh/mine' }],
  ['-oProxyCommand=x'],
];

it('each host of a configuration is reached as in the file', async () => {
  const environment = { HOME: home, USER: 'me', PATH: '/nowhere', SSH_AUTH_SOCK: '/agent', OTHER_AGENT: '/other' };
  const resolve = async ([address, settings = {}]: (typeof HOSTS)[number]): Promise<string[]> => {
    try {
      const target = await resolveTarget('member', address, settings, { environment });
      const { host: _, notes, identityFiles, ...rest } = target;
      return [
        `${formatSshCommand(target, 'id')}, at ${formatEndpoint(target)}`,
        ...Object.entries(rest).map(([name, value]) => `  ${name}: ${JSON.stringify(value)}`),
        `  keys: ${identityFiles.map(({ path, from }) => `${path} (${from})`).join(', ')}`,
        // The system's own configuration is another one on each machine.
        ...notes.filter((note) => note.startsWith(home)).map((note) => `  ${note}`),
      ];
    } catch (error) {
      const { message, why, next } = error as WizardError;
      return [`✗ ${message}`, `  ${why}`, ...next.map((line) => `  > ${line}`)];
    }
  };
  const all = await Promise.all(HOSTS.map(resolve));
  const usual = all[0] ?? [];
  const texts = HOSTS.map(([address, settings], index) => [
    `=== ${address} ${settings === undefined ? '' : JSON.stringify(settings)}`.trimEnd(),
    ...(all[index]?.filter((line) => index === 0 || !usual.includes(line)) ?? []),
  ]);
  await expect(`${texts.flat().join('\n').replaceAll(home, '~')}\n`).toMatchFileSnapshot('ssh-target.txt');
});

it('the names of hosts are listed once, without patterns, and those of included files where they stand', () => {
  expect(listHostAliases(home)).toEqual([
    ...['aliased', 'nested', 'other', 'only', 'two words', 'quoted', 'agentless', 'same-agent', 'unset-agent'],
    ...['direct', 'commanded', 'without-command'],
  ]);
});

it.each([
  ['id_work', true],
  ['id_ed25519_lab', true],
  ['id_rsa.old', true],
  ['id_ed25519_sk', false],
  ['id_dsa', false],
])('the key %s counts as configured: %s', async (name, isConfigured) => {
  const otherHome = createFolder();
  mkdirSync(join(otherHome, '.ssh'));
  writeFileSync(join(otherHome, '.ssh/config'), `IdentityFile ~/.ssh/${name}\n`);
  const environment = { HOME: otherHome, USER: 'me', PATH: '/nowhere' };
  const { identityFiles } = await resolveTarget('member', '10.0.11.1', {}, { environment });
  const configured = identityFiles.filter(({ from }) => from === 'config').map(({ path }) => path);
  expect(configured).toEqual(isConfigured ? [join(otherHome, '.ssh', name)] : []);
});
