import { expect, it } from 'vitest';
import { canServeBoth, findFlagProblem, findOtherName } from '../../src/etcd/versions.ts';

it.each([
  ['3.4.24', false],
  ['3.4.25', true],
  ['3.5.0', false],
  ['3.5.7', false],
  ['3.5.8', true],
  ['3.6.0', true],
])('etcd %s serves clients with and without TLS on one port: %s', (version, expected) =>
  expect(canServeBoth(version)).toBe(expected),
);

it.each<[flag: string, version: string, problem: string | undefined]>([
  ['snapshot-count', '3.7.0', undefined],
  ['snapshot-cuont', '3.7.9', 'no etcd version has --snapshot-cuont; check the spelling'],
  ['snapshot-cuont', '3.8.0', undefined],
  ['next-cluster-version-compatible', '3.4.31', undefined],
  ['next-cluster-version-compatible', '3.5.0', 'etcd 3.5 removed it; omit it'],
  ['experimental-memory-mlock', '3.7.0', 'etcd 3.7 removed it; use memory-mlock'],
  ['memory-mlock', '3.5.9', 'in etcd 3.5 it is called experimental-memory-mlock'],
  ['memory-mlock', '3.4.9', 'it was added in etcd 3.6.0; omit it or use a newer etcd'],
  ['auth-token-ttl', '3.3.22', 'it was added in etcd 3.3.23 and 3.4.10; omit it or use a newer etcd'],
  ['auth-token-ttl', '3.3.23', undefined],
  ['auth-token-ttl', '3.4.9', 'it was added in etcd 3.3.23 and 3.4.10; omit it or use a newer etcd'],
  ['auth-token-ttl', '3.5.0', undefined],
])('--%s in etcd %s: %s', (flag, version, problem) => expect(findFlagProblem(flag, version)).toBe(problem));

it.each([
  ['experimental-memory-mlock', { 'memory-mlock': 'true' }, 'memory-mlock'],
  ['experimental-memory-mlock', { 'enable-pprof': 'true' }, undefined],
  ['memory-mlock', { 'memory-mlock': 'true' }, undefined],
  ['experimental-initial-corrupt-check', { 'feature-gates': 'InitialCorruptCheck=true,Other=true' }, 'feature-gates'],
  ['experimental-initial-corrupt-check', { 'feature-gates': 'Other=true' }, undefined],
])('--%s beside %j is set a second time by %s', (flag, others, name) => expect(findOtherName(flag, others)).toBe(name));
