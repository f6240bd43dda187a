import { expect, it } from 'vitest';
import { sortByHost } from './transcript.ts';

const transcribe = (...messages: string[]) => sortByHost(messages.join('\n'));

it.each([
  ['a refused login', ['✓ connected pi1: root@127.0.0.1', '✗ failed    pi3: denied the login', '✓ connected pi2']],
  ['an upload', ['… waiting  pi1  1 kB sent', '✓ done    pi2  upload the snapshot', '… waiting  pi3  1 kB sent']],
  ['steps that overlap', ['✓ done    pi1  measure disk speed', '✓ done    pi1  write files']],
])('gives the same transcript whatever finishes first: %s', (_, messages) => {
  expect(transcribe(...messages.toReversed())).toBe(transcribe(...messages));
});

it('keeps the order of phases and of messages that are not about a host', () => {
  const messages = [
    '✓ checked   pi3',
    '✓ done    pi2  write files',
    '✓ done    this computer  issue a certificate',
    '✓ done    pi1  write files',
  ];
  expect(transcribe(...messages)).toBe(messages.join('\n'));
});
