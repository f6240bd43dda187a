/** The health pane in a large window: the members, and panels for everything else that keeps a cluster safe. */
import { formatDaysLeft, formatInDays, formatRelativeTime } from '../../src/base/format.ts';
import { t } from '../../src/base/language.ts';
import { flatten } from '../../src/base/nested.ts';
import { nameProgram } from '../../src/base/program-name.ts';
import type { ClusterHealth, HealthSource, MemberHealth, Unmet } from '../../src/health/types.ts';
import { countDaysLeft, isExpiryNear, isShortLived } from '../../src/pki/expiry.ts';
import { CLIENT_TITLES, listConnected } from '../../src/profile/consumers.ts';
import { findService } from '../../src/profile/notify-services.ts';
import type { Profile } from '../../src/profile/schema.ts';
import { formatMillis } from '../../src/terminal/units.ts';
import type { ClusterAction } from '../actions.ts';
import {
  accent,
  bad,
  dim,
  fitWidth,
  justify,
  type Line,
  line,
  MARKS,
  type Part,
  paragraph,
  type Rows,
  span,
  warn,
  width,
} from '../lines.ts';
import { renderGraph, SCALE, summarizeValues } from '../widgets/meters.ts';
import { BORDER_ROWS, getInnerCells, joinColumns, type Panel, renderPanel, stackPanels } from '../widgets/panels.ts';
import type { HealthEvent } from './health-history.ts';
import { type HealthView, renderHealthBody, renderMembers } from './health-lines.ts';

export const fitsDashboard = (columns: number, rows: number): boolean => columns >= 100 && rows >= 30;

export interface DashboardView extends HealthView {
  source: Pick<HealthSource, 'profile'>;
  /** The actions whose keys work here; none outside the app. */
  actions: readonly ClusterAction[];
  /** Epoch milliseconds. */
  now: number;
}
type View = DashboardView & { health: ClusterHealth };

/** Rows below the members that the graph and a few events need. */
const MIN_PANEL_ROWS = 10;
const MAX_GRAPH_ROWS = 8;

/** Fills the rows. Falls back to the compact form if the members and their warnings leave no room for panels. */
export function renderDashboard(dashboard: DashboardView, rows: number): Rows {
  const { health, cells, source } = dashboard;
  if (health === undefined) return undefined;
  const view = { ...dashboard, health };
  const members = renderPanel(
    {
      title: t`Members`,
      note: renderKey(view, 'members', t`manage`),
      body: renderMembers({ ...view, cells: getInnerCells(cells) }),
    },
    cells,
  );
  const height = rows - members.length;
  if (height < MIN_PANEL_ROWS) return renderHealthBody(view);
  const rightCells = Math.min(60, Math.floor(cells * 0.45));
  const leftCells = cells - rightCells;
  const latency = renderPanel(buildLatency(view, getInnerCells(leftCells), height), leftCells);
  const rightInnerCells = getInnerCells(rightCells);
  const { profile } = source;
  const sidePanels = flatten([
    buildCertificates(view, rightInnerCells),
    profile && [buildBackups(view, profile, rightInnerCells), buildAlerts(view, profile, rightInnerCells)],
  ]);
  return [
    members,
    joinColumns(
      [...latency, ...renderPanel(buildEvents(view, getInnerCells(leftCells)), leftCells, height - latency.length)],
      stackPanels(sidePanels, rightCells, height),
    ),
  ];
}

const findKey = ({ actions }: View, action: string): string | undefined => actions.find(({ id }) => id === action)?.key;

/** The key of a menu entry with its hint, for a panel's border. */
function renderKey(view: View, action: string, hint: string): Line | undefined {
  const key = findKey(view, action);
  return key === undefined ? undefined : line(accent(key), ' ', dim(hint));
}

/** Labels and their values, in two columns. */
function renderFacts(facts: readonly ([label: string, value: Part] | false | undefined)[]): Line[] {
  const shown = facts.filter((fact) => fact !== false && fact !== undefined);
  const cells = Math.max(0, ...shown.map(([label]) => width(label))) + 2;
  return shown.map(([label, value]) => line(fitWidth(dim(label), cells), value));
}

