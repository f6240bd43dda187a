/** Every way to install the command, as the manual prints it. A prefix keeps this machine's global packages out of it. */
import { cp, mkdtemp, readdir, readFile, rm } from 'node:fs/promises';
import { type AddressInfo, createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { basename, delimiter, dirname, join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import manifest from '../package.json' with { type: 'json' };
import { fetchNpm, findNewestNode, NPM_VERSIONS } from './setup/node-package.ts';
import { must, type Result, run } from './setup/process.ts';
import { startRegistry } from './setup/registry.ts';

const root = fileURLToPath(new URL('..', import.meta.url));
const GENERATED = ['.git', '.cache', 'node_modules', 'dist', 'executables', 'coverage'];
const AUTHOR = ['-c', 'user.name=test', '-c', 'user.email=test@localhost'];
const COMMIT = [...AUTHOR, 'commit', '-q', '--no-gpg-sign', '--allow-empty', '-m', 'test'];
const TIMEOUT_MS = 300_000;

const registry = await startRegistry();
process.env.npm_config_registry = registry.url;
let scratch: string;
let checkout: string;
let version: string;
const git = (...args: string[]) => must('git', args, { cwd: checkout });
beforeAll(async () => {
  scratch = await mkdtemp(join(tmpdir(), 'install-'));
  checkout = join(scratch, 'Ordner mit Ümlaut und Leerzeichen');
  await cp(root, checkout, { recursive: true, filter: (path) => !GENERATED.includes(basename(path)) });
  await git('init', '-q');
  await git('add', '.');
  await git(...COMMIT);
  version = `${manifest.version}+${(await git('rev-parse', '--short=8', 'HEAD')).trim()}`;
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

it('npm start works in a folder with a space and an umlaut', { timeout: TIMEOUT_MS }, async () => {
  const result = await npm(['start', '--silent', '--', '--version']);
  expect(result).toMatchObject({ code: 0, stdout: `${version}\n` });
  expect(result.stderr).toMatch(/installing its packages[\s\S]*building/);
});

const pages = await Promise.all(['README.md', 'docs/install.md'].map((page) => readFile(join(root, page), 'utf8')));
const documented = [...new Set(pages.join('\n').match(/(?<=`)npm install [^`]+/g))];
const newestNode = findNewestNode();

it('the manual installs from a checkout, a git URL and a packed file', () => {
  expect(documented).toEqual([/ \.$/, / git\+/, /\.tgz$/].map((source) => expect.stringMatching(source)));
});

for (const npmVersion of NPM_VERSIONS) {
  // npm 12 needs Node 22 or later, and does not link man pages.
  const isRecent = Number.parseInt(npmVersion, 10) >= 12;
  const node = isRecent ? newestNode : dirname(process.execPath);

  describe.skipIf(node === undefined)(
    `with npm ${npmVersion}, the command works after`,
    { timeout: TIMEOUT_MS },
    () => {
      it.each(documented)('%s', async (line) => {
        const prefix = await mkdtemp(join(scratch, 'prefix-'));
        const clone = join(prefix, 'frischer Klön');
        await git('clone', '-q', '.', clone);
        const env = {
          ...(process.env as Record<string, string>),
          PATH: [join(prefix, 'bin'), await fetchNpm(npmVersion), node, process.env.PATH].join(delimiter),
          npm_config_prefix: prefix,
          npm_config_prefer_offline: 'true',
        };
        const type = (command: string, cwd = clone) => must('sh', ['-c', command], { cwd, env, timeoutMs: TIMEOUT_MS });
        const isLinked = line.endsWith(' .');
        expect(await type('npm --version')).toBe(`${npmVersion}\n`);

        if (line.endsWith('.tgz')) await type('npm pack');
        await type(line.replace(/https:\S+/, pathToFileURL(checkout).href));
        if (!isLinked) {
          await rm(clone, { recursive: true });
          expect(await readdir(join(prefix, 'lib/node_modules/etcd-wizard'))).not.toContain('node_modules');
        }
        expect(await type('etcd-wizard --version', prefix)).toBe(`${version}\n`);
        // Loads further parts of the bundle.
        const explain = 'etcd-wizard doctor --explain "x509: certificate signed by unknown authority" || true';
        expect(await type(explain, prefix)).toContain('CA');
        if (!isRecent)
          expect(await readFile(join(prefix, 'share/man/man1/etcd-wizard.1'), 'utf8')).toMatch(/^\.TH ETCD/);

        if (isLinked && isRecent) {
          await type(`git ${COMMIT.join(' ')}`);
          expect(await type('etcd-wizard --version')).toContain(await type('git rev-parse --short=8 HEAD'));
        }
        await rm(prefix, { recursive: true });
      });
    },
  );
}
