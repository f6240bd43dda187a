import { describe, expect, it } from 'vitest';
import { findHandedOut, isServedAt } from '../../../src/doctor/log/handed-out.ts';
import { parseLine } from '../../../src/doctor/log/read.ts';

const parse = (rows: readonly string[]) => rows.flatMap((row) => parseLine(row) ?? []);

describe('isServedAt', () => {
  it.each([
    ['N | embed: serving client requests on 10.0.0.1:2379', true],
    ['{"level":"info","msg":"serving client traffic securely","address":"10.0.0.1:2379"}', true],
    ['WARNING: 2026/03/01 10:00:00 Failed to dial 10.0.0.1:2379: connection error', true],
    ['Failed to dial 10.0.0.1:2379: connection error', false],
    ['N | embed: serving client requests on 10.0.0.11:2379', false],
    ['N | embed: listening for peers on 10.0.0.1:2380', false],
  ])('10.0.0.1 by %s: %s', (row, expected) => expect(isServedAt('10.0.0.1', parse([row]))).toBe(expected));
});

describe('findHandedOut', () => {
  const GIVEN = 'Selected http://10.0.0.1:2379';
  const list = (...hosts: string[]) => `got endpoints [${hosts.map((host) => `http://${host}:2379`)}]`;

  it.each([
    ['a loopback address that fails', [GIVEN, list('localhost'), '127.0.0.1 refused'], ['localhost', true, 2]],
    ['a failure before the list', ['localhost refused', GIVEN, list('localhost')], ['localhost', false, 1]],
    ['other failures', [GIVEN, list('localhost'), '10.0.0.2 refused', 'Using localhost'], ['localhost', false, 1]],
    ['an unknown name', [GIVEN, list('pi1', 'pi2'), 'pi1 refused', 'pi2: no such host'], ['pi2', true, 3]],
    ['a list after many lines', [...Array(20).fill(GIVEN), list('localhost')], ['localhost', false, 1]],
    ['an address that only etcd logs', [`I | embed: ${GIVEN}`, list('localhost')], undefined],
    ['a list after 20 good ones', [GIVEN, ...Array(20).fill(list('10.0.0.1')), list('localhost')], undefined],
  ])('with %s', (_, rows, expected) => {
    const found = findHandedOut(parse(rows));
    expect(found && [found.listed.host, found.hasFailed, found.lines.length]).toEqual(expected);
  });
});
