import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { hostname, userInfo } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { quoteAll } from '../../src/base/quote.ts';
import { parseHop, resolveTarget, WINDOWS_AGENT } from '../../src/hosts/ssh-target.ts';
import { cacheFolder } from '../setup/cache.ts';
import { pretendPlatform } from '../setup/platform.ts';
import { tempFolder } from './world.ts';

const CONFIG = `
# a comment
Include conf.d/*.conf
Host pi1 pi1.lan
  HostName 10.0.11.1
  User = pi
  Port 2222
  IdentityFile ~/.ssh/first
  IdentityFile "%d/.ssh/%h-%r-%n"   # and a comment
  HostKeyAlias the-pi
Host pi* !pi9
  User second
  Port 2299
  ProxyJump jumper@bastion:2200,inner
Host *.lan
  HostName %h.example
Host only
  IdentitiesOnly yes
  IdentityFile ~/.ssh/only
Host lax
  IdentitiesOnly no
Host lax
  IdentitiesOnly yes
Host strict
  IdentitiesOnly true
Host agentless
  IdentityAgent none
Host elsewhere
  UserKnownHostsFile ~/.ssh/other ~/.ssh/more
  GlobalKnownHostsFile none
  IdentityAgent ~/agent.sock
Host direct
  ProxyJump none
Host commanded
  ProxyCommand nc %h %p
Match host 10.9.9.9
  User matched
Host *
  User everyone
`;

let folder: string;
let environment: NodeJS.ProcessEnv;
beforeAll(() => {
  folder = tempFolder();
  mkdirSync(join(folder, '.ssh', 'conf.d'), { recursive: true });
  writeFileSync(join(folder, '.ssh', 'config'), CONFIG);
  writeFileSync(join(folder, '.ssh', 'conf.d', 'a.conf'), 'Host included\n  HostName 10.1.1.1\n');
  environment = { HOME: folder, USER: 'me', SSH_AUTH_SOCK: '/agent' };
});
afterAll(() => rmSync(folder, { recursive: true }));

const hasSsh = (() => {
  try {
    execFileSync('ssh', ['-V'], { stdio: 'ignore' });
    return true;
  } catch {
    process.stderr.write('\n*** "ssh -G" tests are SKIPPED: no ssh command. ***\n');
    return false;
  }
})();

describe.each([
  ['with ssh -G', process.env.PATH],
  ['without an ssh command', '/nowhere'],
])('resolveTarget %s', (_what, PATH) => {
  const resolve = (host: string, ssh = {}) =>
    resolveTarget('member', host, ssh, { environment: { ...environment, PATH } });
  const it = test.skipIf(PATH !== '/nowhere' && !hasSsh);

  it('prefers the profile’s settings', async () => {
    const target = await resolve('10.5.5.5', {
      host: 'pi1',
      user: 'root',
      port: 22,
      identityFile: '~/mine',
      jump: 'none',
    });
    expect(target).toMatchObject({ hostname: '10.0.11.1', user: 'root', port: 22, jump: [] });
    expect(target.identityFiles[0]).toEqual({ path: join(folder, 'mine'), from: 'profile' });
  });

  it('adds the default keys last, ed25519 first, and omits them with IdentitiesOnly', async () => {
    const names = (target: { identityFiles: { path: string }[] }) =>
      target.identityFiles.map((file) => file.path.replace(`${folder}/.ssh/`, ''));
    expect(names(await resolve('10.0.0.7'))).toEqual(['id_ed25519', 'id_ecdsa', 'id_rsa']);
    expect(names(await resolve('only'))).toEqual(['only']);
    expect(names(await resolve('pi1')).slice(2)).toEqual(['id_ed25519', 'id_ecdsa', 'id_rsa']);
  });

  it('reads the settings for known_hosts files and the agent', async () => {
    const target = await resolve('elsewhere');
    expect(target.agent).toBe(join(folder, 'agent.sock'));
    expect(target.knownHostsFiles).toEqual([join(folder, '.ssh/other'), join(folder, '.ssh/more')]);
  });

  it.each<[string, string[], string[]]>([
    ['"~/.ssh/my hosts" ~/.ssh/more', ['my hosts', 'more'], ['my hosts', 'more']],
    ['~/.ssh/more "%d/.ssh/my hosts" "~/.ssh/no file"', ['my hosts'], ['more', 'my hosts', 'no file']],
    ['~/.ssh/missing ~/.ssh/100%%users', ['100%users'], ['missing', '100%users']],
    ['none', ['none'], []],
  ])('keeps each path of UserKnownHostsFile %s whole', async (value, existing, expected) => {
    const home = join(mkdtempSync(join(folder, 'homes-')), 'my  home');
    mkdirSync(join(home, '.ssh'), { recursive: true });
    for (const name of existing) writeFileSync(join(home, '.ssh', name), '');
    writeFileSync(join(home, '.ssh', 'config'), `UserKnownHostsFile ${value}\nGlobalKnownHostsFile none\n`);
    const target = await resolveTarget('member', 'pi1', {}, { environment: { ...environment, PATH, HOME: home } });
    expect(target.knownHostsFiles).toEqual(expected.map((name) => join(home, '.ssh', name)));
  });

  it('finds the default known_hosts files below a home folder with blanks', async () => {
    const home = join(folder, 'my home');
    const { knownHostsFiles } = await resolveTarget(
      'member',
      'pi1',
      {},
      { environment: { ...environment, PATH, HOME: home } },
    );
    expect(knownHostsFiles.slice(0, 2)).toEqual([join(home, '.ssh/known_hosts'), join(home, '.ssh/known_hosts2')]);
  });

  it('refuses a ProxyCommand', async () => {
    await expect(resolve('commanded')).rejects.toMatchObject({ code: 'unsupported', host: 'member' });
  });

  it('refuses a host name that looks like an option', async () => {
    await expect(resolve('-oProxyCommand=touch /tmp/owned')).rejects.toMatchObject({ code: 'bad-input' });
  });
});

