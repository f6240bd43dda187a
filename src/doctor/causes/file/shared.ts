/** Helpers for causes about files: telling TLS files from data files, and reading file errors and modes. */

import { t } from '../../../base/language.ts';
import { citeLine } from '../../checks/helpers.ts';
import { detectMessageFault } from '../../checks/known-faults.ts';
import type { LogLine } from '../../evidence.ts';
import type { PrintedFile } from '../../printed/types.ts';
import type { Check, Pattern } from '../types.ts';

export const FILE_PATH = String.raw`(?<file>(?:[A-Za-z]:)?[/\\]?[^\s:"']{0,299}[^\s:"',])`;
/** Files in the data directory belong to the causes of the "data" family. */
const DATA_FILE = /\.(?:wal|snap|tmp|touch|db)$|\/(?:member|wal|snap|data)(?:\/|$)|lost\+found|\.etcd(?:\/|$)/;
/** TLS files, in any folder. */
const TLS_FILE = /\.(?:pem|crt|cer|cert|key|der|crl)$/i;
export const isNotDataFile: Pattern['when'] = ({ raw }, { groups }) =>
  TLS_FILE.test(groups?.file ?? '') || (!DATA_FILE.test(groups?.file ?? '') && !/data.?dir|data directory/i.test(raw));

/** Socket errors use the same wording. */
const SOCKET_ERROR = /\b(?:listen|dial|accept4?|read|write) (?:tcp|udp)|\bbind:|\bsocket\b/;
/** The message contains a path, or a word for one of etcd's files. */
const NAMES_FILE = /[\\/]\S|\b(?:wal|snap|database|backend|db|file)\b/i;
/** A failed rename of a new WAL directory, which has its own cause: an unsuitable file system. */
const RENAMES_NEW_FOLDER = /\.tmp \S+wal: /;

const isAboutFile = ({ raw }: LogLine): boolean =>
  NAMES_FILE.test(raw) && !SOCKET_ERROR.test(raw) && !RENAMES_NEW_FOLDER.test(raw);

/**
 * Builds a check for file errors with the given reason from the operating system, mostly in the wording of Windows. The
 * lines that it matches are no longer available to the other causes of a failed write.
 */
export const detectSystemError =
  (reason: RegExp): Check =>
  (evidence) => {
    const linesOfKnownBugs = detectMessageFault(evidence).flatMap(({ lines = [] }) => lines);
    return evidence.lines
      .filter((line) => reason.test(line.raw) && isAboutFile(line) && !linesOfKnownBugs.includes(line))
      .map((line) => ({ ...citeLine(line), certainty: line.isLoggedByEtcd ? 'proved' : 'likely' }));
  };

/** The execute bit for users that neither own the file nor are in its group. */
const OTHERS_EXECUTE = 0o001;
/** Whether other users can neither enter this folder nor run this file. */
export const isClosed = ({ exists, mode }: PrintedFile): boolean =>
  exists && mode !== undefined && (mode & OTHERS_EXECUTE) === 0;

export const describeMode = ({ path, mode = 0, owner = '' }: PrintedFile): string =>
  t`${path} has mode ${(mode & 0o777).toString(8).padStart(4, '0')} and is owned by ${owner}.`;

/** The shell cannot read the start check. BusyBox puts the path in quotes. */
export const START_CHECK_DENIED = /\/etc\/etcd-wizard\/start-check\.sh'?: Permission denied/;
