/** Every way to install the command, as the manual prints it. A prefix keeps this machine's global packages out of it. */
import { mkdtemp, readdir, readFile, rm } from 'node:fs/promises';
import { delimiter, join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { describe, expect, it } from 'vitest';
import { fetchNpm, NPM_VERSIONS } from './setup/node-package.ts';
import { must } from './setup/process.ts';
import { COMMIT, createCheckout, TIMEOUT_MS } from './support/checkout.ts';

const { scratch, checkout, version, git } = await createCheckout();

const pages = await Promise.all(['README.md', 'docs/install.md'].map((page) => readFile(join(checkout, page), 'utf8')));
const documented = [...new Set(pages.join('\n').match(/(?<=`)npm install [^`]+/g))];

it('the manual installs from a checkout, a git URL and a packed file', () => {
  expect(documented).toEqual([/ \.$/, / git\+/, /\.tgz$/].map((source) => expect.stringMatching(source)));
});

for (const npmVersion of NPM_VERSIONS) {
  // npm 12 does not link man pages.
  const isRecent = Number.parseInt(npmVersion, 10) >= 12;

  describe(`with npm ${npmVersion}, the command works after`, { timeout: TIMEOUT_MS }, () => {
    it.each(documented)('%s', async (line) => {
      const prefix = await mkdtemp(join(scratch, 'prefix-'));
      const clone = join(prefix, 'frischer Klön');
      await git('clone', '-q', '.', clone);
      const env = {
        ...(process.env as Record<string, string>),
        PATH: [join(prefix, 'bin'), await fetchNpm(npmVersion), process.env.PATH].join(delimiter),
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
        const installed = await readdir(join(prefix, 'lib/node_modules/etcd-wizard'), { recursive: true });
        expect(installed).toContain('docs/install.md');
        expect(installed.filter((path) => /node_modules|architecture|recipes|testing\.md/.test(path))).toEqual([]);
      }
      expect(await type('etcd-wizard --version', prefix)).toBe(`${version}\n`);
      // Loads further parts of the bundle.
      const explain = 'etcd-wizard doctor --explain "x509: certificate signed by unknown authority" || true';
      expect(await type(explain, prefix)).toContain('CA');
      if (!isRecent) expect(await readFile(join(prefix, 'share/man/man1/etcd-wizard.1'), 'utf8')).toMatch(/^\.TH ETCD/);

      if (isLinked && isRecent) {
        await type(`git ${COMMIT.join(' ')}`);
        expect(await type('etcd-wizard --version')).toContain(await type('git rev-parse --short=8 HEAD'));
      }
      await rm(prefix, { recursive: true });
    });
  });
}
