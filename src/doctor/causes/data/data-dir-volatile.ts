import { t } from '../../../base/language.ts';
import { unique } from '../../../base/unique.ts';
import { inPastedText } from '../../checks/helpers.ts';
import { quoteLine } from '../../engine/patterns.ts';
import type { LogLine } from '../../evidence.ts';
import type { Cause, Check } from '../types.ts';
import { DATA_GONE, findContainerRows } from './shared.ts';

const isOfContainer = (lines: readonly LogLine[]): boolean => findContainerRows(lines).length > 0;

const ANY_DATA_DIR = /(?:--data-dir|ETCD_DATA_DIR|^data-dir)["']?[=: ]+["']?(?<path>[^\s"']+)/;
const EMPTIED = /^\/(?:tmp|run|var\/run|dev\/shm)(?:\/|$)/;

/** "etcd --name new" as a typed command or in a process list. */
const STARTED = /(?:^|[\s/])etcd2?(?:\.exe)? .*?--?name[= ]["']?(?<name>[\w.-]+)/;
const FOLDER = /(?<![\w./-])(?<name>[\w-][\w.-]*)\.etcd\b/g;

/** Without --data-dir, the directory is named after the member, so a renamed member starts empty. */
const detectRenamedFolder: Check = inPastedText(({ lines }) => {
  const complaint = lines.find(({ isProse, raw }) => isProse === true && DATA_GONE.test(raw));
  const started = lines.find(({ raw }) => STARTED.test(raw));
  const name = STARTED.exec(started?.raw ?? '')?.groups?.name;
  const folders = unique(
    lines.flatMap(({ raw }) => [...raw.matchAll(FOLDER)].flatMap(({ groups }) => groups?.name ?? [])),
  );
  const former = folders.find((each) => each !== name);
  if (complaint === undefined || name === undefined || former === undefined) return [];
  if (lines.some(({ raw }) => ANY_DATA_DIR.test(raw))) return [];
  return {
    title: t`The data still exists: etcd was renamed and now uses a different directory`,
    text: t`The directory ${former}.etcd exists, but etcd was started with the name ${name}, so it uses ${name}.etcd.`,
    instructions: [
      t`Without --data-dir, etcd keeps its data in NAME.etcd in the working directory. Stop etcd and copy ${former}.etcd to be safe.`,
      t`Then start it with --name ${former} as before, or with --data-dir set to the full path of ${former}.etcd. Anything written since then is in the new directory.`,
    ],
    commands: [`ls -la ${former}.etcd/member`],
  };
});

/** Data in a folder that is emptied at boot, or that depends on where etcd was started. */
const detectVolatileData: Check = inPastedText(({ lines }) => {
  const complaint = lines.find(({ isProse, raw }) => isProse === true && DATA_GONE.test(raw));
  if (complaint === undefined || isOfContainer(lines)) return [];
  const shown = lines.find(({ raw, isProse }) => isProse !== true && ANY_DATA_DIR.test(raw));
  const path = ANY_DATA_DIR.exec(shown?.raw ?? '')?.groups?.path;
  const folder = lines.flatMap(({ raw }) => /^WorkingDirectory=-?(\S+)$/.exec(raw)?.[1] ?? [])[0];
  const isRelative = path !== undefined && !/^(?:\/|[A-Z]:|\$\{?\w+\}?$)/i.test(path);
  const isEmptied = EMPTIED.test(path ?? '') || (isRelative && EMPTIED.test(folder ?? ''));
  if (shown === undefined || path === undefined || (!isRelative && !isEmptied)) return [];
  return {
    title: isEmptied
      ? t`etcd’s data is in a directory that is emptied at boot`
      : t`etcd’s data path depends on the working directory, which has changed`,
    text: [quoteLine(shown), quoteLine(complaint)],
    instructions: [
      t`Find the old data’s "member" directory and copy it before starting anything there. Data in /tmp or /run is gone after a reboot; only a snapshot or another member still has it.`,
      t`Set --data-dir to a persistent absolute path, such as /var/lib/etcd.`,
    ],
    commands: ['sudo find / -xdev -type d -path "*/member/snap" 2>/dev/null', ({ settings }) => settings],
  };
});

export const dataDirVolatile: Cause = {
  id: 'data-dir-volatile',
  family: 'data',
  title: t`etcd’s data directory is not persistent`,
  explanation: t`Without --data-dir, or with a path that does not start with "/", etcd creates its data directory in the working directory, so starting it elsewhere gives it an empty one. /tmp and /run are emptied at every boot.`,
  checks: [detectRenamedFolder, detectVolatileData],
  instructions: t`Set --data-dir to a persistent absolute path, such as /var/lib/etcd.`,
  approach: t`Recover the old data first, then give etcd persistent storage.`,
};
