import { expect, it } from 'vitest';
import { getUnsupportedArch, readElfArch } from '../../src/etcd/arch.ts';

/** Magic number, word size and byte order, then the machine. */
const head = (start: string, machine: string) => Buffer.from(`${start}${'00'.repeat(12)}${machine}`, 'hex');

it.each([
  ['7f454c460201', '3e00', 'amd64'],
  ['7f454c460201', 'b700', 'arm64'],
  ['7f454c460101', '2800', 'arm'],
  ['7f454c460202', '0016', 's390x'],
  ['7f454c460201', '3e01', 'unknown'],
  ['7f454c460201', '3e', undefined],
  ['00454c460201', '3e00', undefined],
  ['7f004c460201', '3e00', undefined],
  ['7f4500460201', '3e00', undefined],
  ['7f454c000201', '3e00', undefined],
])('a program that begins with %s and has the machine %s is for %s', (start, machine, expected) => {
  expect(readElfArch(head(start, machine))).toBe(expected);
});

it('etcd starts on arm64 without a variable since 3.5.0', () => {
  expect(['3.4.45', '3.5.0'].map((version) => getUnsupportedArch('arm64', version))).toEqual(['arm64', undefined]);
});
