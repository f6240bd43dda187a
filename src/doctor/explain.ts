/** Explains from the last log lines why a member does not start. */

import { t } from '../base/language.ts';
import { CATALOGUE } from './catalogue.ts';
import type { CauseId } from './causes/ids.ts';
import { IMAGE_PULL } from './causes/start/setup-stopped/kubeadm.ts';
import { diagnose } from './diagnose.ts';
import { quoteLine } from './engine/patterns.ts';
import { fixWithProfile } from './fix/select.ts';
import { parseLine } from './log/read.ts';

export interface Explanation {
  id: string;
  sentence: string;
  /** Steps and commands. */
  next: string[];
}

/** A start fails for one reason; more explanations would hide it. */
const MAX_EXPLANATIONS = 4;

/** A log names the file that was denied, but not the folder above it that may be at fault. The doctor tests that. */
const ACCESS_CAUSES: ReadonlySet<string> = new Set<CauseId>(['file-unreadable', 'data-dir-not-writable']);

/**
 * @param profile replaces PROFILE in commands
 * @returns root causes, most certain first; [] if the log is inconclusive, as with "remote error" alone
 */
export function explainLogs(
  logs: readonly { host: string; lines: readonly string[] }[],
  profile = 'PROFILE',
): Explanation[] {
  const lines = logs.flatMap(({ host, lines }) =>
    lines.flatMap((line) => parseLine(line, { host, program: 'etcd' }) ?? []),
  );
  const quotes = new Set(lines.map(quoteLine));
  return diagnose({ source: 'lines', at: 0, members: [], dials: [], lookups: [], lines, gaps: [] }, CATALOGUE)
    .findings.filter(({ certainty, under }) => certainty !== 'possible' && under === undefined)
    .slice(0, MAX_EXPLANATIONS)
    .map((finding) => fixWithProfile(finding, profile))
    .map(({ id, title, evidence: [firstEvidence = ''], fix }) => ({
      id,
      // A rule's summary says more than the title; a quoted line needs the title before it.
      sentence: quotes.has(firstEvidence) ? `${title} ("${firstEvidence}").` : firstEvidence,
      next: adviseWithProfile(id, firstEvidence, profile) ?? [...fix.words, ...fix.commands],
    }));
}

/** Replaces the catalog's advice, which is for clusters that other tools have set up. */
function adviseWithProfile(id: string, evidence: string, profile: string): string[] | undefined {
  if (ACCESS_CAUSES.has(id)) return [t`To find and correct the owner or mode:`, `etcd-wizard doctor ${profile} --fix`];
  if (!IMAGE_PULL.test(evidence)) return undefined;
  return [
    t`Set etcd.image in the profile to an etcd image that the hosts can pull:`,
    `etcd-wizard profile edit ${profile}`,
  ];
}
