/** Who may write into a client's existing files. An account that can change a folder can put a link there, which root would follow. */

import { t } from '../../../base/language.ts';
import { unique } from '../../../base/unique.ts';
import type { Transport } from '../../../hosts/transport.ts';
import type { ClientFixes } from '../../client/fixes.ts';
import WRITERS from './writers.sh';

/** The account that writes, by path. A file that no account can safely write is left out. */
export type Writers = ReadonlyMap<string, string>;

interface Entry {
  uid: string;
  gid: string;
  /** As `ls` shows it: "drwxr-xr-x". */
  mode: string;
  owner: string;
}

/** Asks about every existing file that the fixes may change. @throws WizardError if the host fails */
export async function findWriters(transport: Transport, { fixes }: ClientFixes, signal: AbortSignal): Promise<Writers> {
  const all = fixes.flatMap(({ test, files, opened }) => [
    ...[...Object.values(test.files), ...files].map(({ path }) => path),
    ...opened,
  ]);
  const paths = unique(all).filter((path) => path.startsWith('/'));
  if (paths.length === 0) return new Map();
  const privileged = transport.privilege !== 'none';
  const { stdout } = await transport.exec(WRITERS, { args: paths, privileged, signal, label: t`test the client` });
  const reports = stdout.toString().split(/(?<=^(?:end|broken)\n)/m);
  const writers = new Map<string, string>();
  for (const [index, path] of paths.entries()) {
    const report = reports[index] ?? '';
    const writer = report.endsWith('end\n') ? chooseWriter(parseEntries(report)) : undefined;
    if (writer !== undefined) writers.set(path, writer);
  }
  return writers;
}

const parseEntries = (report: string): Entry[] =>
  [...report.matchAll(/^entry (\d+) (\d+) (\S+) (.+)$/gm)].map(([, uid = '', gid = '', mode = '', owner = '']) => ({
    uid,
    gid,
    mode,
    owner,
  }));

const isOpenFolder = ({ gid, mode }: Entry): boolean =>
  mode.startsWith('d') && ((mode[5] === 'w' && gid !== '0') || mode[8] === 'w');

/** In a folder such as /tmp, only the owner of an entry can replace it. */
const isSticky = ({ mode }: Entry): boolean => /[tT]/.test(mode[9] ?? '');

function chooseWriter(entries: readonly Entry[]): string | undefined {
  const file = entries.at(-1);
  if (file === undefined) return undefined;
  const way = entries.slice(0, -1);
  const others = way.filter(({ uid }) => uid !== '0');
  const open = way.filter(isOpenFolder);
  const isReplaceable = open.some((each) => !isSticky(each) || file.uid !== '0');
  if (others.length === 0 && !isReplaceable) return 'root';
  // As the file's owner, a write reaches nothing that the owner of the folder could not change anyway.
  const isOwnWay = file.uid !== '0' && others.every(({ uid }) => uid === file.uid);
  return isOwnWay && file.mode[2] === 'w' && file.owner !== 'UNKNOWN' ? file.owner : undefined;
}
