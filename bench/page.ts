import { readFile, writeFile } from 'node:fs/promises';

/** Replaces what stands between `<!-- NAME:begin … -->` and `<!-- NAME:end -->` in a page. */
export async function writeSection(name: string, text: string, path = 'docs/benchmarks.md'): Promise<void> {
  const section = new RegExp(`(?<=<!-- ${name}:begin .*-->)[^]*(?=<!-- ${name}:end)`);
  const file = new URL(`../../${path}`, import.meta.url);
  const page = await readFile(file, 'utf8');
  if (!section.test(page)) throw new Error(`${path} has no section "${name}"`);
  await writeFile(
    file,
    page.replace(section, () => `\n\n${text}\n\n`),
  );
}
