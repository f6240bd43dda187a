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
  const FIRST = 'ssh-password:pat@10.0.11.1:22: Password for pat on pi1 (10.0.11.1:22)';
  const SECOND = 'ssh-password:pat@10.0.11.2:22: Password for pat on pi2 (10.0.11.2:22)';
  const OTHER = 'ssh-password:ann@10.0.11.1:22: Password for ann on pi1 (10.0.11.1:22)';

  it.each([
    ['wait for the former login of the same user', false, [FIRST, OTHER], [`${SECOND} (Enter: same as pi1)`]],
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

it('asks for the password of a host without the etcd port in its name', async () => {
  const { asked, begin } = prepare();
  await (await begin({ host: '10.0.11.1:2379' })).next(['password']);
  expect(asked).toEqual(['ssh-password:pat@10.0.11.1:22: Password for pat on 10.0.11.1']);
});

describe('a refused login', () => {
  const SEE = ['or try ssh directly:', "ssh -i '/my key' -p 22 pat@10.0.11.1"];
  const WITH_KEY: Partial<SshTarget> = { identityFiles: [{ path: KEY.label, from: 'config' }] };

  it('names too many keys, unusable ones, and a user that was only assumed', async () => {
    const login = await prepare().begin({ ...WITH_KEY, isUserAssumed: true }, [KEY]);
    await login.next(['publickey']);
    expect(login.createError(['/b: no such file'], 'Too many authentication failures')).toMatchObject({
      why:
        'The host disconnected after too many keys were tried (MaxAuthTries). Tried: key /my key. The host accepts: publickey.' +
        ' Not usable: /b: no such file. pat is your username on this computer; it may be different on the host.',
      next: [
        'Put the remote username before the address, as in pi@10.0.11.1; in a profile: ssh: { user: pi }',
        'Specify the correct key: ssh: { identityFile: … } in the profile, with "IdentitiesOnly yes" in ~/.ssh/config.',
        ...['Copy your public key to the host:', "ssh-copy-id -i '/my key.pub' -p 22 pat@10.0.11.1", ...SEE],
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
