import { readFile, writeFile } from 'node:fs/promises';

const PAGE = new URL('../../docs/benchmarks.md', import.meta.url);

/** Replaces what stands between `<!-- NAME:begin … -->` and `<!-- NAME:end -->` in docs/benchmarks.md. */
export async function writeSection(name: string, text: string): Promise<void> {
  const section = new RegExp(`(?<=<!-- ${name}:begin .*-->)[^]*(?=<!-- ${name}:end)`);
  const page = await readFile(PAGE, 'utf8');
  if (!section.test(page)) throw new Error(`docs/benchmarks.md has no section "${name}"`);
  await writeFile(
    PAGE,
    page.replace(section, () => `\n\n${text}\n\n`),
  );
}
