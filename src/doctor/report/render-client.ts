/** Report sections for a client that was tested with its own settings. */

import { formatCount, formatSome } from '../../base/format.ts';
import { t } from '../../base/language.ts';
import type { ClientSummary, Diagnosis, Finding } from '../types.ts';
import type { Verdict } from '../verdict-queries.ts';
import { BLANK, head, type ReportSection, text, verbatim } from './sections.ts';

const formatFile = ({ host, file }: { host?: string; file?: string }): string =>
  [host, file].filter((each) => each !== undefined).join(':');

/** "db1:/etc/patroni/config.yml, line 14:  cacert: /etc/ssl/old-ca.pem" */
export function reportSource(source: NonNullable<Finding['source']>, label?: string): ReportSection[] {
  const line = source.line === undefined ? '' : t`line ${source.line}`;
  const place = [formatFile(source), line].filter((each) => each !== '').join(', ');
  const parts = [place, source.text ?? ''].filter((each) => each !== '');
  return parts.length === 0 ? [] : [verbatim(parts.join(':  '), label)];
}

const listChecks = ({ checks }: ClientSummary, state: ClientSummary['checks'][number]['state']): string[] =>
  checks.filter((check) => check.state === state).map(({ title }) => title);

/** Reports the assumptions in one line, which leaves room for the fix. */
export const reportAssumptions = ({ assumptions }: ClientSummary): ReportSection[] =>
  assumptions.length > 1
    ? [text(t`Based on ${assumptions.length} assumptions about these settings.`)]
    : assumptions.map((each) => text(each));

function reportVerdict(client: ClientSummary, { result, isServed }: Verdict, gaps: string[]): ReportSection {
  const { name, isGuessed } = client;
  const passed = formatCount(listChecks(client, 'passed').length, 'check');
  // For an unknown program (`other`), the doctor has only guessed the names of the settings, so success is not certain.
  const mark = client.id === 'other' || gaps.length > 0 ? 'unknown' : 'ok';
  // `isGuessed` also covers a library in source code. Such a client never gets the result `works`, so one request that
  // succeeded (`isServed`) is enough here.
  if (isGuessed && isServed) return head(mark, t`These settings connect. Run your program to confirm that it works.`);
  if (result !== 'works') return head('unknown', t`${name}’s settings could not be fully checked.`);
  return head('ok', t`${name}’s settings work: ${passed} passed.`);
}

export function reportWorkingClient(client: ClientSummary, verdict: Verdict, gaps: string[]): ReportSection[] {
  const { endpoints, allowedKey } = client;
  if (endpoints.length === 0) return [reportVerdict(client, verdict, gaps)];
  const targets = formatSome(endpoints);
  const limit = t`Its etcd user may use only some keys. The doctor read "${allowedKey}", and did not try the client’s own keys.`;
  return [
    reportVerdict(client, verdict, gaps),
    text(`${describeContext(client)} ${t`Endpoints: ${targets}.`}`),
    ...(allowedKey === undefined ? [] : [text(limit)]),
  ];
}

/** Warns that the test did not end like the pasted error. This comes before any advice or plan. */
export function reportPastedError({ pastedError, client }: Diagnosis): ReportSection[] {
  if (pastedError === undefined || client === undefined) return [];
  const title =
    pastedError === 'absent'
      ? t`The pasted error did not occur in this test.`
      : t`This test fails differently from the pasted error.`;
  const reason = t`The program may use another account, network or server, or the error may be old.`;
  return [head('warn', title), text(`${describeContext(client)} ${reason}`), BLANK];
}

/** "Tested on db1 as postgres (patroni.service), in /var/lib/postgresql." */
export function describeContext(client: ClientSummary): string {
  const { host = t`this computer`, user, startedBy, folder, isInContainerNetwork } = client;
  const account = startedBy === undefined ? user : `${user} (${startedBy})`;
  if (isInContainerNetwork) return t`Tested on ${host} as ${account}, in its container’s network.`;
  if (folder !== undefined) return t`Tested on ${host} as ${account}, in ${folder}.`;
  return t`Tested on ${host} as ${account}.`;
}

/** Two forms of the line about skipped checks, the shorter first: their number, and their names. */
export function listCheckForms(client: ClientSummary): ReportSection[][] {
  const skipped = listChecks(client, 'skipped');
  if (skipped.length === 0) return [];
  return [formatCount(skipped.length, 'check'), skipped.join(', ')].map((which) => [text(t`Skipped: ${which}.`)]);
}

const CHECK_MARKS = { passed: '✓', failed: '✗', skipped: '·' };

export function reportClientDetails(client: ClientSummary): ReportSection[][] {
  const file = formatFile(client);
  return [
    [
      head('note', file === '' ? t`${client.name}’s settings` : t`${client.name}’s settings in ${file}`),
      ...client.settings.map(({ name, value, line, file }) =>
        text(`${name}: ${value}${file ? ` (${file})` : ''}`, t`line ${line}`),
      ),
      ...client.assumptions.map((each) => text(each)),
      text(describeContext(client)),
    ],
    [
      head('note', t`Checks, in order`),
      ...client.checks.map(({ title, state }) => {
        const isQuiet = state === 'skipped';
        return {
          ...text(state === 'skipped' ? t`${title} (skipped)` : title, undefined, isQuiet),
          item: CHECK_MARKS[state],
        };
      }),
    ],
  ];
}