test('resolveTarget reads what the ssh of Windows prints', async () => {
  const bin = join(folder, 'bin');
  const home = userInfo().homedir;
  const lines = [
    'hostname 10.0.11.1',
    'port 2222',
    'user pi',
    'identityfile ~/.ssh/first',
    'identityfile /c/Users/pi/key',
    `userknownhostsfile ${home}/.ssh/known_hosts ${home}/.ssh/known_hosts2`,
    'globalknownhostsfile __PROGRAMDATA__/ssh/ssh_known_hosts __PROGRAMDATA__/ssh/ssh_known_hosts2',
  ];
  mkdirSync(bin);
  writeFileSync(join(bin, 'ssh'), `#!/bin/sh\nprintf '%s\\r\\n' ${quoteAll(lines)}\n`, { mode: 0o755 });
  pretendPlatform('win32');
  const surroundings = { HOME: home, USER: 'me', PATH: `${bin}:/usr/bin:/bin`, PROGRAMDATA: '/C:/ProgramData' };
  const target = await resolveTarget('member', 'pi1', {}, { environment: surroundings });
  expect(target).toMatchObject({ hostname: '10.0.11.1', port: 2222, user: 'pi', agent: WINDOWS_AGENT });
  expect(target.identityFiles[0]).toEqual({ path: join(home, '.ssh/first'), from: 'config' });
  expect(target.identityFiles[1]?.path).toMatch(/\/c:\/Users\/pi\/key$/);
  expect(target.knownHostsFiles).toEqual([
    ...['known_hosts', 'known_hosts2'].map((name) => join(home, '.ssh', name)),
    ...['ssh_known_hosts', 'ssh_known_hosts2'].map((name) => `/C:/ProgramData/ssh/${name}`),
  ]);
});

test('resolveTarget does without an ssh that may not be run', async () => {
  const bin = join(folder, 'forbidden');
  mkdirSync(bin);
  writeFileSync(join(bin, 'ssh'), '', { mode: 0o644 });
  const target = await resolveTarget('member', 'pi1', {}, { environment: { ...environment, PATH: bin } });
  expect(target).toMatchObject({ hostname: '10.0.11.1', port: 2222, user: 'pi' });
});

test.skipIf(!hasSsh)('resolveTarget applies Match blocks with ssh', async () => {
  expect(await resolveTarget('member', '10.9.9.9', {}, { environment })).toMatchObject({ user: 'matched' });
});

test.skipIf(!hasSsh)('resolveTarget keeps absolute paths when HOME lies inside the user’s real home', async () => {
  mkdirSync(cacheFolder, { recursive: true });
  const home = mkdtempSync(join(cacheFolder, 'home-'));
  try {
    mkdirSync(join(home, '.ssh'));
    writeFileSync(join(home, '.ssh', 'config'), `UserKnownHostsFile ${home}/known\n`);
    const target = await resolveTarget('member', 'pi1', {}, { environment: { ...environment, HOME: home } });
    expect(target.knownHostsFiles[0]).toBe(join(home, 'known'));
  } finally {
    rmSync(home, { recursive: true });
  }
});

test.skipIf(!hasSsh)('resolveTarget reports ssh’s own error for an invalid configuration', async () => {
  const home = join(folder, 'broken');
  mkdirSync(join(home, '.ssh'), { recursive: true });
  writeFileSync(join(home, '.ssh', 'config'), 'NoSuchKeyword yes\n');
  const broken = resolveTarget('member', 'pi1', {}, { environment: { ...environment, HOME: home } });
  await expect(broken).rejects.toMatchObject({
    code: 'bad-input',
    why: expect.stringMatching(/NoSuchKeyword|nosuchkeyword/),
    next: [expect.any(String), `ssh -G -N -F ${join(home, '.ssh/config')} -- pi1`],
  });
});

test('resolveTarget expands local tokens and environment variables in the identity file', async () => {
  const target = await resolveTarget(
    'member',
    'x',
    { identityFile: ['%d/%u/%l/%%/%p/$', '{NAME}'].join('') },
    { environment: { ...environment, NAME: 'n' } },
  );
  expect(target.identityFiles[0]?.path).toBe(join(folder, 'me', hostname(), '%', '22', 'n'));
});

test.each<[string, object]>([
  ['bastion', { host: 'bastion' }],
  ['pi@bastion', { host: 'bastion', user: 'pi' }],
  ['pi@bastion:2222', { host: 'bastion', user: 'pi', port: 2222 }],
  ['[fd00::1]:2222', { host: 'fd00::1', port: 2222 }],
  ['ssh://pi@bastion:2222/', { host: 'bastion', user: 'pi', port: 2222 }],
])('parseHop reads %s', (hop, expected) => expect(parseHop(hop)).toEqual(expected));

test.each(['', '-oProxyCommand=x', 'pi@-x', 'a:b:c@', '4', 'pi@10.1', 'a b'])('parseHop refuses "%s"', (hop) =>
  expect(() => parseHop(hop)).toThrow(/not a valid bastion/),
);

test.each(['pi:hunter2@bastion', 'ssh://pi:hunter2@bastion:22', 'pi:a/b@c:d@bastion', 'pi:hunter2@[fd00::1]:22'])(
  'parseHop refuses the password in %s without repeating it',
  (hop) => expect(() => parseHop(hop)).toThrow(/^This is not a valid login name\.$/),
);
