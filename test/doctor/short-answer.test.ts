/** The default answer, for every pasted report, log line and measured fault of the other tests. */
import { readFileSync } from 'node:fs';
import { beforeAll, describe, expect, it } from 'vitest';
import { diagnoseEvidence, type Inspection } from '../../src/commands/doctor/diagnosis.ts';
import { dropProfileCommands, fillProfileName } from '../../src/commands/doctor/report.ts';
import { CATALOGUE } from '../../src/doctor/catalogue.ts';
import { EMPTY_EVIDENCE } from '../../src/doctor/diagnose-symptom.ts';
import type { Evidence } from '../../src/doctor/evidence.ts';
import { explainText } from '../../src/doctor/explain-text.ts';
import { suggestNextSteps } from '../../src/doctor/report/next-step.ts';
import { buildReportSections } from '../../src/doctor/report/render.ts';
import type { ClientSummary, Finding } from '../../src/doctor/types.ts';
import { formatDiagnosis } from '../../src/frontends/doctor-text.ts';
import { FAMILIES } from './cases/families.ts';
import { breakLines, readTextCases } from './cases/text-cases.ts';
import { broken } from './rules/break.ts';
import { FAULTS } from './rules/faults.ts';
import './rules/faults-files.ts';
import './rules/faults-cluster.ts';
import './rules/faults-members.ts';
import './rules/faults-container.ts';
import './rules/faults-host.ts';

/** As in a terminal of 80 columns. */
function print({ evidence, diagnosis }: Inspection, full = false): string {
  const next = evidence.door === 'lines' ? suggestNextSteps({ evidence, diagnosis }, []) : [];
  const named = evidence.door === 'profile' ? fillProfileName(diagnosis, 'lab') : dropProfileCommands(diagnosis);
  const sections = buildReportSections({
    evidence,
    diagnosis: named,
    catalogue: CATALOGUE,
    full,
    next,
    environment: {},
  });
  return formatDiagnosis(sections, [], 79).join('\n');
}

describe('every answer', () => {
  const answers: (Inspection & { text: string })[] = [];
  const listTexts = (isWrong: (answer: (typeof answers)[number]) => boolean) =>
    answers.filter(isWrong).map(({ text }) => text);
  const unwrap = (text: string) => text.replace(/\s+/g, '');

  beforeAll(async () => {
    const logLines = readFileSync(new URL('log-lines.txt', import.meta.url), 'utf8').matchAll(
      /^[^#\n]+? \| .+? \| (.+)/gm,
    );
    const pastes = [
      ...FAMILIES.flatMap(readTextCases).map(({ text }) => text),
      ...[...logLines].map(([, text = '']) => breakLines(text)),
    ];
    const all = pastes.map((text) => explainText(text));
    for (const fault of FAULTS)
      all.push(diagnoseEvidence(await broken(fault.break, { name: 'self-made', ...fault.shape })));
    answers.push(...all.map((each) => ({ ...each, text: print(each) })));
  }, 120_000);

  it('has at most 8 lines and about 70 words', () => {
    expect(answers.length).toBeGreaterThan(1000);
    expect(listTexts(({ text }) => text.split('\n').length > 8 || text.split(/\s+/).length > 80)).toEqual([]);
  });

  it('has a fix or a next step', () => {
    expect(listTexts(({ text }) => !/^ {2}(?:Fix|Next): |^ {4}etcd-wizard doctor/m.test(text))).toEqual([]);
  });

  it('has no advice for containers on a host without one', () => {
    const isOnHosts = ({ door, members }: Evidence) =>
      door === 'profile' && members.every(({ container, manager }) => !container && manager?.kind === 'systemd');
    const advice = /Fix:.*\b(?:container|in Kubernetes|compose)\b/is;
    expect(listTexts(({ text, evidence }) => isOnHosts(evidence) && advice.test(text))).toEqual([]);
  });

  it('shows a step that can lose data only with all other steps', () => {
    const harmful =
      /member remove|snapshot restore|kubeadm reset|--cluster-reset|\bmv |\bmove (?!no ).{0,60} (?:away|aside)\b/i;
    const isPartial = ({ text, diagnosis }: (typeof answers)[number]): boolean => {
      const [first] = dropProfileCommands(diagnosis).findings;
      const fix = /Fix: (?!You may have to).*/s.exec(text)?.[0].replace(/\s+/g, ' ') ?? '';
      return harmful.test(fix) && !first?.fix.words.every((each) => unwrap(text).includes(unwrap(each)));
    };
    expect(listTexts(isPartial)).toEqual([]);
  });
});

it.each([
  [
    'patroni: Failed to get list of machines from https://db1:2379/v3: certificate verify failed',
    '/etc/patroni/config.yml',
  ],
  ['$ etcdctl endpoint health\nError: context deadline exceeded', '-'],
  ['remote error: tls: bad certificate', 'FILE'],
])('the next step for %j tests that client', (text, file) => {
  expect(suggestNextSteps(explainText(text), [])[0]).toBe(`etcd-wizard doctor --client ${file}`);
});

describe('the answer for a client', () => {
  const client: ClientSummary = {
    id: 'patroni',
    name: 'Patroni',
    host: 'db1',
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
    evidence: ['That file holds "Old CA", but etcd’s certificate was signed by "Lab CA".'],
    explanation: 'A client accepts only certificates that its CA has signed.',
    fix: {
      words: ['Use the CA that signed etcd’s certificate.'],
      commands: [],
      edits: [{ line: 14, old: '/etc/ssl/old-ca.pem', text: '/etc/etcd/ca.pem', result: '  cacert: /etc/etcd/ca.pem' }],
      restart: 'sudo systemctl restart patroni',
    },
  };
  const show = (findings: Finding[], assumptions: string[], full = false) =>
    print(
      {
        evidence: { ...EMPTY_EVIDENCE, door: 'endpoints' },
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
  const ASSUMED = ['Assumed that tls_ca (line 4) is the CA file.'];

  it('has the setting, the fact, the edit and the restart', () => {
    expect(show([finding], [])).toMatchInlineSnapshot(`
      "✗ Patroni trusts the wrong CA
        db1:/etc/patroni/config.yml, line 14:  cacert: /etc/ssl/old-ca.pem
        That file holds "Old CA", but etcd’s certificate was signed by "Lab CA".
        Fix: Use the CA that signed etcd’s certificate.
        Change line 14 to:
        cacert: /etc/etcd/ca.pem
        Then: sudo systemctl restart patroni
        Details: --verbose"
    `);
  });

  it('says what was tested, skipped and assumed if the settings work', () => {
    expect(show([], ASSUMED)).toMatchInlineSnapshot(`
      "✓ Patroni’s settings work: 1 check passed.
        Tested https://10.0.11.1:2379 from db1.
        Skipped: A request succeeds.
        Assumed that tls_ca (line 4) is the CA file.

        Details: --verbose"
    `);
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
        evidence  That file holds "Old CA", but etcd’s certificate was signed by
                  "Lab CA".
        why       A client accepts only certificates that its CA has signed.

      · Patroni’s settings in db1:/etc/patroni/config.yml
        line 14   cacert: /etc/ssl/old-ca.pem

      · Checks, in order
        ✓ Files are readable
        · A request succeeds (skipped)"
    `);
  });
});
