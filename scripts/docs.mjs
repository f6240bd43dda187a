// `npm run docs`: writes the parts of the documentation that are made from the program's own tables. A test says when they are not up to date.
import { readFile, writeFile } from 'node:fs/promises';
import { fileURLToPath } from 'node:url';
import { build } from 'esbuild';
import { stubs } from './build.mjs';
import { scriptsForEsbuild } from './shell-scripts.mjs';

const root = new URL('..', import.meta.url);

/** Between `<!-- NAME:begin … -->` and `<!-- NAME:end -->` in `page` stands what `make` of `module` returns for the text of `from`. */
export const SECTIONS = [
  { name: 'commands', page: 'docs/commands.md', module: 'src/commands/docs.ts', make: 'renderCommandsTable' },
  { name: 'questions', page: 'docs/answers.md', module: 'src/wizard/docs.ts', make: 'renderQuestionsTable' },
  { name: 'limits', page: 'docs/limits.md', module: 'src/commands/limits-docs.ts', make: 'renderLimitsTable' },
  { name: 'releases', page: 'docs/releases.md', module: 'src/etcd/docs.ts', make: 'renderReleasesTable' },
  {
    name: 'troubleshooting',
    page: 'docs/causes.md',
    module: 'src/doctor/docs.ts',
    make: 'renderTroubleshootingTable',
    from: 'test/doctor/log-lines.txt',
  },
];

/** The text with a section's content replaced. Throws where the marks are missing. */
export function withSection(text, name, content) {
  const pattern = new RegExp(`(<!-- ${name}:begin[^>]*-->\n)[^]*?(<!-- ${name}:end -->)`);
  if (!pattern.test(text)) throw new Error(`no «<!-- ${name}:begin -->» … «<!-- ${name}:end -->» in the page`);
  return text.replace(pattern, (_all, begin, end) => `${begin}\n${content}\n\n${end}`);
}

async function load(module) {
  const { outputFiles } = await build({
    entryPoints: [fileURLToPath(new URL(module, root))],
    bundle: true,
    write: false,
    plugins: [stubs, scriptsForEsbuild],
    // The documentation is English.
    loader: { '.po': 'empty' },
    platform: 'node',
    format: 'esm',
    logLevel: 'warning',
    // Packages in CommonJS require Node's own modules.
    banner: { js: "import { createRequire } from 'node:module'; const require = createRequire('file:///');" },
  });
  return import(`data:text/javascript;base64,${Buffer.from(outputFiles[0].contents).toString('base64')}`);
}

export const MAN_PAGE = 'docs/etcd-wizard.1';

if (process.argv[1] === fileURLToPath(import.meta.url)) {
  await writeFile(new URL(MAN_PAGE, root), (await load('src/commands/man-page.ts')).renderManPage());
  console.log(MAN_PAGE);
  for (const { name, page, module, make, from = page } of SECTIONS) {
    const path = new URL(page, root);
    const made = (await load(module))[make](await readFile(new URL(from, root), 'utf8'));
    await writeFile(path, withSection(await readFile(path, 'utf8'), name, made));
    console.log(`${page}: ${name}`);
  }
}
