/** The single executable. The only `node` that it could find fails. */
import { mkdir, mkdtemp, readFile, rm, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { describeVersion } from '../../scripts/version.mjs';
import { createCa } from '../../src/pki/ca.ts';
import { ClusterState } from '../../src/state/cluster.ts';
import { findEtcd } from '../setup/etcd.ts';
import { hasNodePackage } from '../setup/node-package.ts';
import { guardEnvironment, must, run } from '../setup/process.ts';
import { hasTerminal, play } from '../support/terminal.ts';

const root = fileURLToPath(new URL('../..', import.meta.url));
const executable = join(root, `executables/linux-${process.arch}/etcd-wizard`);
const etcd = await findEtcd('3.5');

it.skipIf(!hasNodePackage('macos', 'windows')).each([
  ['macos', 'macos-arm64/etcd-wizard', 'cffaedfe'],
  ['windows', 'windows-x64/etcd-wizard.exe', '4d5a'],
])(
  'an executable for %s can be built here, where it does not run',
  async (target, path, magic) => {
    await must(process.execPath, ['scripts/executables.mjs', target], { cwd: root, timeoutMs: 300_000 });
    const program = await readFile(join(root, 'executables', path));
    expect(program.toString('hex', 0, 4)).toContain(magic);
    expect(program.includes('etcd-wizard health')).toBe(true);
  },
  300_000,
);

describe.skipIf(!hasNodePackage())('the executable', () => {
  let home: string;
  const at = (...names: string[]) => join(home, ...names);
  const environment = () => ({ HOME: home, LANG: 'C.UTF-8', PATH: `${at('bin')}:/usr/bin:/bin` });
  const wizard = (args: string[], command = './bin/wizard') => run(command, args, { cwd: home, env: environment() });

  beforeAll(async () => {
    await must(process.execPath, ['scripts/executables.mjs', process.arch], { cwd: root, timeoutMs: 300_000 });
    home = await mkdtemp(join(tmpdir(), 'etcd-wizard-executable-'));
    await mkdir(at('bin'));
    await symlink(executable, at('bin/wizard'));
    await writeFile(at('bin/node'), '#!/bin/sh\nexit 1\n', { mode: 0o755 });
  }, 300_000);
  afterAll(() => rm(home, { recursive: true, force: true }));

  it('has the version', async () => {
    expect(await wizard(['--version'])).toMatchObject({ code: 0, stdout: `${describeVersion(root)}\n`, stderr: '' });
  });

  it('has the licences of its parts beside it', async () => {
    expect(await readFile(join(executable, '../LICENSE.packages'), 'utf8')).toMatch(/^zod /m);
    expect(await readFile(join(executable, '../LICENSE.node'), 'utf8')).toContain('Node.js');
  });

  it('prints commands as it was started', async () => {
    expect((await wizard(['plan', 'nosuch'])).stderr).toContain('    ./bin/wizard new\n');
    expect((await wizard(['plan', 'nosuch'], 'wizard')).stderr).toContain('    wizard new\n');
  });

  it('completes commands in a shell', async () => {
    const { stdout } = await wizard(['completion', 'bash']);
    expect(stdout).toMatch(/complete .* etcd-wizard\n$/);
  });

  it('draws its first screen', async (context) => {
    if (!hasTerminal) context.skip();
    const words = Object.entries({ ...guardEnvironment(), ...environment(), TERM: 'xterm-256color' });
    const line = `cd ${home} && env -i ${words.map(([name, value]) => `${name}='${value}'`).join(' ')} bin/wizard`;
    expect((await play(home, line, [/New cluster/, ['C-c']])).code).toMatch(/^(0|130)$/);
  });

  it('is what a timer for renewals starts', async () => {
    await writeFile(at('bin/systemctl'), '#!/bin/sh\n', { mode: 0o755 });
    const hosts = [{ name: 'pi1', address: '127.0.0.1', ssh: { port: 1 } }];
    await writeFile(at('lab.yaml'), JSON.stringify({ schemaVersion: 1, name: 'lab', hosts }));
    const ca = await createCa({ commonName: 'CA', keyAlgorithm: 'ecdsa-p256', validityDays: 100, now: Date.now() });
    const state = new ClusterState(at('.local/state/etcd-wizard'), 'lab');
    for (const anchor of ['client', 'peer'] as const) await state.saveCa(anchor, ca);
    const { code, stderr } = await wizard(['certs', 'renew', './lab.yaml', '--timer', '--yes']);
    expect(code, stderr).toBe(0);
    const unit = await readFile(at('.config/systemd/user/etcd-wizard-renew-lab.service'), 'utf8');
    expect(unit).toContain(`ExecStart=${executable} certs renew ${at('lab.yaml')} --due\n`);
  });

  it('runs a cluster on this machine', async (context) => {
    if (etcd === undefined) return context.skip();
    await symlink(etcd.etcd, at('bin/etcd'));
    const { code, stderr } = await wizard(['try', '--once']);
    expect(code, stderr).toBe(0);
  });
});
