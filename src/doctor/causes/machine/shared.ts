/** Helpers and phrases for the causes of the "machine" family. */

import type { Mount } from '../../../base/facts.ts';
import { anyCaseOf } from '../../any-of.ts';
import { citeLine } from '../../checks/helpers.ts';
import { quoteLine } from '../../engine/patterns.ts';
import type { LogLine, MemberEvidence } from '../../evidence.ts';
import type { Observation } from '../types.ts';

/** Finds the mount that holds the data directory: of those that contain it, the one with the longest path. */
export function findMount({ facts, dataDir }: MemberEvidence): Mount | undefined {
  const path = dataDir?.path ?? '';
  const above = (facts?.mounts ?? []).filter(
    (mount) => path === mount.path || path.startsWith(mount.path.replace(/\/?$/, '/')),
  );
  return above.toSorted((a, b) => b.path.length - a.path.length)[0];
}

/** Builds an observation that quotes the line; none if there is no line. @param more further evidence */
export const citeEvent = (
  line: LogLine | undefined,
  observation: Omit<Observation, 'text'>,
  more: readonly string[] = [],
): Observation[] =>
  line === undefined ? [] : [{ ...citeLine(line), text: [quoteLine(line), ...more], ...observation }];

/** Log messages that show etcd stalling, for whatever reason. */
export const STALLS = anyCaseOf([
  'slow fdatasync',
  'sync duration of',
  'took too long',
  'likely from slow disk',
  'failed to send out heartbeat',
  /lost (?:the )?leader/,
  /leader (?:changed|loss)/,
  'request timed out',
  'Read timed out',
  'deadline exceeded',
  'starting a new election',
]);

/** Mentions of a virtual machine being paused or migrated. */
export const PAUSE = anyCaseOf([
  /\bstun(?:ned|s)?\b.{0,60}/,
  /\bvmotion\b/,
  /\blive[- ]?migrat\w+/,
  /\bsnapshot (?:consolidation|removal)\b/,
  /\b(?:vm|machine|guest|host) (?:was |is |gets? )?(?:paused|suspended|frozen|stunned)\b/,
]);

/** The first matching line that a program printed, as opposed to the user's own words. */
export const findLogged = (lines: readonly LogLine[], pattern: RegExp): LogLine | undefined =>
  lines.find(({ raw, isProse }) => isProse !== true && pattern.test(raw));
