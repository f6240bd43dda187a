/** Cause: the user reports lost data, and the pasted container definition has no volume for the data directory. */

import { t } from '../../../base/language.ts';
import { inPastedText } from '../../checks/helpers.ts';
import { quoteLine } from '../../engine/patterns.ts';
import type { Cause, Check } from '../types.ts';
import { DATA_GONE, findContainerRows } from './shared.ts';

/** Captures a mount's path in the container: "- ./data:/etcd-data", "-v kv:/data", "target: /data". */
const MOUNTS =
  /(?:^-\s+|\s-v[= ]?|--volume[= ])["']?[\w./~${}-]+:(?<path>\/[\w./-]+)|\b(?:target|dst|destination)[:=]\s*(?<target>\/[\w./-]+)/gm;
const DATA_DIR = /(?:--data-dir|ETCD_DATA_DIR)["']?[=: ,]+["']?(?<path>\/[\w./-]+)/;
const BITNAMI_DATA_DIR = '/bitnami/etcd';

/** Data without a volume is deleted with its container. */
const detectDataInContainer: Check = inPastedText(({ lines }) => {
  const complaint = lines.find(({ isProse, raw }) => isProse === true && DATA_GONE.test(raw));
  const rows = findContainerRows(lines);
  if (complaint === undefined || rows.length === 0) return [];
  // Drops the backslashes that continue a shell command.
  const text = rows.map(({ raw }) => raw.replace(/\\$/, '')).join('\n');
  const mountPaths = [...text.matchAll(MOUNTS)].flatMap(({ groups }) => groups?.path ?? groups?.target ?? []);
  const folder = DATA_DIR.exec(text)?.groups?.path ?? (text.includes('bitnami') ? BITNAMI_DATA_DIR : undefined);
  const isOnVolume =
    folder !== undefined && mountPaths.some((path) => `${folder}/`.startsWith(`${path.replace(/\/$/, '')}/`));
  const volume = mountPaths[0];
  if (isOnVolume) return [];
  return {
    text: [
      volume === undefined
        ? t`The etcd container has no volume.`
        : t`The container has a volume at ${volume}, but etcd’s data is at ${folder ?? t`its default path, outside the volume`}.`,
      quoteLine(complaint),
    ],
    values: { folder: volume ?? folder ?? '/etcd-data' },
  };
});

export const dataInContainer: Cause = {
  id: 'data-in-container',
  family: 'data',
  title: t`etcd’s data was stored in the container and was removed with it`,
  explanation: t`Anything a container writes outside its volumes is removed with it: by "docker rm", by "docker compose down" or when an image or setting change recreates it. A plain restart keeps the data.`,
  checks: [detectDataInContainer],
  instructions: [
    t`Look for the old container first: if it still exists, you can copy the data out.`,
    t`Mount a volume at {folder} and start etcd with --data-dir={folder}. In a compose file: volumes: ["etcd-data:{folder}"], plus etcd-data: under the top-level "volumes:".`,
  ],
  commands: ['sudo docker ps -a', 'sudo docker volume ls'],
  approach: t`Recover the old data first, then give etcd persistent storage.`,
};
