/** Input beyond a limit is refused with its name and the limit. */

import { execFileSync } from 'node:child_process';
import { mkdirSync, truncateSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { MAX_BYTES, MAX_COUNT } from '../../src/base/limits.ts';
import { explainText } from '../../src/doctor/explain-text.ts';
import { readLocalFile } from '../../src/doctor/gather/client.ts';
import { listHostAliases } from '../../src/hosts/ssh-config-file.ts';
import { readSecretFile } from '../../src/state/secret-file.ts';
import { Home } from '../support/home.ts';

const home = new Home();
const huge = join(home.path, 'huge');
// A sparse file takes no space.
writeFileSync(huge, '', { mode: 0o600 });
truncateSync(huge, 2 ** 30);

it.each([
  [['health', '--endpoints', 'https://127.0.0.1:1', '--cacert', huge], '1 MiB'],
  [['health', '--endpoints', 'https://127.0.0.1:1', '--cacert', '/dev/zero'], '1 MiB'],
  [['profile', 'import', huge], '64 MiB'],
  [['plan', huge], '1 MiB'],
  [['new', '--save-only', '--answers', huge], '1 MiB'],
  [['doctor', '--client', huge], '512 KiB'],
  [['doctor', '--explain-file', '/dev/zero'], '64 MiB'],
])('%j is refused', async (args, limit) => {
  const { code, stderr } = await home.run(args);
  expect([code, stderr]).toEqual([65, expect.stringContaining(limit)]);
  expect(stderr).toContain(args.at(-1));
});

it.runIf(process.platform !== 'win32')('the doctor refuses a pipe as a certificate, without a finding', async () => {
  const pipe = join(home.path, 'pipe');
  execFileSync('mkfifo', [pipe]);
  const diagnose = (path: string) => home.run(['doctor', '--endpoints', 'https://127.0.0.1:1', '--cacert', path]);
  expect(await diagnose(pipe)).toMatchObject({ code: 65, stderr: expect.stringContaining(pipe) });
  expect(await diagnose(`${pipe}.pem`)).toMatchObject({ code: 5 });
});

it('a piped answer without an end is refused', async () => {
  const { code, stderr } = await home.run(['new', '--plain'], { input: 'x'.repeat(MAX_BYTES.answer + 1) });
  expect([code, stderr]).toEqual([65, expect.stringContaining('1 MiB')]);
});

it.each([huge, '/dev/zero'])('the secret file %s is refused', async (path) => {
  await expect(readSecretFile(path)).rejects.toMatchObject({
    code: 'bad-input',
    why: expect.stringContaining('1 MiB'),
  });
});

it('the doctor says that it has read only the start of a long line', () => {
  const listGaps = (length: number) => explainText('x '.repeat(length / 2)).evidence.gaps;
  expect(listGaps(MAX_COUNT.logLineCharacters)).toEqual([]);
  expect(listGaps(MAX_COUNT.logLineCharacters + 2)).toHaveLength(1);
});

it('an SSH configuration that includes itself is refused', () => {
  mkdirSync(join(home.path, '.ssh'), { recursive: true });
  writeFileSync(join(home.path, '.ssh', 'config'), 'Include config\n');
  onTestFinished(() => home.clear('.ssh'));
  expect(() => listHostAliases(home.path)).toThrow(expect.objectContaining({ code: 'bad-input' }));
});

it('the doctor takes a huge certificate file for oversized, not for forbidden', async () => {
  const { evidence } = await readLocalFile(huge);
  expect([evidence.form, evidence.unreadable]).toEqual(['oversized', undefined]);
});
