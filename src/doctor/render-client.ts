/** Report sections for a client that was tested with its own settings. */
import { formatList } from '../base/format.ts';
import { t } from '../base/language.ts';
import { head, type ReportSection, text } from './report-sections.ts';
import type { ClientSummary, Finding } from './types.ts';

const formatFile = ({ host, file }: { host?: string; file?: string }): string =>
  [host, file].filter((each) => each !== undefined).join(':');

/** "db1:/etc/patroni/config.yml, line 14:  cacert: /etc/ssl/old-ca.pem" */
export function formatSource(source: NonNullable<Finding['source']>): string {
  const line = source.line === undefined ? '' : t`line ${source.line}`;
  const place = [formatFile(source), line].filter((each) => each !== '').join(', ');
  return [place, source.text ?? ''].filter((each) => each !== '').join(':  ');
}

const listChecks = ({ checks }: ClientSummary, state: ClientSummary['checks'][number]['state']): string[] =>
  checks.filter((check) => check.state === state).map(({ title }) => title);

export const reportAssumptions = ({ assumptions }: ClientSummary): ReportSection[] =>
  assumptions.map((each) => text(each));

/** Says what was tested, since a skipped check proves nothing. */
export function reportWorkingClient(client: ClientSummary): ReportSection[] {
  const { name, host, endpoints, checks } = client;
  const passed = listChecks(client, 'passed').length;
  const skipped = listChecks(client, 'skipped');
  const targets = formatList(endpoints);
  return [
    head('ok', t`${name}’s settings work: ${passed} of ${checks.length} checks passed.`),
    text(host === undefined ? t`Tested ${targets} from this computer.` : t`Tested ${targets} from ${host}.`),
    ...(skipped.length === 0 ? [] : [text(t`Skipped: ${skipped.join('; ')}.`)]),
  ];
}

const CHECK_MARKS = { passed: '✓', failed: '✗', skipped: '·' };

export function reportClientDetails(client: ClientSummary): ReportSection[][] {
  const file = formatFile(client);
  return [
    [
      head('note', file === '' ? t`${client.name}’s settings` : t`${client.name}’s settings in ${file}`),
      ...client.settings.map(({ name, value, line }) => text(`${name}: ${value}`, t`line ${line}`)),
      ...reportAssumptions(client),
    ],
    [
      head('note', t`Checks, in order`),
      ...client.checks.map(({ title, state }) => ({
        ...text(state === 'skipped' ? t`${title} (skipped)` : title, undefined, state === 'skipped'),
        item: CHECK_MARKS[state],
      })),
    ],
  ];
}
