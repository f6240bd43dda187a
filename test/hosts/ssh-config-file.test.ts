/** Configurations as read without an ssh program, and the answers of a fake one. */
import { mkdirSync, mkdtempSync, writeFileSync } from 'node:fs';
import { userInfo } from 'node:os';
import { dirname, join, resolve } from 'node:path';
import { describe, expect, it } from 'vitest';
import { readSshConfig, splitPaths } from '../../src/hosts/ssh-config.ts';
import { readConfigFiles } from '../../src/hosts/ssh-config-file.ts';
import { needsSshProgram, type ProgramLogin } from '../../src/hosts/ssh-program.ts';
import { parseHop, resolveTarget } from '../../src/hosts/ssh-target.ts';
import { createFolder } from '../create-folder.ts';
import { targetOf } from './target.ts';

const root = createFolder();
function makeHome(files: Record<string, string>): string {
  const home = mkdtempSync(join(root, 'home'));
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(home, name)), { recursive: true });
    writeFileSync(join(home, name), text, { mode: 0o755 });
  }
  return home;
}
/** A program that prints the lines. */
const printing = (...lines: string[]) => `#!/bin/sh\n${lines.map((line) => `echo '${line}'\n`).join('')}`;

it.each<[Record<string, string>, string[]]>([
  [{ '.ssh/config': 'Match ALL\nUser a' }, ['user a']],
  [{ '.ssh/config': "# first\nIdentityFile 'a b'\\ c" }, ['identityfile a b c']],
  [{ '.ssh/config': '#Port 1\nUser a' }, ['user a']],
  [{ '.ssh/config': 'User a\nProxyJump NONE\nProxyJump b\nProxyCommand nc' }, ['user a', 'proxycommand nc']],
  [{ '.ssh/config': 'User a\nProxyJump b\nProxyCommand nc' }, ['user a', 'proxyjump b']],
  [{ '.ssh/config': 'User a\nInclude config' }, Array(17).fill('user a')],
  [{ '.ssh/config': 'Include *.c', '.ssh/a.c': 'User a', '.ssh/.b.c': 'User b', '.ssh/c.d': 'User c' }, ['user a']],
  [{ 'etc/config': 'Include more', 'etc/more': 'User a' }, ['user a']],
])('the files %j have the lines %j', (files, expected) => {
  const home = makeHome(files);
  expect(readConfigFiles('pi1', home, [], join(home, 'etc/config')).map((line) => line.join(' '))).toEqual(expected);
});

describe('the answer of ssh -G', () => {
  it('is read without empty values and blanks, and with the home folder of this run', async () => {
    const theirs = userInfo().homedir;
    const lines = ['User  pat ', 'hostname ', `IdentityAgent ${theirs}/agent`];
    const home = makeHome({ ssh: printing(...lines) });
    const { values } = await readSshConfig({ alias: 'pi1' }, { HOME: `${theirs}/inner`, PATH: home });
    expect(Object.fromEntries(values)).toEqual({ user: 'pat', identityagent: join(theirs, 'inner/agent') });
  });

  it('keeps a path that lies in the home folder of this run already', async () => {
    const HOME = `${userInfo().homedir}/inner`;
    const PATH = makeHome({ ssh: printing(`identityagent ${HOME}/agent`) });
    expect((await readSshConfig({ alias: 'pi1' }, { HOME, PATH })).values.get('identityagent')).toBe(`${HOME}/agent`);
  });

  it('is quoted by its first line of text if ssh fails', async () => {
    const home = makeHome({ ssh: '#!/bin/sh\nprintf "\\nBad port\\nmore\\n" >&2; exit 255' });
    await expect(readSshConfig({ alias: 'pi1' }, { HOME: home, PATH: home })).rejects.toMatchObject({
      why: 'Bad port',
    });
  });
});

it.each([
  ['a b c', ['a b', 'c']],
  ['x a b', ['x', 'a b']],
  ['x c', ['x', 'c']],
  ['c x y', ['c', 'x y']],
  ['x /y z', ['x', '/y z']],
])('the list %j, where the files "a b" and "c" exist, has the paths %j', (value, paths) => {
  const home = makeHome({ 'a b': '', c: '' });
  expect(splitPaths(value, (path) => join(home, path))).toEqual(paths.map((path) => join(home, path)));
});

describe('a target', () => {
  const find = (config: string, more: Record<string, string> = {}) => {
    const home = makeHome({ '.ssh/config': config, ...more });
    const resolveWith = (identityFile: string) =>
      resolveTarget('member', 'pi1', { identityFile }, { environment: { HOME: home, PATH: '' } });
    return { home, resolveWith };
  };

  it('has the tokens of a path filled in, unless a file has that name', async () => {
    const { home, resolveWith } = find('HostKeyAlias the-pi', { '%k': '' });
    const paths: unknown[] = [];
    for (const path of [`${home}/%k-%i`, `${home}/%k`, '~', 'key', '/c/key'])
      paths.push((await resolveWith(path)).identityFiles[0]?.path);
    expect(paths).toEqual([`${home}/the-pi-${process.getuid?.()}`, `${home}/%k`, home, resolve('key'), '/c/key']);
  });

  it('has the user of this process, no agent, and its bastions without blanks', async () => {
    const { user, agent, jump } = await find('ProxyJump a, b').resolveWith('key');
    expect([user, agent, jump]).toEqual([userInfo().username, undefined, ['a', 'b']]);
  });

  it('may have a bastion with an IPv6 address', () => {
    expect(['[fd00::1]:22', 'fd00::a'].map(parseHop)).toEqual([{ host: 'fd00::1', port: 22 }, { host: 'fd00::a' }]);
    expect(() => parseHop('a b')).toThrow('"a b" is no bastion.');
  });
});

it.each([
  [printing('ssh-ed25519 AAAA'), false],
  [printing('ssh-ed25519 AAAA', 'sk-ssh-ed25519@openssh.com AAAA'), true],
  [printing('ssh-ed25519-cert-v01@openssh.com AAAA'), true],
  ['#!/bin/sh\nexit 1', false],
  ['#!/bin/sh\necho "sk-$SSH_AUTH_SOCK" | { read -r line; [ "$line" = sk-/agent ] && echo "$line"; }', true],
])('an agent whose keys a fake ssh-add lists by %j needs the ssh program: %s', async (script, expected) => {
  const home = makeHome({ 'ssh-add': script });
  const login: Partial<ProgramLogin> = {
    target: { ...targetOf('pi1'), agent: '/agent' },
    environment: { HOME: home, PATH: home },
  };
  expect(await needsSshProgram(login as ProgramLogin)).toBe(expected);
});

it.each<[Record<string, string>, hasCertificate: boolean, expected: boolean]>([
  [{ '.ssh/id_ecdsa_sk.pub': 'ssh-ed25519 AAAA' }, false, false],
  [{ '.ssh/id_ecdsa_sk.pub': 'sk-ecdsa AAAA' }, false, true],
  [{ '.ssh/id_ecdsa_sk-cert.pub': '' }, false, true],
  [{}, true, true],
])(
  'the files %j, with a configured certificate (%s), need the ssh program: %s',
  async (files, hasCertificate, expected) => {
    const login: Partial<ProgramLogin> = {
      target: { ...targetOf('pi1'), hasCertificate },
      environment: { HOME: makeHome(files) },
    };
    expect(await needsSshProgram(login as ProgramLogin)).toBe(expected);
  },
);
