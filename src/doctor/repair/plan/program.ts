/** Plans the repair of the failing client of `doctor --client`: its files, its settings and its restart. */

import { t } from '../../../base/language.ts';
import { unique } from '../../../base/unique.ts';
import { FILE_ROLES } from '../../client/evidence.ts';
import type { ClientFix, FileEdits } from '../../client/fixes.ts';
import { formatRestart } from '../../client/restart.ts';
import type { MemberEvidence } from '../../evidence.ts';
import { createChange, type MemberChange } from './change.ts';
import type { FailingClient } from './failing.ts';
import { type NewKey, provideCa, providePair } from './program-files.ts';
import type { Context } from './requirements.ts';

export interface ProgramChange extends MemberChange {
  /** For sentences: "Patroni". */
  title: string;
  keys: NewKey[];
  /** In order. */
  edits: FileEdits[];
  /** The user has to change settings, because the doctor cannot. */
  leavesEdits: boolean;
  /** The command that makes it load the changes, if it needs one and that is known. */
  restart: string | undefined;
}

/** The steps treat the client's host like that of a member without files. */
function describeHost({ host, test }: FailingClient): MemberEvidence {
  const { account, files } = test;
  // Nothing names the account of this program, but it could read its key.
  const user = account.basis === 'guess' ? (files.key?.owner ?? account.name) : account.name;
  const facts = host.facts as MemberEvidence['facts'];
  const notRunning = { manager: '', said: '', user };
  return { ...host, facts, notRunning, settings: [], unknownSettings: [], files: {}, addresses: [] };
}

export function planProgram(context: Context): ProgramChange | undefined {
  const { failing } = context.evidence;
  if (failing === undefined) return undefined;
  const { config } = failing.test;
  const { id, name, reload } = config.program;
  const change: ProgramChange = {
    ...createChange(describeHost(failing), []),
    title: id === 'other' ? t`the client` : name,
    keys: [],
    edits: [],
    leavesEdits: false,
    restart: undefined,
  };
  for (const fix of failing.fixes) {
    const rest = planFiles(change, fix, context);
    // The later edits build on this one.
    if (rest === undefined) break;
    planSettings(change, rest, failing.isEditable);
  }
  if (change.summary.length === 0 && !failing.isStale) return change;
  if (reload === 'restart' && !change.leavesEdits)
    change.restart = formatRestart(
      failing.test,
      change.edits.map(({ path }) => path),
    );
  if (change.restart !== undefined && failing.mayRestart)
    change.losses.push({
      id: 'client-restarts',
      what: t`${name} is unavailable while it restarts.`,
      why: id === 'patroni' ? t`Its PostgreSQL restarts with it.` : '',
    });
  if (reload === 'automatic' && change.edits.length > 0)
    change.losses.push({
      id: 'client-restarts',
      what: t`The kubelet restarts ${change.title}.`,
      why: t`It does so whenever the manifest changes.`,
    });
  return change;
}

/** @returns the fix without the settings that can stay as they are; undefined if its files cannot be provided */
function planFiles(change: ProgramChange, fix: ClientFix, context: Context): ClientFix | undefined {
  const { ca, certificate } = fix.needs;
  const places = [ca && provideCa(change, fix, context), certificate && providePair(change, fix, context)];
  if (places.includes(undefined)) return undefined;
  if (fix.commands.length > 0) {
    const created = FILE_ROLES.flatMap((role) => fix.change[role] ?? []);
    change.commands.push(...fix.commands);
    change.created.push(...created);
    change.opened.push(...unique(fix.opened));
    const { name } = fix.test.account;
    const text =
      created.length > 0
        ? t`Write a converted copy to ${created.join(', ')}.`
        : t`Give the user ${name} access to ${unique(fix.opened).join(', ')}.`;
    change.summary.push({ text });
  }
  return places.includes('present') ? { ...fix, files: [], change: {} } : fix;
}

function planSettings(change: ProgramChange, fix: ClientFix, isEditable: boolean): void {
  if (fix.files.length === 0 && Object.keys(fix.change).length === 0) return;
  if (!isEditable || fix.files.length === 0) {
    change.leavesEdits = true;
    return;
  }
  change.edits.push(...fix.files);
  for (const { path, edits } of fix.files) {
    const details = edits.map(({ line, old, text }) => {
      if (old === undefined) return t`after line ${line}: ${text.trim()}`;
      return t`line ${line}: ${old.trim()} → ${text.trim() || t`(removed)`}`;
    });
    const entry = change.summary.find(({ text }) => text === t`Edit ${path}.`);
    if (entry === undefined) change.summary.push({ text: t`Edit ${path}.`, details });
    else entry.details?.push(...details);
  }
  if (fix.change.scheme === 'http')
    change.losses.push({
      id: 'client-unencrypted',
      what: t`The connection of ${change.title} will not be encrypted.`,
      why: t`This port of etcd has no TLS.`,
    });
}
