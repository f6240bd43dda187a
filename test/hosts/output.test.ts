/** What a host's command prints, as it arrives in pieces. */
import { expect, it } from 'vitest';
import { Output } from '../../src/hosts/output.ts';

function read(...pieces: (string | Buffer)[]): { lines: string[]; all: string } {
  const lines: string[] = [];
  const output = new Output((line) => lines.push(line));
  for (const piece of pieces) output.take(Buffer.from(piece));
  return { all: output.all().toString(), lines };
}

it('reports no line of a private key, and keeps it in the whole output', () => {
  const key = '-----BEGIN PRIVATE KEY-----\nMC4CAQAwBQYDK2VwBCIEIA==\n-----END PRIVATE KEY-----\n';
  const { lines, all } = read(`before\n${key}after\n`);
  expect(lines.join('\n')).not.toContain('MC4CAQ');
  expect(lines.at(0)).toBe('before');
  expect(lines.at(-1)).toBe('after');
  expect(all).toContain(key);
});
