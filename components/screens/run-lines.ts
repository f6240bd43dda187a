/** Renders a run: a row for each host, a column for each step, and what each host waits for. */

import { formatCount } from '../../src/base/format.ts';
import { t } from '../../src/base/language.ts';
import { nameProgram } from '../../src/base/program-name.ts';
import { formatPlace } from '../../src/plan/groups.ts';
import { PHASE_NAMES, PHASES } from '../../src/plan/phases.ts';
import type { Phase } from '../../src/plan/types.ts';
import { isShellCommand } from '../../src/terminal/plain-lines.ts';
import { formatClock, formatElapsed } from '../../src/terminal/units.ts';
import { wrap } from '../../src/terminal/width.ts';
import {
  accent,
  BLANK,
  bad,
  bold,
  dim,
  fitWidth,
  justify,
  type Line,
  line,
  notice,
  ok,
  paragraph,
  type Rows,
  renderCommand,
  type Span,
  span,
  spinner,
  toShownText,
  warn,
  width,
} from '../lines.ts';
import { renderProgressBar } from '../widgets/meters.ts';
import { renderTable } from '../widgets/table.ts';
import { renderHostFailures } from './run-failure.tsx';
import { type Cell, type HostRow, isSuccess, type LogEntry, type RunProgress } from './run-progress.ts';

export interface RunView {
  title: string;
  progress: RunProgress;
  elapsedMs: number;
  /** Same clock as the events' timestamps, in milliseconds. */
  now: number;
  isStopping: boolean;
  /** The full error is shown elsewhere, so the table omits it. */
  isErrorShown: boolean;
  cells: number;
}

export function renderRunTitle({ title, progress, elapsedMs, cells }: RunView): Line {
  if (progress.outcome === 'failed') return line(bold(title));
  const percent = `${Math.floor(progress.share * 100)} %`.padStart(6);
  return justify(
    line(bold(title)),
    line(renderProgressBar(progress.share, cells < 70 ? 10 : 20), percent, '   ', formatClock(elapsedMs).padStart(5)),
    cells - 2,
  );
}

/** Fits "✓ 2:05 min". */
const TIMED_CELLS = 10;
/** Durations appear in windows of at least this width. */
const TIMED_FROM = 100;

/** @param end final status; it precedes the notes to stay visible in a small window */
export function renderRunBody(view: RunView, end?: Rows): Rows {
  const { progress, cells } = view;
  if (progress.hosts.length === 0)
    return [progress.outcome === undefined && line('   ', dim(t`getting ready…`)), end, renderNotes(view)];
  // This computer ('controller') comes first, then the hosts by name, with pi2 before pi10.
  const hosts = progress.hosts.toSorted(
    (a, b) =>
      Number(b.host === 'controller') - Number(a.host === 'controller') ||
      a.host.localeCompare(b.host, 'en', { numeric: true }),
  );
  const nameCells = getNameCells(hosts) + 2;
  const busyHosts = hosts.filter(({ failed, activity }) => failed === undefined && activity !== undefined);
  return [
    renderPhases(foldController(hosts), view),
    progress.outcome === undefined &&
      // A run that stops before its first action may still wait for a host's lock or facts.
      (busyHosts.length > 0 || !view.isStopping || progress.isUnchanged) && [
        BLANK,
        busyHosts.length === 0
          ? line('   ', dim(describeIdle(progress)))
          : busyHosts.map((row) => renderActivity(row, nameCells, view)),
      ],
    !isSuccess(progress.outcome) && renderProof(view),
    !view.isErrorShown && renderHostFailures(hosts, cells),
    end,
    renderNotes(view),
  ];
}

const getNameCells = (hosts: readonly HostRow[]): number =>
  Math.min(20, Math.max(3, ...hosts.map((row) => width(formatPlace(row.host)))));

/** If this computer only generates certificates, it gets no row: its progress is shown in the rows of the hosts. */
function foldController(hosts: readonly HostRow[]): readonly HostRow[] {
  const controllerCells = hosts.find(({ host }) => host === 'controller')?.cellByPhase;
  const members = hosts.filter(({ host }) => host !== 'controller');
  const [phase = 'certificates', ...otherPhases] = controllerCells?.keys() ?? [];
  if (members.length === 0 || otherPhases.length > 0 || (phase !== 'certificates' && phase !== 'renewal')) return hosts;
  return members.map((row) => {
    // A host's certificates are generated as they are distributed, so its 'distribute' cell can stand in for the phase.
    const cell =
      row.cellByPhase.get(phase) ??
      controllerCells?.get(phase) ??
      (row.getsCertificates ? row.cellByPhase.get('distribute') : undefined);
    return cell === undefined ? row : { ...row, cellByPhase: new Map(row.cellByPhase).set(phase, cell) };
  });
}

