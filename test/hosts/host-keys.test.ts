/** Which host keys are trusted, by files of this machine. After a change: npx vitest run test/hosts/host-keys.test.ts -u */
import { chmodSync, mkdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import type { WizardError } from '../../src/base/errors.ts';
import { HostKeys } from '../../src/hosts/host-keys.ts';
import { PromptQueue } from '../../src/hosts/prompter.ts';
import type { SshTarget } from '../../src/hosts/ssh-target.ts';
import { createFolder } from '../create-folder.ts';
import { fakeDisk } from '../state/fake-disk.ts';
import { targetOf } from './target.ts';

const folder = createFolder();
let count = 0;
const makeKey = (type: string, fill: number) => {
  const word = (bytes: Buffer) => Buffer.concat([Buffer.of(0, 0, 0, bytes.length), bytes]);
  return Buffer.concat([word(Buffer.from(type)), word(Buffer.alloc(32, fill))]);
};
const [mine, other, rsa] = [makeKey('ssh-ed25519', 1), makeKey('ssh-ed25519', 2), makeKey('ssh-rsa', 3)];
const line = (names: string, key: Buffer, type = 'ssh-ed25519') => `${names} ${type} ${key.toString('base64')}\n`;

interface Setting {
  /** Of the user's known_hosts; absent: there is none. */
  known?: string;
  /** Of the file of RevokedHostKeys. */
  revoked?: string | Buffer;
  isAccepted?: boolean;
  /** The answer to a changed key; absent: no person can be asked. */
  isTrusted?: boolean;
  acceptNew?: boolean;
  target?: Partial<SshTarget>;
}
function prepare({ known, revoked, isAccepted = false, isTrusted, acceptNew = false, target }: Setting) {
  count += 1;
  const home = join(folder, `${count}`);
  mkdirSync(home);
  const [file, list, own] = ['known_hosts', 'revoked', 'own/known_hosts'].map((name) => join(home, name)) as [
    string,
    string,
    string,
  ];
  if (known !== undefined) writeFileSync(file, known);
  if (revoked !== undefined && revoked !== 'none') writeFileSync(list, revoked);
  const asked: object[] = [];
  const prompter = new PromptQueue({
    acceptHostKey: async (question) => {
      asked.push(question);
      return isAccepted;
    },
    ...(isTrusted !== undefined && { replaceHostKey: async () => isTrusted }),
    secret: async () => undefined,
  });
  const base = targetOf('pi1.home');
  return {
    home,
    own,
    asked,
    keys: new HostKeys(own, prompter, acceptNew),
    /** The keys of a later run. */
    reopen: (trusts: boolean) =>
      new HostKeys(
        own,
        new PromptQueue({
          acceptHostKey: async () => true,
          replaceHostKey: async () => trusts,
          secret: async () => '',
        }),
        true,
      ),
    target: { ...base, knownHostsFiles: [file], ...(revoked !== undefined && { revokedKeysFile: list }), ...target },
  };
}

const CASES: Readonly<Record<string, Setting>> = {
  'a known host': { known: line('pi1.home', mine) },
  'a host that is known by another type of key, too': {
    known: line('pi1.home', rsa, 'ssh-rsa') + line('pi1.home', mine),
  },
  'an unknown host': {},
  'an unknown host that the user accepts': { isAccepted: true },
  'an unknown host that an option accepts': { acceptNew: true },
  'a host with another key': { known: `# old\n${line('pi1.home', other)}`, acceptNew: true },
  'a host with another type of key': { known: line('pi1.home', rsa, 'ssh-rsa'), acceptNew: true },
  'a host with another key that the user trusts': { known: line('pi1.home', other), isTrusted: true },
  'a host with the key of another one': {
    known: line('pi1.home', other) + line('[pi2.home]:2222,10.0.11.2', mine),
    isTrusted: true,
  },
  'a host with the key of one without a name': { known: line('pi1.home', other) + line('*.lan', mine) },
  'a revoked key': { known: line('@revoked *', mine) + line('pi1.home', other), acceptNew: true, isTrusted: true },
  'a revoked key of another host': { known: line('@revoked pi2.home', mine) + line('pi1.home', mine) },
  'a key in the list of revoked ones': {
    known: line('pi1.home', mine),
    revoked: `ssh-ed25519 ${mine.toString('base64')}\n`,
  },
  'a key that is not in that list': {
    known: line('pi1.home', mine),
    revoked: `ssh-ed25519 ${other.toString('base64')}\n`,
  },
  'no list of revoked keys': { known: line('pi1.home', mine), revoked: 'none' },
};

describe('a host key', () => {
  it('is trusted or refused as in the file', async () => {
    const texts: string[] = [];
    for (const [title, setting] of Object.entries(CASES)) {
      const { keys, target, home, asked } = prepare(setting);
      const result = await keys
        .verify(target, mine)
        .catch((error: WizardError) =>
          [`✗ ${error.code}: ${error.message}`, `  ${error.why}`, ...error.next.map((each) => `  > ${each}`)].join(
            '\n',
          ),
        );
      const questions = asked.map((question) => `asks: ${Object.values(question).join(', ')}`);
      texts.push([`=== ${title}`, ...questions, result, ''].join('\n').replaceAll(home, '~'));
    }
    await expect(texts.join('\n')).toMatchFileSnapshot('host-keys.txt');
  });

  it('is asked for once in a run, and recorded for the next one', async () => {
    const { keys, target, asked, own } = prepare({ isAccepted: true });
    expect([await keys.verify(target, mine), await keys.verify(target, mine)]).toEqual(['new', 'new']);
    expect(asked).toHaveLength(1);
    await keys.record(target, mine);
    expect(await keys.verify(target, mine)).toBe('known');
    expect(readFileSync(own, 'utf8')).toBe(line('pi1.home', mine));
    expect(statSync(own).mode & 0o777).toBe(0o600);
    const later = new HostKeys(
      own,
      new PromptQueue({ acceptHostKey: async () => false, secret: async () => undefined }),
      false,
    );
    expect(await later.verify(target, mine)).toBe('known');
  });

  it('replaces the old keys of that host alone once it is trusted, and leaves the user’s file as it is', async () => {
    const known = line('pi1.home,pi9.home', other) + line('pi1.home', rsa, 'ssh-rsa');
    const { keys, target, home, reopen } = prepare({ known, isTrusted: true });
    expect(await keys.verify(target, mine)).toBe('new');
    await keys.record(target, mine);
    const later = reopen(false);
    expect(await later.verify(target, mine)).toBe('known');
    expect((await later.algorithms(target))[0]).toBe('ssh-ed25519');
    for (const old of [other, rsa])
      await expect(later.verify(target, old)).rejects.toMatchObject({ code: 'host-key-changed' });
    expect(await later.verify({ ...target, knownHostsHost: 'pi9.home' }, other)).toBe('known');
    expect(readFileSync(join(home, 'known_hosts'), 'utf8')).toBe(known);

    // The old SD card is put back.
    const back = reopen(true);
    expect(await back.verify(target, other)).toBe('new');
    await back.record(target, other);
    expect(await reopen(false).verify(target, other)).toBe('known');
    await expect(reopen(false).verify(target, mine)).rejects.toMatchObject({ code: 'host-key-changed' });
  });

  it('is flushed to a file that is made private, after its last line', async () => {
    const { keys, target, own } = prepare({});
    await keys.record(target, mine);
    chmodSync(own, 0o644);
    const { calls, countOpen } = await fakeDisk();
    await keys.record(target, other);
    expect([calls.at(-1), countOpen()]).toEqual(['sync', 0]);
    expect([own, join(own, '..')].map((path) => statSync(path).mode & 0o777)).toEqual([0o600, 0o700]);
    expect(readFileSync(own, 'utf8')).toBe(line('pi1.home', mine) + line('pi1.home', other));
  });

  it('is not judged while known_hosts cannot be read, nor lost without a word', async () => {
    const { keys, target, home, own } = prepare({});
    mkdirSync(join(home, 'known_hosts'));
    await expect(keys.verify(target, mine)).rejects.toMatchObject({
      code: 'state',
      message: `Cannot read the known host keys in ${home}/known_hosts.`,
      why: expect.stringMatching(/^It is a folder/),
      next: [`ls -l ${home}/known_hosts`],
    });
    writeFileSync(join(own, '..'), 'a file in the place of the folder');
    await expect(keys.record(target, mine)).rejects.toMatchObject({ code: 'state', host: target.host });
  });
});

it('remembers whose key is whose after a swap of addresses that was planned but not applied', async () => {
  const [file, own] = [join(folder, 'swapped'), join(folder, 'swapped-own')];
  writeFileSync(file, line('10.0.0.1', mine) + line('10.0.0.2', other));
  const at = (host: string, end: number) => ({ ...targetOf(`10.0.0.${end}`), host, knownHostsFiles: [file] });
  const members = [at('pi1', 1), at('pi2', 2)].map((target) => ({ target, hasMoved: true }));
  const open = () => new HostKeys(own, {} as PromptQueue, false, members);
  const keys = open();
  expect(await keys.verify(at('pi1', 2), mine)).toBe('new');
  await keys.record(at('pi1', 2), mine);
  expect(await open().verify(at('pi2', 1), other)).toBe('new');
  await expect(open().verify(at('pi2', 3), mine)).rejects.toMatchObject({ code: 'host-key-changed', owner: 'pi1' });
});
