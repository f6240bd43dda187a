import { expect, it } from 'vitest';
import { CATALOGUE } from '../../../src/doctor/catalogue.ts';
import { diagnose } from '../../../src/doctor/diagnose.ts';
import { parsePaste } from '../../../src/doctor/log/lines.ts';
import { broken, down, set } from './break.ts';

it.each([
  ['flag-value', 'invalid value "5s" for flag -election-timeout: parse error'],
  ['flag-value', 'invalid boolean value "yes" for -client-cert-auth: parse error'],
  ['unknown-flag', 'flag provided but not defined: -peer-cert'],
  [
    'unknown-flag',
    `{"level":"warn","ts":"2026-03-01T10:00:00Z","caller":"etcdmain/etcd.go:75","msg":"failed to verify flags","error":"'true' is not a valid flag"}`,
  ],
])('a member’s own reason for stopping outranks what its settings suggest: %s', async (id, said) => {
  const evidence = await broken(({ evidence, pi2 }) => {
    down(evidence, pi2, 2);
    set(pi2, 'peer-key-file', '');
    evidence.lines.push(...parsePaste(said, { host: 'pi2', program: 'etcd' }));
  });
  const { findings } = diagnose(evidence, CATALOGUE);
  expect(findings[0]).toMatchObject({ id, certainty: 'proved' });
  expect(findings.map((each) => each.id)).toContain('key-pair-incomplete');
});