function renderPhases(hosts: readonly HostRow[], view: RunView): Line[] {
  const phases = PHASES.filter((phase) => hosts.some((row) => row.cellByPhase.has(phase)));
  const nameCells = getNameCells(hosts);
  /** "⠙ 1/3" needs space if a host has several actions in one step. */
  const getCountCells = (phase: Phase) => (hosts.some((row) => (row.cellByPhase.get(phase)?.total ?? 0) > 1) ? 5 : 1);
  // Whether all columns fit if each is at least `min` wide. The indent is 3, and each gap is 2.
  const fits = (min: (phase: Phase) => number) =>
    phases.reduce((sum, phase) => sum + 2 + Math.max(min(phase), width(PHASE_NAMES[phase])), 3 + nameCells) <
    view.cells;
  const isFinished = (phase: Phase) => hosts.every((row) => (row.cellByPhase.get(phase)?.state ?? 'done') === 'done');
  const isTimed = view.cells >= TIMED_FROM && fits(() => TIMED_CELLS);
  // In a narrow window, the last word of a title moves to a second line.
  const titles = phases.map((phase) =>
    fits(getCountCells) ? [PHASE_NAMES[phase]] : PHASE_NAMES[phase].split(/ (?=\S+$)/),
  );
  return renderTable({
    cells: view.cells,
    columns: [
      { title: '', drop: 0, max: 20 },
      ...phases.map((phase, index) => ({
        title: titles[index]?.[0] ?? '',
        // A restore has more columns than fit. Finished ones are left out first, from the left.
        drop: phase === 'connect' || isFinished(phase) ? phases.length - index : 0,
        min: isTimed ? TIMED_CELLS : getCountCells(phase),
      })),
    ],
    rows: [
      ...(titles.some(({ length }) => length > 1) ? [['', ...titles.map(([, rest = '']) => dim(rest))]] : []),
      ...hosts.map((row) => [
        formatPlace(row.host),
        ...phases.map((phase) => renderCell(row.cellByPhase.get(phase), view, isTimed)),
      ]),
    ],
  });
}

function describeIdle({ hosts, plan, isUnchanged: isBeforeFirstAction }: RunProgress): string {
  if (plan === undefined) return t`checking the hosts…`;
  if (isBeforeFirstAction) return t`locking and rechecking the hosts…`;
  const isWaiting = hosts.some(({ cellByPhase }) =>
    [...cellByPhase].some(([phase, { state }]) => phase !== 'verify' && state === 'pending'),
  );
  return isWaiting ? t`getting ready…` : t`verifying connections to every member…`;
}

/** An activity's duration is shown once it has lasted this long. */
const SHOW_TIME_AFTER_MS = 3000;

/** For example "start etcd, 12 s". */
function renderActivity(
  { host, activity = { text: '', since: 0 } }: HostRow,
  nameCells: number,
  view: RunView,
): Line[] {
  const ms = view.now - activity.since;
  const time = ms < SHOW_TIME_AFTER_MS ? '' : `, ${formatElapsed(Math.floor(ms / 1000) * 1000).replace('.0', '')}`;
  return wrap(`${activity.text}${time}`, Math.max(10, view.cells - 4 - nameCells)).map((each, row) =>
    line('   ', fitWidth(row === 0 ? formatPlace(host) : '', nameCells - 2), '  ', accent(each)),
  );
}

/** The last four notes of the run. An indented shell command in a note is wrapped so that it can be pasted. */
export const renderNotes = ({ progress, cells }: RunView, notes = progress.notes): Rows =>
  notes.slice(-4).map((note) =>
    note.split('\n').map((text, row) => {
      if (row === 0) return paragraph(text, cells - 4, { role: 'dim', indent: 3, mark: '·' });
      if (/^ /.test(text) && isShellCommand(text)) return renderCommand(nameProgram(text.trim()), cells, 7, 'dim');
      return paragraph(text, cells - 4, { role: 'dim', indent: 5 });
    }),
  );

