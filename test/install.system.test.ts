/** Every way to install the command, each from a copy of this checkout. `--prefix` keeps this machine's global packages out of it. */
import { cp, lstat, mkdtemp, readdir, readFile, rm } from 'node:fs/promises';
import { type AddressInfo, createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import manifest from '../package.json' with { type: 'json' };
import { must, type Result, run } from './setup/process.ts';
import { startRegistry } from './setup/registry.ts';

const root = fileURLToPath(new URL('..', import.meta.url));
const GENERATED = ['.git', '.cache', 'node_modules', 'dist', 'executables', 'coverage'];
const TIMEOUT_MS = 300_000;

const registry = await startRegistry();
process.env.npm_config_registry = registry.url;
let scratch: string;
let checkout: string;
beforeAll(async () => {
  scratch = await mkdtemp(join(tmpdir(), 'install-'));
  checkout = join(scratch, 'Ordner mit Ümlaut und Leerzeichen');
  await cp(root, checkout, { recursive: true, filter: (path) => !GENERATED.includes(basename(path)) });
});
afterAll(async () => {
  registry.close();
  await rm(scratch, { recursive: true, force: true });
});

function npm(args: string[], config: Record<string, string> = {}): Promise<Result> {
  const env = { ...(process.env as Record<string, string>), ...config };
  return run('npm', args, { cwd: checkout, timeoutMs: TIMEOUT_MS, env });
}

it('npm start reports an unreachable registry at once', async () => {
  const server = createServer().listen(0, '127.0.0.1');
  await new Promise((resolve) => server.once('listening', resolve));
  const { port } = server.address() as AddressInfo;
  await new Promise((resolve) => server.close(resolve));
  const result = await npm(['start', '--silent'], { npm_config_registry: `http://127.0.0.1:${port}/` });
  expect(result).toMatchObject({ code: 1, stdout: '' });
  expect(result.stderr).toMatch(/installing its packages.*\n.*cannot reach its registry \(connect ECONNREFUSED.*\n$/);
});

describe('the command and its man page are there after', { timeout: TIMEOUT_MS }, () => {
  /** Installs into a prefix of its own. @returns the folder of the installed package */
  async function install(name: string, source: string, version = manifest.version): Promise<string> {
    const prefix = join(scratch, name);
    // `npm start` has just filled npm's cache.
    const config = { npm_config_prefer_offline: 'true' };
    const { code, stderr } = await npm(['install', '--global', '--prefix', prefix, source], config);
    expect(code, stderr).toBe(0);
    const command = join(prefix, 'bin/etcd-wizard');
    expect(await must(command, ['--version'])).toBe(`${version}\n`);
    expect(await readFile(join(prefix, 'share/man/man1/etcd-wizard.1'), 'utf8')).toMatch(/^\.TH ETCD/);
    // Loads further parts of the bundle.
    const { stdout } = await run(command, ['doctor', '--explain', 'x509: certificate signed by unknown authority']);
    expect(stdout).toContain('CA');
    return join(prefix, 'lib/node_modules/etcd-wizard');
  }

  it('npm start in a folder with a space and an umlaut', async () => {
    const result = await npm(['start', '--silent', '--', '--version']);
    expect(result).toMatchObject({ code: 0, stdout: `${manifest.version}\n` });
    expect(result.stderr).toMatch(/installing its packages[\s\S]*building/);
  });

  it('npm install -g .', async () => {
    expect((await lstat(await install('folder', '.'))).isSymbolicLink()).toBe(true);
  });

  it('npm pack and npm install -g FILE.tgz, which installs no other package', async () => {
    const archive = (await must('npm', ['pack', '--silent'], { cwd: checkout })).trim();
    expect(await readdir(await install('archive', `./${archive}`))).not.toContain('node_modules');
  });

  it('npm install -g git+file://…', async () => {
    const git = (...args: string[]) => must('git', args, { cwd: checkout });
    await git('init', '-q');
    await git('add', '.');
    await git('-c', 'user.name=test', '-c', 'user.email=test@localhost', 'commit', '-q', '--no-gpg-sign', '-m', 'test');
    const version = `${manifest.version}+${(await git('rev-parse', '--short=8', 'HEAD')).trim()}`;
    expect((await lstat(await install('git', `git+${pathToFileURL(checkout)}`, version))).isDirectory()).toBe(true);
  });
});
