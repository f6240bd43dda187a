import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { useState } from 'react';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { Frame } from '../../components/frame.tsx';
import { useTextInput } from '../../components/widgets/text-input.ts';
import { draw, KEY } from './draw.tsx';

let folder = '';
beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), 'paths-'));
  await mkdir(join(folder, 'my pki'));
  for (const name of ['root.crt', 'root.key', '.hidden', 'bell\x07']) await writeFile(join(folder, 'my pki', name), '');
});
afterAll(() => rm(folder, { recursive: true }));

function Field() {
  const [value, onChange] = useState('');
  const input = useTextInput({ value, onChange, isPath: true });
  return <Frame title={[]} body={input.field(290)} />;
}

test.each([
  ['a folder', 'DIR/m', 1, 'DIR/my pki/'],
  ['what all visible files share, and lists them', 'DIR/m', 2, 'DIR/my pki/root.   root.crt  root.key'],
  ['one match after the other', 'DIR/my pki/r', 3, 'DIR/my pki/root.key   root.crt'],
  ['the last path of a list', 'a.pem, DIR/my pki/root.c', 1, 'a.pem, DIR/my pki/root.crt'],
  ['a relative path', 'CONTRIB', 1, 'CONTRIBUTING.md'],
  ['nothing in a missing folder', 'DIR/gone/r', 1, 'DIR/gone/r   no matching files'],
])('Tab completes %s', async (_what, typed, tabs, expected) => {
  const screen = draw(<Field />, { columns: 300, rows: 24 });
  await screen.press(typed.replace('DIR', folder), ...Array.from({ length: tabs }, () => KEY.tab));
  expect(screen.lines().map((each) => each.trim())).toContain(expected.replace('DIR', folder));
  expect(screen.text()).toContain('tab complete');
});