function renderCell(cell: Cell | undefined, { progress }: RunView, isTimed: boolean): Span {
  if (cell === undefined) return span('');
  const time = isTimed && cell.ms !== undefined ? ` ${formatElapsed(cell.ms)}` : '';
  switch (cell.state) {
    case 'pending':
      return dim('·');
    case 'running':
      // Unfinished when the run ended.
      if (progress.outcome !== undefined) return warn('▲');
      return accent(cell.total > 1 ? `${spinner} ${cell.done}/${cell.total}` : spinner);
    case 'done':
      return ok(`✓${time}`);
    case 'failed':
      return bad(`✗${time}`);
    case 'skipped':
      return dim('–');
  }
}

/** What the verification has checked so far. */
export function renderProof({ progress, cells }: RunView): Rows {
  const proofs = [...progress.proofs.values()];
  const count = (outcome: string, ...kinds: string[]) =>
    proofs.filter((each) => each.outcome === outcome && (kinds.length === 0 || kinds.includes(each.what))).length;
  const [connections, writes, reads] = [count('ok', 'handshake', 'peer'), count('ok', 'write'), count('ok', 'read')];
  const passed = [
    connections > 0 && formatCount(connections, 'TLS connection'),
    writes > 0 && formatCount(writes, 'write'),
    reads > 0 && formatCount(reads, 'read'),
  ].filter(Boolean);
  const [failed, unchecked] = [count('failed'), count('unchecked')];
  return (
    proofs.length > 0 && [
      BLANK,
      passed.length > 0 && notice('ok', t`verified: ${passed.join(', ')}`, cells - 2, 3),
      failed > 0 && notice('bad', t`${formatCount(failed, 'check')} failed`, cells - 2, 3),
      unchecked > 0 && notice('warn', t`${formatCount(unchecked, 'connection')} not checked`, cells - 2, 3),
    ]
  );
}

export function renderRunStatus({ progress, isStopping, isErrorShown, cells, elapsedMs }: RunView): Rows {
  const { outcome } = progress;
  if (outcome === 'failed' && isErrorShown) return BLANK;
  if (outcome !== undefined) {
    const done = ok(t`✓ done in ${formatClock(elapsedMs)}`);
    const texts: Record<typeof outcome, Span> = {
      healthy: done,
      saved: done,
      removed: done,
      'nothing-to-do': done,
      declined: dim(t`nothing was changed`),
      waiting: warn(t`· waiting for signed certificates from the external CA`),
      failed: bad(t`✗ run failed`),
      interrupted: warn(t`▲ stopped; progress is kept, and the next run resumes from here`),
    };
    const { text, role } = texts[outcome];
    return [BLANK, paragraph(text, cells - 2, { indent: 1, role })];
  }
  const stopping = t`Stopping: letting current steps finish safely. Press ^C again to quit now.`;
  return isStopping && [BLANK, paragraph(stopping, cells - 2, { role: 'warn', indent: 1 })];
}

/** Commands, their output, and the result of each step. */
export function renderLog(log: readonly LogEntry[], cells: number): Line[] {
  const nameCells = Math.min(20, Math.max(0, ...log.map((entry) => width(formatPlace(entry.host))))) + 1;
  const room = Math.max(20, cells - nameCells - 4);
  return log.flatMap((entry) => {
    const text = toShownText(entry.line);
    const [mark, style] = LOG_STYLES[entry.stream];
    // No character is wider than two cells, so short lines need no measuring.
    const fits = text.length <= room / 2 || width(text) <= room;
    // Wrapping would drop the indent, which matters in YAML.
    const parts = fits ? [text] : wrap(text, room);
    return parts.map((part, row) =>
      line(
        ' ',
        fitWidth(dim(row === 0 ? formatPlace(entry.host) : ''), nameCells - 1),
        ' ',
        row === 0 ? mark : '  ',
        style(part),
      ),
    );
  });
}

const LOG_STYLES: Record<LogEntry['stream'], [mark: Span | string, style: (text: string) => Span]> = {
  command: [accent('$ '), bold],
  stdout: ['  ', span],
  stderr: ['  ', warn],
  end: [dim('= '), dim],
};
