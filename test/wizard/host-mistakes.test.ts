/**
 * What the wizard answers to lists of hosts with mistakes, or in other forms. Each row of the files is a list, ⏎ for each line
 * break. After a change: npx vitest run test/wizard/host-mistakes.test.ts -u
 */
import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { findUnresolvedNames } from '../../src/wizard/host-lines.ts';
import { readListOrDocument } from '../../src/wizard/host-lists/read.ts';
import { read } from './read-hosts.ts';

it.each(['host-mistakes', 'host-forms'])('lists of hosts are answered as in %s.answers.txt', async (name) => {
  const rows = readFileSync(new URL(`${name}.txt`, import.meta.url), 'utf8')
    .split('\n')
    .filter(Boolean);
  const answers: string[] = [];
  for (const row of rows) {
    const text = row.replaceAll(' ⏎ ', '\n');
    const { hosts, problem, note } = await read(text);
    const names = findUnresolvedNames(await readListOrDocument(text), []).join(' ');
    answers.push(
      row,
      ...[...hosts, problem && `✗ ${problem}`, note && `· ${note}`, names && `looks up ${names}`].flatMap((each) =>
        each ? `  ${each}` : [],
      ),
    );
  }
  await expect(`${answers.join('\n')}\n`).toMatchFileSnapshot(`${name}.answers.txt`);
});
