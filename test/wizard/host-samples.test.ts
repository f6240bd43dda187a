/**
 * Lists of hosts in many forms, and with mistakes. In host-samples.txt, each list follows "> ", with ⏎ for a line break, and its
 * result is below it. After adding a list or changing a text: npx vitest run test/wizard/host-samples.test.ts -u
 */

import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { findUnresolvedNames } from '../../src/wizard/host-lines.ts';
import { readListOrDocument } from '../../src/wizard/host-lists/read.ts';
import { read } from './read-hosts.ts';

it('lists of hosts are read as in host-samples.txt', async () => {
  const rows = readFileSync(new URL('host-samples.txt', import.meta.url), 'utf8').split('\n');
  const lines: string[] = [];
  for (const row of rows.filter((each) => each.startsWith('> '))) {
    const text = row.slice(2).replaceAll(' ⏎ ', '\n');
    const { hosts, problem, note } = await read(text);
    const names = findUnresolvedNames(await readListOrDocument(text), []).join(' ');
    const results = [hosts.join(', '), problem && `✗ ${problem}`, note && `· ${note}`, names && `looks up ${names}`];
    lines.push(row, ...results.filter(Boolean).map((each) => `  ${each}`));
  }
  expect(lines).not.toEqual([]);
  await expect(`${lines.join('\n')}\n`).toMatchFileSnapshot('host-samples.txt');
});
