/** `doctor --bundle`: a .tgz for its owner alone, without secrets, never over another file. */
import { readFile, stat, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { beforeEach, expect, it } from 'vitest';
import { must } from '../../setup/process.ts';
import { Home } from '../../support/home.ts';

const home = new Home();
const at = (name: string) => join(home.path, name);
beforeEach(async () => {
  home.clear();
  await writeFile(at('mine'), 'mine');
});
const LINE = 'rejected connection from 10.0.11.1: password=hunter2 remote error: tls: bad certificate';

it('doctor --bundle writes a tar archive (0600) without secrets, and still prints the diagnosis', async () => {
  const result = await home.run(['doctor', '--explain', LINE, '--bundle', 'b.tgz']);
  expect(result.code, result.stderr).toBe(5);
  expect(result.stderr).toContain('Saved to b.tgz');
  expect((await stat(at('b.tgz'))).mode & 0o777).toBe(0o600);
  const names = (await must('tar', ['-tzf', at('b.tgz')])).trim().split('\n');
  expect(names).toEqual(
    expect.arrayContaining(
      ['README.txt', 'diagnosis.txt', 'diagnosis.json', 'evidence.json', 'versions.txt'].map(
        (name) => `etcd-doctor/${name}`,
      ),
    ),
  );
  const all = await must('tar', ['-xzOf', at('b.tgz')]);
  expect(all).toContain('bad certificate');
  expect(all).not.toContain('hunter2');
});

it('doctor --bundle refuses to replace a file, before it diagnoses anything', async () => {
  const result = await home.run(['doctor', '--explain', LINE, '--bundle', 'mine']);
  expect(result.code).toBe(65);
  expect(result.stdout).toBe('');
  expect(result.stderr).toContain('already exists');
  expect(await readFile(at('mine'), 'utf8')).toBe('mine');
});

it('doctor --bundle reports a path that cannot be written', async () => {
  const result = await home.run(['doctor', '--explain', LINE, '--bundle', 'mine/b.tgz']);
  expect(result.code).toBe(1);
  expect(result.stderr).toContain('mine/b.tgz');
});

it('doctor --bundle refuses --fix, before it diagnoses anything', async () => {
  const result = await home.run(['doctor', 'homelab', '--fix', '--bundle', 'b2.tgz']);
  expect(result.code).toBe(64);
  expect(result.stderr).toContain('Use either --fix or --bundle');
});
