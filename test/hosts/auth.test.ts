/** In which order a login tries what the host offers, and when it gives up. */
import ssh2 from 'ssh2';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { Login } from '../../src/hosts/auth.ts';
import type { Identity } from '../../src/hosts/identities.ts';
import { PromptQueue } from '../../src/hosts/prompter.ts';
import type { SshTarget } from '../../src/hosts/ssh-target.ts';
import { pretendPlatform } from '../setup/platform.ts';
import { targetOf } from './target.ts';

const TARGET = targetOf('10.0.11.1');

/** The methods that are tried on a host that refuses them all, after its first answer. */
async function logIn(offered: ('password' | 'keyboard-interactive')[], typed: (string | undefined)[]) {
  const prompter = new PromptQueue({
    acceptHostKey: async () => true,
    secret: async () => typed.shift(),
  });
  const login = new Login({ ssh2, prompter, isPasswordPreset: false }, TARGET, [], (task) => task());
  const methods: string[] = [];
  for (let turn = 0; turn < 20; turn += 1) {
    const method = await login.next(turn === 0 ? null : offered);
    if (method === false) return { methods, why: login.createError([]).why };
    methods.push('password' in method ? `${method.type} ${method.password}` : method.type);
  }
  throw new Error(`it never gives up: ${methods.join(', ')}`);
}

describe('a login without a key', () => {
  it('takes three passwords', async () => {
    const { methods, why } = await logIn(['password'], ['first', 'second', 'third', 'fourth']);
    expect(methods).toEqual(['none', 'password first', 'password second', 'password third']);
    expect(why).toContain('Tried: password; password; password.');
  });

  it('ends where nobody types a password, also if the host would ask in another way', async () => {
    const { methods, why } = await logIn(['password', 'keyboard-interactive'], [undefined]);
    expect(methods).toEqual(['none']);
    expect(why).toContain('password: none was given');
  });

  it('answers three rounds of a host’s own questions', async () => {
    const { methods, why } = await logIn(['keyboard-interactive'], []);
    expect(why).toContain('Tried: keyboard-interactive; keyboard-interactive; keyboard-interactive.');
    expect(methods).toEqual(['none', ...Array<string>(3).fill('keyboard-interactive')]);
  });
});

const KEY: Identity = { label: '/my key', publicKey: async () => undefined, sign: async () => Buffer.of() };

/** Logins that share a user at the keyboard, who types "word" each time. */
function prepare(isPasswordPreset = false) {
  const asked: string[] = [];
  const secret = async ({ id, prompt }: { id: string; prompt: string }) => {
    asked.push(`${id}: ${prompt}`);
    return 'word';
  };
  const prompter = new PromptQueue({ acceptHostKey: async () => true, secret });
  const begin = async (changes: Partial<SshTarget> = {}, keys: Identity[] = []) => {
    const login = new Login({ ssh2, prompter, isPasswordPreset }, { ...TARGET, ...changes }, keys, (task) => task());
    await login.next(null);
    return login;
  };
  return { asked, begin };
}

describe('passwords for several hosts', () => {
  const FIRST = 'ssh-password:pat@10.0.11.1:22: Password of pat on pi1 (10.0.11.1:22)';
  const SECOND = 'ssh-password:pat@10.0.11.2:22: Password of pat on pi2 (10.0.11.2:22)';
  const OTHER = 'ssh-password:ann@10.0.11.1:22: Password of ann on pi1 (10.0.11.1:22)';

  it.each([
    ['wait for the former login of the same user', false, [FIRST, OTHER], [`${SECOND} (Enter: the same as on pi1)`]],
    ['do not wait if a file has them', true, [FIRST, SECOND, OTHER], []],
  ])('%s', async (_title, isPreset, atOnce, later) => {
    const { asked, begin } = prepare(isPreset);
    const logins = [await begin(), await begin({ host: 'pi2', hostname: '10.0.11.2' }), await begin({ user: 'ann' })];
    const tries = Promise.all(logins.map((login) => login.next(['password'])));
    await new Promise(setImmediate);
    expect(asked.splice(0)).toEqual(atOnce);
    logins[0]?.rememberPassword();
    logins[0]?.end();
    await new Promise(setImmediate);
    expect(asked).toEqual(later);
    await tries;
  });
});

it('after a key has signed, the host is asked once what it still wants', async () => {
  const login = await prepare().begin({}, [KEY]);
  const method = await login.next(['publickey']);
  const { agent } = method as unknown as { agent: { sign: (...all: unknown[]) => void } };
  await new Promise((resolve) => agent.sign(undefined, Buffer.of(), resolve));
  expect([await login.next(['password']), await login.next(['password'])]).toEqual([
    { type: 'none', username: 'pat' },
    { type: 'password', username: 'pat', password: 'word' },
  ]);
});

describe('a refused login', () => {
  const SEE = ['or see what ssh itself says:', 'ssh -p 22 pat@10.0.11.1'];
  const WITH_KEY: Partial<SshTarget> = { identityFiles: [{ path: KEY.label, from: 'config' }] };

  it('without anything to try says how to make a key', async () => {
    expect((await prepare().begin()).createError([]).toJSON().error).toEqual({
      ...{ code: 'authentication', host: 'pi1', step: 'logging in', evidence: [] },
      what: 'pi1 (10.0.11.1:22) does not let pat in.',
      why: 'There was no key, agent or password to try.',
      next: [
        'To log in without passwords, make a key and put it on the host:',
        ...['ssh-keygen -t ed25519', 'ssh-copy-id -p 22 pat@10.0.11.1', ...SEE],
      ],
    });
  });

  it('names too many keys, unusable ones, and a user that was only assumed', async () => {
    const login = await prepare().begin({ ...WITH_KEY, isUserAssumed: true }, [KEY]);
    await login.next(['publickey']);
    expect(login.createError(['/b: no such file'], 'Too many authentication failures')).toMatchObject({
      why:
        'The host gave up after too many keys (MaxAuthTries). Tried: key /my key. The host accepts: publickey.' +
        ' Not usable: /b: no such file. pat is your user name on this computer; the host may have another.',
      next: [
        'Name the host’s user before the address, such as pi@10.0.11.1; in a profile: ssh: { user: pi }',
        'Name the right key: ssh: { identityFile: … } in the profile, with "IdentitiesOnly yes" in ~/.ssh/config.',
        ...['Put your public key on the host:', "ssh-copy-id -i '/my key.pub' -p 22 pat@10.0.11.1", ...SEE],
      ],
    });
  });

  it.each([
    [[], '~\\.ssh\\id_ed25519.pub'],
    [[KEY], "'/my key.pub'"],
  ])('in PowerShell copies the key without ssh-copy-id (%#)', async (keys, file) => {
    pretendPlatform('win32');
    for (const name of ['MSYSTEM', 'SHELL']) vi.stubEnv(name, undefined);
    onTestFinished(() => void vi.unstubAllEnvs());
    expect((await prepare().begin(WITH_KEY, keys)).createError([]).next.at(-3)).toBe(
      `Get-Content ${file} | ssh -p 22 'pat@10.0.11.1' 'umask 77; mkdir -p .ssh; cat >>.ssh/authorized_keys'`,
    );
  });
});
