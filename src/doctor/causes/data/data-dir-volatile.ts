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
    title: t`The data is still there: etcd has another name now, and so uses another folder`,
    text: t`There is a folder ${former}.etcd, and etcd was started with the name ${name}, which makes it use ${name}.etcd.`,
    instructions: [
      t`Without --data-dir etcd keeps its data in a folder NAME.etcd, where it is started. Stop it, and copy ${former}.etcd to be safe.`,
      t`Then start it with --name ${former} as before, or with --data-dir and the whole path of ${former}.etcd. What was written since is in the new folder.`,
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
      ? t`etcd’s data is in a folder that the system empties when it starts`
      : t`etcd’s data folder depends on where etcd is started, and it was started elsewhere`,
    text: [quoteLine(shown), quoteLine(complaint)],
    instructions: [
      t`Look for a folder "member" of the former data, and copy it before you start anything there. What was in /tmp or /run is gone after a reboot: then only a snapshot or another member has the data.`,
      t`Set --data-dir to a whole path that stays, such as /var/lib/etcd.`,
    ],
    commands: ['sudo find / -xdev -type d -path "*/member/snap" 2>/dev/null', ({ settings }) => settings],
  };
});

export const dataDirVolatile: Cause = {
  id: 'data-dir-volatile',
  family: 'data',
  title: t`etcd’s data is in a folder that does not stay`,
  explanation: t`Without --data-dir, or with a path that does not begin with "/", etcd makes its folder where it is started: started elsewhere, it begins with an empty one. /tmp and /run are emptied at each boot.`,
  checks: [detectRenamedFolder, detectVolatileData],
  instructions: t`Set --data-dir to a whole path that stays, such as /var/lib/etcd.`,
  approach: t`Rescue the former data first, then give etcd persistent storage.`,
};
