/**
 * Renders a plan: what stops it, then the actions, grouped if several hosts have the same one, then the warnings, then
 * the notes, whose remedies open like the details of an action.
 */

import { formatCount } from '../../src/base/format.ts';
import { t } from '../../src/base/language.ts';
import { flatten } from '../../src/base/nested.ts';
import type { PreflightFinding } from '../../src/plan/finding.ts';
import { formatPlace, groupSimilarActions, selectFindings } from '../../src/plan/groups.ts';
import type { PlanChange } from '../../src/plan/interaction.ts';
import type { formatActionDiff } from '../../src/plan/render.ts';
import type { Action, FileChange, Plan } from '../../src/plan/types.ts';
import { fitsTallWindow } from '../frame.tsx';
import {
  BLANK,
  bad,
  dim,
  fitWidth,
  type Line,
  line,
  notice,
  ok,
  type Part,
  paragraph,
  type Rows,
  renderStep,
  span,
  warn,
  width,
} from '../lines.ts';
import { getPhase } from './run-progress.ts';

/** A function of plan/render.ts, which is loaded when the user first opens details. */
export type FormatDetails = typeof formatActionDiff;

/** An action or a finding in the list. */
export interface PlanEntry {
  lines: Line[];
  details(cells: number, format: FormatDetails): Line[];
}

/** The same action on several hosts. */
interface Group {
  label: string;
  title: string;
  hosts: string[];
  actions: Action[];
}

export interface PlanRows {
  stops: Rows;
  warnings: PlanEntry[];
  others: PlanEntry[];
  /** Warnings that the user has accepted before. */
  accepted: number;
}

/** Includes reasons and remedies in the list if the window has room for all of them. */
export function renderPlan(plan: Plan, cells: number, rows: number): PlanRows {
  const open = renderEntries(plan, cells, true);
  const lines = flatten([open.stops, [...open.warnings, ...open.others].map((entry) => entry.lines)]);
  return fitsTallWindow(lines.length, rows) ? open : renderEntries(plan, cells, false);
}

function renderEntries(plan: Plan, cells: number, isOpen: boolean): PlanRows {
  const groups = plan.state === 'new' ? summarize(groupActions(plan)) : groupActions(plan);
  const hostCells = Math.min(24, Math.max(8, ...groups.map(({ label }) => width(label))));
  const { shown, accepted } = selectFindings(plan.findings);
  const of = (wanted: PreflightFinding['severity']) => shown.filter(({ severity }) => severity === wanted);
  const stops = of('stop');
  const fold = (finding: PreflightFinding): PlanEntry =>
    renderEntry(isOpen ? finding : { ...finding, why: '', remedy: [] }, finding, cells);
  return {
    accepted,
    stops: stops.length > 0 && [stops.map((finding) => renderFinding(finding, cells)), BLANK],
    // What needs a decision comes before what will be done.
    warnings: of('warn').map((finding) => renderEntry(isOpen ? finding : { ...finding, remedy: [] }, finding, cells)),
    others: [
      ...groups.flatMap((group) => renderGroup(group, hostCells, cells, plan.state !== 'new')),
      ...of('note').map(fold),
    ],
  };
}

/** Blank and pointer before each entry. */
const POINTER_CELLS = 3;

const renderEntry = (shown: PreflightFinding, whole: PreflightFinding, cells: number): PlanEntry => ({
  lines: flatten(renderFinding(shown, cells - POINTER_CELLS, 0)),
  details: (wide) => flatten(renderFinding(whole, wide)),
});

function groupActions({ actions }: Plan): Group[] {
  const members = new Set(actions.map(({ host }) => host).filter((host) => host !== 'controller'));
  return groupSimilarActions(actions).map((alike) => {
    const hosts = [...new Set(alike.map(({ host }) => host))];
    const everywhere = hosts.length > 1 && hosts.length === members.size;
    return {
      label: everywhere ? t`all hosts` : hosts.map(formatPlace).join(' '),
      title: alike[0]?.title ?? '',
      hosts,
      actions: alike,
    };
  });
}

