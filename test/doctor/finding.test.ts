import { describe, expect, it } from 'vitest';
import { addEvidence, createFinding, type FixableCause } from '../../src/doctor/engine/finding.ts';
import type { Observation } from '../../src/doctor/types.ts';

const CAUSE: FixableCause = {
  ...{ id: 'a', family: 'file', title: '', explanation: '', confusedWith: { b: 'Look.' } },
  fix: { words: [], commands: ['openssl x509 -in {file}'], by: 'replay', withoutQuorum: true },
};
const create = (...all: Partial<Observation>[]) =>
  createFinding(
    CAUSE,
    all.map((more) => ({ id: 'a', certainty: 'likely', hosts: [], evidence: [], ...more })),
  );

describe('a finding', () => {
  it('is fixed automatically unless all that was observed needs manual steps', () => {
    expect(create({ isManual: true }, {}).fix).toMatchObject({ by: 'replay', withoutQuorum: true });
    expect(create({ isManual: true }).fix.by).toBeUndefined();
  });

  it('has checks that decide unless it is proved', () => {
    expect([create({}).decide, create({ certainty: 'proved' }).decide]).toEqual([['Look.'], undefined]);
  });

  it.each([
    [{ file: '/a.pem', sender: 'a:1' }, 'openssl x509 -in /a.pem'],
    [{ sender: 'a:1' }, 'openssl s_client -connect a:1 </dev/null 2>/dev/null | openssl x509'],
    [{ sender: '10.x.x.1:1' }, 'openssl x509 -in FILE'],
  ])('with %j has the command %s', (values, command) => expect(create({ values }).fix.commands).toEqual([command]));

  it('keeps twelve pieces of evidence', () => {
    const finding = create({ evidence: ['a'] });
    addEvidence(finding, { evidence: [...'abcdefghijklm'] });
    expect(finding.evidence).toEqual([...'abcdefghijkl']);
  });
});
