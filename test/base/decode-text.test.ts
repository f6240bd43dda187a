/** A file means the same however Notepad or PowerShell saved it. */
import { copyFileSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { decodeAnyText, decodeText } from '../../src/base/decode-text.ts';
import { ProfileStore } from '../../src/profile/store.ts';
import { readSecretFile } from '../../src/state/secret-file.ts';
import { createFolder } from '../create-folder.ts';

const SAVED: [how: string, save: (text: string) => Buffer][] = [
  ['UTF-8', (text) => Buffer.from(text)],
  ['UTF-8 with a byte order mark', (text) => Buffer.from(`\ufeff${text}`)],
  ['UTF-16, little endian', (text) => Buffer.from(`\ufeff${text}`, 'utf16le')],
  ['UTF-16, big endian', (text) => Buffer.from(`\ufeff${text}`, 'utf16le').swap16()],
];

const folder = createFolder();

describe.each(SAVED)('text saved as %s', (_how, save) => {
  it('is decoded without its byte order mark', () => {
    for (const text of ['Kübel «1»\r\n', '東京の棚']) expect(decodeText(save(text))).toBe(text);
  });

  it('is read as a profile', async () => {
    const file = join(folder, 'lab.yaml');
    writeFileSync(file, save('schemaVersion: 1\r\nname: lab\r\nhosts: [{ name: pi1, address: 10.0.11.1 }]\r\n'));
    const store = new ProfileStore(folder);
    expect((await store.load(file)).profile.name).toBe('lab');
    mkdirSync(store.folder, { recursive: true });
    copyFileSync(file, store.path('lab'));
    expect((await store.load('lab')).profile.name).toBe('lab');
  });

  it('is read as a password file', async () => {
    const file = join(folder, 'secret');
    writeFileSync(file, save('hunter2\r\n'), { mode: 0o600 });
    expect(await readSecretFile(file)).toBe('hunter2');
  });
});

describe('decodeAnyText', () => {
  it('reads Western letters of old editors', () => {
    expect(decodeAnyText(Buffer.from('Küche;10.0.11.1', 'latin1'))).toBe('Küche;10.0.11.1');
  });

  it.each([
    ['a Japanese code page', [0x83, 0x73, 0x31], '\ufffds1'],
    ['UTF-8 with one damaged letter', [...Buffer.from('Küche '), 0xfc], 'Küche \ufffd'],
  ])('guesses no letters of %s', (_of, bytes, text) => {
    expect(decodeAnyText(Buffer.from(bytes))).toBe(text);
  });
});