/** Summarizes the plan of a new cluster, whose hosts all get the same. The details list each file. */
function summarize(groups: readonly Group[]): Group[] {
  const merged: Group[] = [];
  for (const group of groups) {
    const phase = getPhase(group.actions[0] ?? { kind: '' });
    const before = merged.at(-1);
    const isSamePlace = before?.label === group.label;
    const last = getPhase(before?.actions[0] ?? { kind: '' });
    if (phase === 'files') merged.push({ ...group, title: t`write etcd’s certificates, config and service` });
    else if (before !== undefined && isSamePlace && phase === 'ca' && last === 'ca')
      merged.splice(-1, 1, {
        ...before,
        title:
          before.actions[0]?.kind === 'mint-ca'
            ? t`create the cluster’s CA and your client certificate`
            : `${before.title}; ${group.title}`,
        actions: [...before.actions, ...group.actions],
      });
    else if (phase === 'start')
      merged.splice(last === 'disk' && isSamePlace ? -1 : merged.length, 1, {
        ...group,
        title: t`start all members, then test every connection, a write and a read`,
        actions: [...(last === 'disk' && isSamePlace && before !== undefined ? before.actions : []), ...group.actions],
      });
    else merged.push(group);
  }
  return merged;
}

const SEVERITIES = { stop: 'bad', warn: 'warn', note: 'note' } as const;

const renderFinding = ({ severity, what, why, remedy }: PreflightFinding, cells: number, indent = 1): Rows => [
  notice(SEVERITIES[severity], `${severity === 'stop' ? t`blocked: ` : ''}${what}`, cells - 2, indent),
  why !== '' && paragraph(why, cells - 4, { indent: indent + 2, role: 'dim' }),
  remedy.map((each) => renderStep(each, cells, indent + 2)),
];

function renderGroup(
  { label, title: words, hosts, actions }: Group,
  hostCells: number,
  cells: number,
  listsFiles: boolean,
): PlanEntry[] {
  const files = actions.flatMap((action) =>
    action.kind === 'files' ? action.files.map((file) => ({ file, action })) : [],
  );
  const count = files.length > 0 ? dim(formatCount(files.length, 'file')) : undefined;
  // Reserve space for pointer, hosts and gaps.
  const room = cells - 4 - hostCells - 2;
  const titles = paragraph(words, room);
  const end = line(titles.at(-1), '   ', count);
  if (count !== undefined) titles.splice(-1, 1, ...(width(end) <= room ? [end] : [line(titles.at(-1)), line(count)]));
  const head: PlanEntry = {
    lines: titles.map((title, row) => line(fitWidth(span(row === 0 ? label : ''), hostCells), '  ', title)),
    details: (wide, format) =>
      renderDetails(
        actions.flatMap((action) => [...format(action), '']),
        wide,
      ),
  };
  // Only files with public content can be opened.
  const shown = files.filter(({ file }) => listsFiles && file.content.kind === 'text');
  return [
    head,
    ...shown.map(({ file, action }) => ({
      lines: [
        line(
          fitWidth(dim(hosts.length > 1 ? action.host : ''), hostCells),
          '    ',
          file.path,
          dim(`   ${CHANGE_LABELS[file.change]}${file.reason === undefined ? '' : `: ${file.reason}`}`),
        ),
      ],
      details: (wide: number, format: FormatDetails) =>
        renderDetails(format({ ...action, commands: [], folders: [], files: [file] }), wide),
    })),
  ];
}

const CHANGE_LABELS: Record<FileChange['change'], string> = {
  create: t`new`,
  replace: t`changed`,
  mode: t`mode or owner`,
};

/** Colors a change. Only headings and sentences are wrapped, so that commands and files can be copied. */
const renderDetails = (texts: readonly string[], cells: number): Line[] =>
  texts.flatMap((text) =>
    /^(?: {2}[^ $]|[\w/])/.test(text) && width(text) + 1 > cells
      ? paragraph(text.trim(), cells - 2, { indent: text.startsWith(' ') ? 3 : 1 })
      : [line(' ', text.startsWith('+') ? ok(text) : text.startsWith('-') ? bad(text) : text)],
  );

const STATES = { new: t`new cluster`, running: t`running cluster`, stopped: t`stopped cluster` } as const;

function describePurpose({ removal, actions, state }: Plan): string {
  if (removal) return t`cluster removal`;
  return actions.some(({ kind }) => kind === 'snapshot-place') ? t`snapshot restore` : STATES[state];
}

/** Warns if the hosts have changed since the plan was first shown. */
export function renderPlanState(plan: Plan, changed: PlanChange): Part {
  if (changed === 'continued') return dim(t`the first steps are done; review the rest`);
  return changed
    ? warn(t`the hosts have changed: review the new plan`)
    : dim(t`${describePurpose(plan)}; not applied yet`);
}
