import { execFileSync, spawnSync } from 'node:child_process';
import { readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import { bundle } from '../../scripts/build.mjs';
import { createFolder } from '../create-folder.ts';

const folder = createFolder();
const other = createFolder();

it('builds twice at once into the same folder', async () => {
  const dist = join(folder, 'dist');
  await Promise.all([bundle(dist), bundle(dist)]);
  expect(execFileSync(process.execPath, [join(dist, 'cli.js'), '--version'], { encoding: 'utf8' })).toMatch(
    /^\d+\.\d+\.\d+(\+[\w-]+)?\n$/,
  );
  expect(readdirSync(folder)).toEqual(['dist']);
}, 120_000);

it('builds a working command if the warm-up fails, except in CI', async () => {
  const dist = join(other, 'dist');
  const warn = vi.spyOn(console, 'error').mockImplementation(() => undefined);
  onTestFinished(() => {
    warn.mockRestore();
    vi.unstubAllEnvs();
  });
  vi.stubEnv('CI', '1');
  await expect(bundle(dist, 'false')).rejects.toMatchObject({ code: 1 });
  vi.stubEnv('CI', '');
  await bundle(dist, 'false');
  expect(warn).toHaveBeenCalledOnce();
  expect(execFileSync(process.execPath, [join(dist, 'cli.js'), '--help'], { encoding: 'utf8' })).toContain('replay');
}, 120_000);

it('names functions in a crash report', () => {
  const fault = join(other, 'fault.cjs');
  writeFileSync(
    fault,
    `const { split } = String.prototype;
    String.prototype.split = function (...args) {
      if (this.includes('crash here')) throw new Error('injected');
      return split.apply(this, args);
    };`,
  );
  const cli = join(import.meta.dirname, '../../dist/cli.js');
  const { stderr } = spawnSync(process.execPath, ['-r', fault, cli, 'doctor', '--explain', '-', '--verbose'], {
    input: 'crash here\n',
    env: { HOME: other },
    encoding: 'utf8',
  });
  expect(stderr).toMatch(/injected[\s\S]*\bexplainLog \(/);
});
