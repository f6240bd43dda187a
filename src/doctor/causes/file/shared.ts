import { t } from '../../../base/language.ts';
import { citeLine } from '../../checks/helpers.ts';
import { detectMessageFault } from '../../checks/known-faults.ts';
import type { LogLine } from '../../evidence.ts';
import type { PrintedFile } from '../../printed/types.ts';
import type { Check, Pattern } from '../types.ts';

export const FILE_PATH = String.raw`(?<file>(?:[A-Za-z]:)?[/\\]?[^\s:"']{0,299}[^\s:"',])`;
/** A file of etcd's data is no certificate: the family "data" covers it. */
const OF_DATA = /\.(?:wal|snap|tmp|touch|db)$|\/(?:member|wal|snap|data)(?:\/|$)|lost\+found|\.etcd(?:\/|$)/;
/** TLS files, in any folder. */
const OF_TLS = /\.(?:pem|crt|cer|cert|key|der|crl)$/i;
export const isNotDataFile: Pattern['when'] = ({ raw }, { groups }) =>
  OF_TLS.test(groups?.file ?? '') || (!OF_DATA.test(groups?.file ?? '') && !/data.?dir|data directory/i.test(raw));

/** Ports are no files. */
const OF_NETWORK = /\b(?:listen|dial|accept4?|read|write) (?:tcp|udp)|\bbind:|\bsocket\b/;
/** Only words of a program about a file; a folder that etcd has just made is on a file system that does not fit. */
const OF_FILE = /[\\/]\S|\b(?:wal|snap|database|backend|db|file)\b/i;
const RENAMES_NEW_FOLDER = /\.tmp \S+wal: /;

const isAboutFile = ({ raw }: LogLine): boolean =>
  OF_FILE.test(raw) && !OF_NETWORK.test(raw) && !RENAMES_NEW_FOLDER.test(raw);

/**
 * The reason that the operating system gives when etcd cannot write its files: it decides, and excludes the other causes of a
 * failed write. Those that all systems have are line rules of their causes; here are the words of Windows, and reasons beside a
 * failed write. Finds the lines with a reason, which then need no other cause.
 */
export const detectSystemError =
  (reason: RegExp): Check =>
  (evidence) => {
    const byRelease = detectMessageFault(evidence).flatMap(({ lines = [] }) => lines);
    return evidence.lines
      .filter((line) => reason.test(line.raw) && isAboutFile(line) && !byRelease.includes(line))
      .map((line) => ({ ...citeLine(line), certainty: line.isOwn ? 'proved' : 'likely' }));
  };

/** For users that neither own the file nor are in its group. */
const OTHERS_RUN = 0o001;
export const isClosed = ({ exists, mode }: PrintedFile): boolean =>
  exists && mode !== undefined && (mode & OTHERS_RUN) === 0;

export const describeMode = ({ path, mode = 0, owner = '' }: PrintedFile): string =>
  t`${path} has mode ${(mode & 0o777).toString(8).padStart(4, '0')} and belongs to ${owner}.`;