/** @param height rows for this panel and the events below it */
function buildLatency({ health, chosen, history, now }: View, cells: number, height: number): Panel {
  const name = health.members[chosen]?.name ?? '';
  // The latest values that fit beside the graph's scale, which is `SCALE` cells wide.
  const trend = (history.trends.get(name) ?? []).slice(SCALE - cells);
  const values = trend.map(({ latency }) => latency);
  const summary = summarizeValues(values);
  const rows = Math.min(MAX_GRAPH_ROWS, Math.floor(height / 2) - BORDER_ROWS - 1);
  const start = trend[0]?.at ?? now;
  const startLabel = line(now - start >= 60_000 && dim(formatRelativeTime(start, now)));
  const axis = justify(
    startLabel,
    line(dim(t`latest`)),
    Math.max(values.length, width(startLabel) + width(t`latest`) + 2),
  );
  return {
    title: t`Latency of ${name}`,
    note: summary && line(dim(t`peak ${formatMillis(summary.max)}`)),
    body: [renderGraph(values, { cells, rows }), fitWidth(axis, cells, 'start')],
  };
}

/** The tasks whose last success is listed as an event. */
const RECORDED_EVENTS: Readonly<Record<string, string>> = {
  snapshot: t`Snapshot taken`,
  drill: t`Drill passed`,
};

function buildEvents({ health, history, now }: View, cells: number): Panel {
  const recorded = Object.entries(health.lastWorked ?? {}).flatMap(([field, at]): HealthEvent[] => {
    const text = RECORDED_EVENTS[field];
    return text === undefined ? [] : [{ at, severity: 'ok', text }];
  });
  const events = [...history.events, ...recorded].sort((one, other) => other.at - one.at);
  const empty = t`Nothing has happened yet. Failures, leader changes and new warnings are listed here while you watch.`;
  return {
    title: t`Recent events`,
    body:
      events.length === 0
        ? paragraph(empty, cells, { role: 'dim' })
        : renderFacts(
            events.map(({ at, severity, text }) => [
              formatRelativeTime(at, now),
              line(span(`${MARKS[severity]} `, severity === 'note' ? 'dim' : severity), text),
            ]),
          ),
  };
}

function buildCertificates(view: View, cells: number): Panel {
  const { health, source, now } = view;
  // The certificate of an unverified server may belong to anything.
  const verified = health.members.filter(({ sample }) => sample.tls === 'verified');
  const [nextToExpire] = [...health.members, ...(health.clientExpiry ? [health.clientExpiry] : [])]
    .filter(({ daysLeft }) => daysLeft !== undefined)
    .toSorted((one, other) => (one.daysLeft ?? 0) - (other.daysLeft ?? 0));
  const [ca] = verified
    .flatMap(({ sample }) => sample.chain.filter(({ isCa }) => isCa))
    .sort((one, other) => one.notAfter - other.notAfter);
  const renewalFailure = renderFailure(health, 'renewalFailure');
  const renewal = source.profile?.ca.vault?.renewOnHosts
    ? (renewalFailure ?? t`on, by the hosts`)
    : renderTimer(view, nextToExpire?.daysLeft);
  const clients = source.profile ? listConnected(source.profile).map(({ kind }) => CLIENT_TITLES[kind]) : [];
  const facts = renderFacts([
    nextToExpire && [
      t`next expiry`,
      line(renderExpiry(nextToExpire.daysLeft ?? 0, nextToExpire.isShortLived), dim(` (${nextToExpire.name})`)),
    ],
    ca && [t`CA expiry`, renderExpiry(countDaysLeft(ca.notAfter, now), isShortLived(ca, now))],
    renewal !== undefined && [t`auto-renewal`, renewal],
    clients.length > 0 && [t`clients`, clients.join(', ')],
  ]);
  return {
    title: t`Certificates`,
    note: renderKey(view, 'certificates', t`manage`),
    body: facts.length > 0 ? facts : paragraph(t`No member has presented a certificate.`, cells, { role: 'dim' }),
  };
}

/** Certificates that last this long need no reminder to renew them automatically. */
const DISTANT_DAYS = 5 * 365;

