/** All that a failing client needs, in the form in which the repair's planner gets it. */
import type { Edit, FixTrial } from '../types.ts';
import type { ClientTest, Probe } from './evidence.ts';
import type { ClientChange } from './types.ts';

/** The edits of one file. */
export interface FileEdits {
  /** '' for pasted settings. */
  path: string;
  /** Those of one line from right to left, so that each can be made by itself. */
  edits: Edit[];
  lineCount: number;
  isCrlf: boolean;
}

export interface ClientFix {
  /** Of the finding that it corrects. */
  id: string;
  title: string;
  /** With the earlier fixes applied. */
  test: ClientTest;
  /** Absent for settings that name no endpoint. */
  probe: Probe | undefined;
  words: string;
  change: ClientChange;
  files: FileEdits[];
  /** Why the edits in `files` are left to the user. */
  warnings?: string[];
  /** For the client's host. They create the files in `change`, or give access to `opened`. */
  commands: string[];
  opened: string[];
  /** The files in `change` that the planner has to provide. */
  needs: { ca: boolean; certificate: boolean; isAnonymous: boolean };
  /** It names the files that a saved cluster has just installed for this client. */
  isInstalled?: boolean;
}

export interface ClientFixes {
  /** The first connection that fails. */
  test: ClientTest;
  /** In order: each one uncovers the next. */
  fixes: ClientFix[];
  /** What only a member can correct. */
  memberFaults: { id: string; probe: Probe }[];
  /** False for pasted settings and source code. */
  isEditable: boolean;
  /** With all fixes applied. Absent if the list has stopped early. */
  trial?: FixTrial;
  /** For a pasted command: all of it with the fixes applied, if that is safe to print. */
  command?: string | undefined;
  /** Its files work, but it has yet to load them. */
  isStale?: true;
}

/** It writes a file other than the settings, or gives access to one. */
export const changesFiles = ({ needs, commands }: ClientFix): boolean =>
  needs.ca || needs.certificate || commands.length > 0;
