/**
 * Each fault on one member, and how the report differs if two have it at once. Whole reports are compared. After a change:
 * npx vitest run --project quick test/doctor/rules -u, and read what differs.
 */
import { expect, it } from 'vitest';
import { CATALOGUE } from '../../../src/doctor/catalogue.ts';
import { diagnose } from '../../../src/doctor/diagnose.ts';
import type { Evidence } from '../../../src/doctor/evidence.ts';
import { fillCommands } from '../../../src/doctor/fix/commands.ts';
import { addPeerTlsCommands } from '../../../src/doctor/fix/peer-tls.ts';
import { buildReportSections } from '../../../src/doctor/report/render.ts';
import type { Diagnosis } from '../../../src/doctor/types.ts';
import { writeBriefly } from '../brief.ts';
import { type Break, broken, loseQuorum } from './break.ts';
import type { Issue } from './cluster.ts';
import { FAULTS } from './faults.ts';
import './faults-files.ts';
import './faults-cluster.ts';
import './faults-members.ts';
import './faults-container.ts';
import './faults-host.ts';

/** Words that ask to be replaced. */
const OPEN = /\b(?:CA-FILE|CERTIFICATE-FILE|KEY-FILE|FILE|TARGET|LOOKUP|REMOTE|ARCH|ID)\b|--cacert CA\b|:\/\/ADDRESS\b/;

/** Fingerprints, key ids and serial numbers of keys that each run makes anew. */
const RANDOM = /\b(?:(?:[\dA-F]{2}:){15,}[\dA-F]{2}|[\dA-F]{30,40})\b/g;

/** The diagnosis as a user gets it. */
const explain = (evidence: Evidence): Diagnosis =>
  addPeerTlsCommands(fillCommands(diagnose(evidence, CATALOGUE), evidence), evidence);
/** The report as it is printed, but for the explanations of the causes. */
const toRows = (diagnosis: Diagnosis, evidence: Evidence): string[] =>
  writeBriefly(buildReportSections({ evidence, diagnosis, catalogue: CATALOGUE, full: true, environment: {} })).map(
    (row) => row.replace(RANDOM, '…'),
  );

const OTHER: Readonly<Record<string, string>> = { 2: '3', 3: '2' };
const exchange = (text: string): string =>
  text.replace(/\b(?:pi|10\.0\.20\.1)[23]\b/g, (each) => each.replace(/\d$/, (last) => OTHER[last] ?? last));

/** What a fault does to the second member, it does to the third, too. */
const twice =
  (change: Break): Break =>
  async (bench) => {
    await change(bench);
    const issue = ({ name, dns, ips, ...rest }: Issue) =>
      bench.issue({
        ...rest,
        ...(name !== undefined && { name: exchange(name) }),
        ...(dns && { dns: dns.map(exchange) }),
        ...(ips && { ips: ips.map(exchange) }),
      });
    await change({ ...bench, issue, pi2: bench.pi3, pi3: bench.pi2 });
    loseQuorum(bench.evidence);
  };

/** All headings, and the rows that only one of the reports has. */
const listDifferences = (before: readonly string[], rows: readonly string[]): string[] => [
  ...rows.filter((row) => !row.startsWith(' ') || !before.includes(row)),
  ...before.filter((row) => !rows.includes(row)).map((row) => `- ${row.trim()}`),
];

it.each(FAULTS)('$id: $title', async ({ id, break: change, shape, certainty = 'proved', hosts, says, under = [] }) => {
  const evidence = await broken(change, { name: 'self-made', ...shape });
  const diagnosis = explain(evidence);
  const [first, ...rest] = diagnosis.findings.filter((finding) => finding.certainty !== 'possible');
  expect(first).toMatchObject({ id, certainty, hosts });
  if (says !== undefined) expect(first?.evidence.join('\n')).toMatch(says);
  // What looks like it is not told beside it.
  expect(rest.map((finding) => finding.id).filter((other) => !under.includes(other))).toEqual([]);
  // Commands have no gaps where the evidence could fill them.
  if (shape?.network !== true) expect(first?.fix.commands.filter((command) => OPEN.test(command))).toEqual([]);
  const rows = toRows(diagnosis, evidence);
  expect(rows.join('\n')).toMatchSnapshot();

  const onTwo = await broken(twice(change), { name: 'self-made', ...shape });
  expect(listDifferences(rows, toRows(explain(onTwo), onTwo)).join('\n')).toMatchSnapshot('on two members');
});
