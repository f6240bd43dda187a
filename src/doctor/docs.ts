/** Renders the troubleshooting table from the catalog and from log lines whose diagnosis is tested. */

import { CATALOGUE } from './catalogue.ts';
import type { Cause, Family, Need, RemedyStep } from './causes/types.ts';

const FAMILIES: Record<Family, string> = {
  name: 'Names and addresses in certificates',
  trust: 'CAs and chains',
  dates: 'Dates and clocks',
  usage: 'Certificate usage',
  file: 'Files: PEM, keys, modes',
  client: 'The client',
  protocol: 'http, https, TLS versions',
  network: 'DNS, ports, routes',
  start: 'etcd does not start',
  setting: 'Settings',
  membership: 'Cluster membership',
  data: 'Data and quorum',
  machine: 'The host',
  access: 'Users and roles of etcd',
  noise: 'Harmless messages',
};

/** Message prefixes by the column "logged by": the same error on another port has another cause. */
const LOGGED: Readonly<Record<string, string>> = {
  prober: 'prober detected unhealthy status …',
  server: 'rejected connection …',
  'client port': 'rejected connection on client endpoint …',
  'peer port': 'rejected connection on peer endpoint …',
  'own client': 'rejected connection … 127.0.0.1 …',
};

/** Further lines of a cause are variants. */
const MAX_LINES = 3;

/**
 * Returns a Markdown table with a heading row for each family.
 * @param tested rows of log-lines.txt: "cause | logged by | text", with ? for a text that several causes have
 */
export function renderTroubleshootingTable(tested: string): string {
  const lines = new Map<string, Set<string>>();
  const rows = [...tested.matchAll(/^\(?([a-z0-9, -]+)\)?([?!+]?) \| ([^|]+) \| (.+)$/gm)];
  // The lines that decide come first.
  for (const [, ids = '', , by = '', text = ''] of rows.toSorted(
    ([, , a], [, , b]) => Number(a === '?') - Number(b === '?'),
  ))
    for (const id of ids.split(', '))
      lines.set(
        id,
        (lines.get(id) ?? new Set()).add(
          `${LOGGED[by] ?? ''} ${text.split(' ⏎ ').map(simplifyLine).join(' … ')}`.trim(),
        ),
      );
  const families = Object.entries(FAMILIES) as [Family, string][];
  const sections = families.flatMap(([family, words]) => {
    const causes = CATALOGUE.causes.filter((cause) => cause.family === family);
    return [`| **${words}** | | |`, ...causes.map((cause) => renderRow(cause, [...(lines.get(cause.id) ?? [])]))];
  });
  return ['| what you see | what it is | what to do |', '|---|---|---|', ...sections].join('\n');
}

/** The message and the error of a line in JSON. */
function simplifyLine(text: string): string {
  if (!text.startsWith('{')) return text;
  const { msg, error } = JSON.parse(text) as { msg?: string; error?: string };
  return [msg, error].filter((part) => part !== undefined).join(': ');
}

const CONDITIONS: Readonly<Partial<Record<Need, string>>> = {
  'others-healthy': 'Only while the other members work',
  'quorum-lost': 'Only once more than half of the members are gone',
  alone: 'Only if there is no other member',
  'writes-ignored': 'Only once the doctor has confirmed it',
};

function formatStep(step: RemedyStep): string {
  if (typeof step === 'string') return step;
  const conditions = step.needs.flatMap((need) => CONDITIONS[need] ?? []);
  return conditions.length === 0 ? step.text : `(${conditions.join(', ')}) ${step.text}`;
}

function renderRow({ title, instructions }: Cause, lines: readonly string[]): string {
  const seen = lines.slice(0, MAX_LINES).map(renderCode).join('<br>') || '(doctor only)';
  // A step that is only a placeholder is useless in the table.
  const steps = [instructions]
    .flat()
    .map(formatStep)
    .filter((words) => !words.startsWith('{'));
  const hasNeeds = [instructions].flat().some((each) => typeof each !== 'string');
  const step =
    steps.slice(0, hasNeeds ? undefined : 1).join(' ') || 'The doctor has an answer for each of these lines.';
  return `| ${seen} | ${escapeMarkdown(title)} | ${escapeMarkdown(renderPlaceholders(step))} |`;
}

/** Shows the placeholder {name} as «name». */
const renderPlaceholders = (text: string): string => text.replace(/\{(\w+)\}/g, (_, name: string) => `«${name}»`);

const renderCode = (line: string): string => `\`${line.replaceAll('`', '’').replaceAll('|', '\\|')}\``;
const escapeMarkdown = (text: string): string =>
  text.replace(/[|*_<>`]/g, (character) => `\\${character}`).replace(/\s*\n\s*/g, ' ');
