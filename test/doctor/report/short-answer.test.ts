import { describe, expect, it } from 'vitest';
import { EMPTY_EVIDENCE } from '../../../src/doctor/diagnose-symptom.ts';
import type { ClientSummary, Finding } from '../../../src/doctor/types.ts';
import { printAnswer } from '../short-answer.ts';

describe('the answer for a client', () => {
  const client: ClientSummary = {
    id: 'patroni',
    name: 'Patroni',
    verdict: 'works',
    host: 'db1',
    user: 'postgres',
    file: '/etc/patroni/config.yml',
    endpoints: ['https://10.0.11.1:2379'],
    settings: [{ role: 'ca', name: 'cacert', value: '/etc/ssl/old-ca.pem', line: 14 }],
    assumptions: [],
    checks: [
      { id: 'files', title: 'Files are readable', state: 'passed' },
      { id: 'request', title: 'A request succeeds', state: 'skipped' },
    ],
  };
  const finding: Finding = {
    id: 'wrong-ca',
    title: 'Patroni trusts the wrong CA',
    certainty: 'proved',
    hosts: [''],
    source: { host: 'db1', file: '/etc/patroni/config.yml', line: 14, text: 'cacert: /etc/ssl/old-ca.pem' },
    evidence: ['That file contains "Old CA", but etcd’s certificate was signed by "Lab CA".'],
    explanation: 'A client accepts only certificates that its CA has signed.',
    fix: {
      words: ['Use the CA that signed etcd’s certificate.'],
      commands: [],
      edits: [{ line: 14, old: '/etc/ssl/old-ca.pem', text: '/etc/etcd/ca.pem', result: '  cacert: /etc/etcd/ca.pem' }],
      restart: 'sudo systemctl restart patroni',
    },
  };
  const show = (findings: Finding[], assumptions: string[], full = false) =>
    printAnswer(
      {
        evidence: { ...EMPTY_EVIDENCE, source: 'endpoints' },
        diagnosis: {
          findings,
          harmless: [],
          unknown: { lines: [], gather: [] },
          gaps: [],
          client: { ...client, assumptions },
        },
      },
      full,
    );
  const ASSUMED = ['Assuming tls_ca (line 4) is the CA file.'];

  it('has the setting, the fact, the edit and the restart', () => {
    expect(show([finding], [])).toMatchInlineSnapshot(`
      "✗ Patroni trusts the wrong CA
        db1:/etc/patroni/config.yml, line 14:  cacert: /etc/ssl/old-ca.pem
        That file contains "Old CA", but etcd’s certificate was signed by "Lab CA".
        Fix: Use the CA that signed etcd’s certificate.
        Change line 14 to:
        cacert: /etc/etcd/ca.pem
        Then: sudo systemctl restart patroni
        Details: --verbose"
    `);
  });

  it('says what was tested, skipped and assumed, and claims no success without a request', () => {
    expect(show([], ASSUMED)).toMatchInlineSnapshot(`
      "? Patroni’s settings could not be fully checked.
        Tested on db1 as postgres. Endpoints: https://10.0.11.1:2379.
        Skipped: A request succeeds.
        Assuming tls_ca (line 4) is the CA file.

        Details: --verbose"
    `);
  });

  it.each([
    ['✓', []],
    ['?', ['This client fails on Node.js 25 and later.']],
  ])('marks a library whose request succeeded with %s if its gaps are %j', (mark, gaps) => {
    const checks: ClientSummary['checks'] = [{ id: 'request', title: 'A request succeeds', state: 'passed' }];
    const library: ClientSummary = { ...client, id: 'node-etcd3', isGuessed: true, verdict: 'unchecked', checks };
    const diagnosis = { findings: [], harmless: [], unknown: { lines: [], gather: [] }, gaps, client: library };
    expect(printAnswer({ evidence: { ...EMPTY_EVIDENCE, source: 'endpoints' }, diagnosis })[0]).toBe(mark);
  });

  it('leaves a long list of edits to the full report, instead of showing some', () => {
    const edits = [...'abcdefgh'].map((name) => ({ line: 9, text: `    ${name}: true` }));
    const text = show([{ ...finding, fix: { ...finding.fix, edits } }], []);
    expect(text).toMatch(/Fix: Use the CA .*\n {2}All steps: --verbose$/);
  });

  it('has assumptions beside a finding, too', () => {
    expect(show([finding], ASSUMED)).toContain(ASSUMED[0]);
  });

  it('lists settings and checks in the full report', () => {
    expect(show([finding], [], true)).toMatchInlineSnapshot(`
      "✗ Patroni trusts the wrong CA  (proved)
        where     db1:/etc/patroni/config.yml, line 14:  cacert: /etc/ssl/old-ca.pem
        fix       Use the CA that signed etcd’s certificate.
        change    Change line 14 to:
        cacert: /etc/etcd/ca.pem
                  Then: sudo systemctl restart patroni
        evidence  That file contains "Old CA", but etcd’s certificate was signed by
                  "Lab CA".
        why       A client accepts only certificates that its CA has signed.

      · Patroni’s settings in db1:/etc/patroni/config.yml
        line 14   cacert: /etc/ssl/old-ca.pem
        Tested on db1 as postgres.

      · Checks, in order
        ✓ Files are readable
        · A request succeeds (skipped)"
    `);
  });
});
