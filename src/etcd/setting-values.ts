/** The values that etcd accepts for its common settings. */

import { t } from '../base/language.ts';

/** Each row: the flags, their valid values, and a description of those for the user. */
const FORMS: readonly [flag: RegExp, value: RegExp, text: string][] = [
  [/^initial-cluster-state$/, /^(?:new|existing)$/, t`new or existing`],
  [
    /(?:^|-)(?:client-cert-auth|auto-tls)$|^force-new-cluster$|^strict-reconfig-check$/,
    /^(?:1|t|T|true|TRUE|True|0|f|F|false|FALSE|False)$/,
    t`true or false`,
  ],
  [
    /^(?:heartbeat-interval|election-timeout|snapshot-count|max-snapshots|max-wals)$/,
    /^\d{1,18}$/,
    t`a whole number (milliseconds without a unit)`,
  ],
  [/^quota-backend-bytes$/, /^-?\d{1,18}$/, t`a number of bytes without a unit`],
  // etcd 3.5 and later accept only zap, and report that themselves.
  [/^logger$/, /^(?:zap|capnslog)$/, 'zap'],
  [/^auto-compaction-mode$/, /^(?:periodic|revision)$/, t`periodic or revision`],
  [
    /^auto-compaction-retention$/,
    // A whole number, or a duration as Go's time.ParseDuration reads it.
    /^\+?(?:\d+|(?:(?:\d+(?:\.\d*)?|\.\d+)(?:ns|[uµμ]s|ms|s|m|h))+)$/,
    t`a whole number, or a duration such as 30m or 24h (no days)`,
  ],
  [/^discovery-fallback$/, /^(?:exit|proxy)$/, t`exit or proxy`],
  [/^proxy$/, /^(?:off|readonly|on)$/, t`off, readonly or on`],
  [/^log-level$/, /^(?:debug|info|warn|error|panic|fatal)$/i, t`debug, info, warn, error, panic or fatal`],
];

/** The form that a value must have; undefined for settings that are not in the table. */
export const describeForm = (flag: string): string | undefined => FORMS.find(([flags]) => flags.test(flag))?.[2];

/** @returns undefined if the value fits, or the setting is not in the table */
export const findExpectedForm = (flag: string, value: string): string | undefined =>
  FORMS.find(([flags, values]) => flags.test(flag) && value !== '' && !values.test(value))?.[2];

const MAX_ELECTION_MS = 50_000;

export const isValidTiming = (heartbeatMs: number, electionMs: number): boolean =>
  5 * heartbeatMs <= electionMs && electionMs <= MAX_ELECTION_MS;
