/** What is made of a failed installation's last words. */

import { describe, expect, it } from 'vitest';
import type { WizardError } from '../../src/base/errors.ts';
import { putBundle } from '../../src/hosts/bundle.ts';
import { fakeTransport } from '../support/fake-transport.ts';

async function fail(stderr: string, { stdout = '', code = 1 }: { stdout?: string; code?: number | null } = {}) {
  const transport = fakeTransport('pi1', () => ({ code, stdout, stderr, ...(code === null && { signal: 'SIGKILL' }) }));
  return putBundle(transport, { folders: [], files: [], versioned: [] }, { privileged: true }).then(
    () => {
      throw new Error('did not fail');
    },
    (thrown: WizardError) => thrown,
  );
}
const rows = (count: number) => Array.from({ length: count }, (_, index) => `error ${index + 1}`);
const UNTOUCHED = 'No existing files were changed.';
const df = (free: number) => `@df /dev/sda1 100000 90000 ${free} 90% /var`;

describe('a failed installation of files', () => {
  it('quotes the last ten lines, without those of the script itself', async () => {
    const error = await fail(`${[...rows(12), '@ unpacking'].join('\n')}\n\n`);
    expect(error).toMatchObject({ code: 'remote', host: 'pi1', step: 'install files: unpacking' });
    expect(error.evidence).toEqual(rows(12).slice(2));
    expect(error.why).toBe(`error 12. ${UNTOUCHED}`);
  });

  it('names the status where nothing was printed', async () => {
    expect((await fail('', { code: 7 })).why).toBe(`the script exited with 7. ${UNTOUCHED}`);
    expect((await fail('', { code: null })).why).toBe(`the script exited with SIGKILL. ${UNTOUCHED}`);
  });

  it('says that files are mixed if it ended between two renames', async () => {
    const { why } = await fail('@ renaming\n@! /etc/etcd is a folder\nmv: cannot move');
    expect(why).toBe(
      '/etc/etcd is a folder. Some files may be new and others old; the next run will finish the update.',
    );
  });

  it('separates a failed command from the files, which are in place', async () => {
    const error = await fail(`${rows(6).join('\n')}\n@ after`, { stdout: 'one\n\ntwo\nthree\nfour\nfive\n', code: 3 });
    expect(error).toMatchObject({ step: 'install files: afterwards', why: 'It exited with 3.' });
    expect(error.evidence).toEqual(['two', 'three', 'four', 'five', ...rows(6)]);
  });

  it.each([
    ['space', 4096, /4096 of 100000 KiB free, which is not enough/, false],
    ['inodes', 4097, /cannot store more files: it is out of inodes or over quota/, true],
  ])('tells a disk without %s from others', async (_what, free, why, hasCommand) => {
    const error = await fail(`@ unpacking\n${df(free)}\ntar: No space left on device`);
    expect(error.message).toBe('The file system /var is full');
    expect(error.why).toMatch(why);
    expect(error.next.includes('df -i /var')).toBe(hasCommand);
  });

  it('says where to look if the disk has become read-only', async () => {
    const { message, why, next } = await fail('@ unpacking\n@! /etc/etcd cannot be made\nmkdir: Read-only file system');
    expect({ message, why, next }).toMatchInlineSnapshot(`
      {
        "message": "The file system has become read-only",
        "next": [
          "Check the log on the host:",
          "sudo dmesg | grep -i -e error -e read-only",
          "Make it writable again, then run the same command again.",
        ],
        "why": "/etc/etcd cannot be made. The kernel remounts a failing disk or SD card read-only and logs the reason. No existing files were changed.",
      }
    `);
  });

  it('does not blame the disk for another error', async () => {
    expect((await fail(`${df(10)}\ntar: short read`)).message).toBe('Could not install the files');
  });
});