/** The state of the renewal timer on this computer. The warnings above the panels give the reason for a failure. */
function renderTimer(view: View, daysLeft = 0): Part {
  const { state, workedAt } = view.health.renewal ?? {};
  if (state === 'on') return t`on, ran ${formatRelativeTime(workedAt ?? view.now, view.now)}`;
  if (state === 'pending') return t`waiting for its first run`;
  if (state === 'failing') return warn(t`▲ failing`);
  if (state === 'dead') return warn(t`▲ not running`);
  if (state === undefined || daysLeft >= DISTANT_DAYS) return undefined;
  const key = findKey(view, 'certificates');
  return key === undefined ? t`not set up` : t`off; press ${key} to set it up`;
}

function renderExpiry(days: number, isShort: boolean | undefined): Part {
  if (days < 0) return bad(`✗ ${formatDaysLeft(days)}`);
  const text = days === 0 ? t`today` : formatInDays(days);
  return isExpiryNear(days, isShort) ? warn(`▲ ${text}`) : text;
}

/** Names the members on which a job fails. Their warnings give the reason. */
function renderFailure(
  { members, unmet }: ClusterHealth,
  field: keyof MemberHealth & `${string}Failure`,
  job?: keyof Unmet,
): Part {
  const failing = members.filter((member) => member[field] !== undefined);
  if (failing.length === 0) return undefined;
  const names = failing.map(({ name }) => name).join(', ');
  const isMissing = job !== undefined && unmet?.[job] === 'missing';
  return warn(isMissing ? t`▲ not set up on ${names}` : t`▲ failing on ${names}`);
}

/** How long ago a task, such as "snapshot", last succeeded. */
function renderLastWorked({ health, now }: View, field: string, otherwise: string): Part {
  const at = health.lastWorked?.[field];
  return at === undefined ? dim(otherwise) : formatRelativeTime(at, now);
}

/**
 * Shows the offer and the command below it. A wrapped command cannot be pasted from between a panel's borders, so a
 * long one gives way to the fallback text; the copy key still copies the command.
 */
function renderOffer(fallbackText: string, offer: string, command: string, cells: number): Line[] {
  const rows = paragraph(command, cells, { indent: 2 });
  return rows.length === 1 ? [line(offer), ...rows] : [{ ...line(fallbackText), command: nameProgram(command) }];
}

function buildBackups(view: View, { name, snapshots }: Profile, cells: number): Panel {
  const key = findKey(view, 'backups');
  const panel = { title: t`Backups`, note: renderKey(view, 'backups', t`manage`) };
  if (!snapshots)
    return {
      ...panel,
      body:
        key === undefined
          ? renderOffer(
              t`No scheduled backups.`,
              t`No scheduled backups. To set them up:`,
              `etcd-wizard snapshot schedule ${name}`,
              cells,
            )
          : [line(t`No scheduled backups.`), paragraph(t`Press ${key} to schedule daily backups.`, cells)],
    };
  const { every, keep, copies } = snapshots;
  const schedule = every === '1d' ? t`daily, keeps ${keep}` : t`every ${every}, keeps ${keep}`;
  const noCopies = key === undefined ? t`not set up` : t`off; press ${key} to set it up`;
  return {
    ...panel,
    body: renderFacts([
      [t`schedule`, renderFailure(view.health, 'snapshotFailure', 'backups') ?? schedule],
      [t`last backup`, renderLastWorked(view, 'snapshot', t`none reported yet`)],
      [t`off-site copy`, copies === undefined ? noCopies : renderLastWorked(view, 'copy', t`none reported yet`)],
    ]),
  };
}

function buildAlerts(view: View, { name, notify }: Profile, cells: number): Panel {
  const key = findKey(view, 'notify');
  const panel = { title: t`Alerts`, note: renderKey(view, 'notify', t`manage`) };
  if (notify === undefined)
    return {
      ...panel,
      body:
        key === undefined
          ? renderOffer(
              t`Alerts are off.`,
              t`Alerts are off. To set them up:`,
              `etcd-wizard notify ${name} --help`,
              cells,
            )
          : [line(t`Alerts are off.`), paragraph(t`Press ${key} to get notified of problems.`, cells)],
    };
  return {
    ...panel,
    body: renderFacts([
      // Names only the service, because anyone who sees the name of an ntfy topic can read its alerts.
      [t`sent via`, renderFailure(view.health, 'notifyFailure', 'alerts') ?? findService(notify.to)?.service],
      [t`last check`, renderLastWorked(view, 'notify', t`none reported yet`)],
    ]),
  };
}
