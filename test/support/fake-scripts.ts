/** What scripts do on the hosts of the fake cluster. */

import { basename, matchesGlob } from 'node:path';
import { SWITCH_SCRIPT } from '../../src/engine/apply/archive.ts';
import SEND_SCRIPT from '../../src/engine/apply/archive-send.sh';
import HURRY_STOP from '../../src/engine/apply/hurry-stop.sh';
import PULL_IMAGE from '../../src/engine/apply/pull-image.sh';
import { READ_NEWEST_SNAPSHOT } from '../../src/engine/apply/voters.ts';
import READ_FILES from '../../src/engine/verify/access/read-files.sh';
import {
  CURRENT,
  getChecksumFile,
  getLinkTarget,
  getProgramLink,
  PROGRAM_FOLDER,
  PROGRAMS,
} from '../../src/etcd/release.ts';
import { KEEP_BACKUP } from '../../src/features/snapshots/backups/keep.ts';
import { HOST_BACKUPS, MISSING } from '../../src/features/snapshots/backups/on-hosts.ts';
import DISK_SCRIPT from '../../src/hosts/scripts/disk.sh';
import READ_DATABASE from '../../src/hosts/scripts/read-database.sh';
import { GUARD_FILE } from '../../src/plan/package-guard.ts';
import { installManifest, pullImage, removeManifest, START_POD } from './fake-kubelet.ts';
import { runUserCommands } from './fake-set-users.ts';
import type { MemoryEtcd } from './memory-etcd.ts';
import type { MemoryHost } from './memory-host.ts';

export const NAMES = ['pi1', 'pi2', 'pi3', 'pi4'] as const;
export type Name = (typeof NAMES)[number];

/** Nowhere installed: a snapshot is tried out on this machine if it has the same etcd. */
export const VERSION = '3.9.1';

/** A script is recognized by a part of its text. */
export type FakeScript = readonly [part: string, run: (name: Name, args: string[], input: Buffer) => unknown];

interface Cluster {
  hosts: Record<Name, MemoryHost>;
  etcd: MemoryEtcd;
  installed: Map<Name, string>;
  candidate: string;
  data: Set<Name>;
}

interface Members {
  start(name: Name): Promise<void>;
  /** Records an event whose order among the members matters. */
  note(name: Name, text?: string): void;
}

const listBackupScripts = ({ hosts }: Cluster): FakeScript[] => [
  [
    KEEP_BACKUP,
    (name, [folder, file], bytes) => {
      hosts[name].changes.push(`keep ${file}`);
      hosts[name].files.set(`${folder}/${file}`, { text: '', bytes });
      return `${folder}/${file}\n`;
    },
  ],
  [
    HOST_BACKUPS,
    (name, [folder, , file]) => {
      const { files } = hosts[name];
      if (file)
        return { stdout: files.get(`${folder}/${file}`)?.bytes, code: files.has(`${folder}/${file}`) ? 0 : MISSING };
      const backups = [...files].filter(([path]) => path.startsWith(`${folder}/`));
      return backups.map(([path, { bytes }]) => `${bytes?.length} ./${basename(path)}\n`).join('');
    },
  ],
];

export const listScripts = (cluster: Cluster, { start, note }: Members): FakeScript[] => [
  ...listBackupScripts(cluster),
  [
    READ_FILES,
    (name, patterns) =>
      [...cluster.hosts[name].files]
        .filter(([path]) => patterns.some((each) => (each.includes('*') ? matchesGlob(path, each) : path === each)))
        .map(([path, { text }]) => `${path}\t${Buffer.from(text).toString('base64')}\n`)
        .join(''),
  ],
  // The health check of the data folders finds nothing.
  ['is_gone()', () => ''],
  [
    'exec systemctl "$1" -- "$2"',
    async (name, [verb]) => {
      // New members start together, in any order.
      if (verb === 'start') cluster.hosts[name].changes.push('start');
      else note(name, verb);
      await start(name);
    },
  ],
  [
    START_POD,
    (name) => {
      cluster.installed.set(name, installManifest(cluster.hosts[name].files));
      return start(name);
    },
  ],
  [PULL_IMAGE, (name, [image = '']) => pullImage(cluster.hosts[name].files, image)],
  [HURRY_STOP, () => undefined],
  ['exec systemctl stop', (name) => halt(cluster, name, 'stop')],
  ['systemctl --no-reload disable --now', (name) => halt(cluster, name, 'stop for good')],
  [
    ' is there already',
    (name, [from = '', to = '']) => {
      const { files, changes } = cluster.hosts[name];
      changes.push(`move ${from} to ${to}`);
      for (const path of [...files.keys()]) if (path === from || path.startsWith(`${from}/`)) files.delete(path);
      if (from.startsWith('/var/lib/etcd')) cluster.data.delete(name);
    },
  ],
  [
    'DEBIAN_FRONTEND',
    (name, packages) => {
      cluster.hosts[name].changes.push(`install ${packages.join(' ')}`);
      cluster.installed.set(name, cluster.candidate);
    },
  ],
  [
    'etcd refused a change',
    (name, [, , ...commands], input) => {
      const { users, database } = runUserCommands(commands, input);
      cluster.hosts[name].changes.push('set the snapshot’s users');
      cluster.etcd.users &&= users;
      return { stdout: database };
    },
  ],
  [
    'etcd made no data from it',
    (name, [folder = '', token = '', , , , ...flags]) => {
      cluster.hosts[name].changes.push(`restore into ${folder}: ${flags.join(' ')}`);
      cluster.hosts[name].files.set(`${folder}/ready`, { text: token });
    },
  ],
  [
    'the new data is not there',
    (name, [folder = '', dataDir = '']) => {
      cluster.hosts[name].changes.push(`put ${folder} into ${dataDir}`);
      cluster.hosts[name].files.delete(`${folder}/ready`);
      cluster.data.add(name);
      // Restored data has a cluster of its own.
      cluster.etcd.members = [];
    },
  ],
  [
    SEND_SCRIPT,
    (name, [root = '', release = '', sum = '', , , top = '']) => {
      cluster.hosts[name].changes.push(`send ${top}`);
      cluster.hosts[name].files.set(`${root}/${release}/archive.sha256`, { text: `${sum}  ${top}.tar.gz\n` });
    },
  ],
  [
    `chmod 644 ${GUARD_FILE}`,
    (name) => {
      cluster.hosts[name].changes.push('protect the package');
      cluster.hosts[name].files.set(GUARD_FILE, { text: 'protected' });
    },
  ],
  [SWITCH_SCRIPT, (name, [, release = '']) => switchRelease(cluster, name, release)],
  [
    'echo @stopped',
    async (name) => {
      note(name, 'pause');
      await cluster.etcd.halt(name);
      await start(name);
      return '@stopped\n@started\n';
    },
  ],
  [
    READ_DATABASE,
    (name, args) => (cluster.data.has(name) ? printBlocks(cluster.etcd.formatSnapshot(), args) : { code: 72 }),
  ],
  [DISK_SCRIPT, () => 'copied, 0.002 s\n'.repeat(9)],
  ['"missing $missing"', () => `version ${VERSION}\nfolder /var/tmp\n`],
  [
    'etcd could not restore it',
    (name) => {
      cluster.hosts[name].changes.push('try the snapshot out');
      return 'hash 9 [{"HashKV":{"header":{"revision":9},"hash":77}}]\n';
    },
  ],
  [
    'the kubelet stops etcd',
    (name, [, , , seconds]) => {
      // The script that only reports the pod's state has no time limit.
      if (seconds === '0') return undefined;
      removeManifest(cluster.hosts[name].files);
      return halt(cluster, name, 'stop');
    },
  ],
  ['/var/log/pods/', () => undefined],
  ['systemctl show', () => 'ActiveState=failed\nSubState=failed\nResult=exit-code\nNRestarts=5\n'],
  [
    'cat -- "$1"',
    (name, [path = '']) => {
      const file = cluster.hosts[name].files.get(path);
      return file ? { stdout: file.bytes ?? file.text } : { code: 1 };
    },
  ],
  // Each listing has a newer Raft snapshot.
  ['ls "$1"/*.snap', () => `${performance.now()}.snap\n`],
  [READ_NEWEST_SNAPSHOT, () => ({ code: 1 })],
  ['starts_at_boot', () => undefined],
  ['journalctl', () => undefined],
];

/** What read-database.sh prints of this file. */
export function printBlocks(file: Buffer, [, size, ...blocks]: readonly string[]): { stdout: Buffer } {
  const bytes = Number(size);
  return { stdout: Buffer.concat(blocks.map((block) => Buffer.concat([file.subarray(Number(block) * bytes)], bytes))) };
}

function switchRelease(cluster: Cluster, name: Name, release: string): void {
  const { changes, files } = cluster.hosts[name];
  changes.push(`switch to ${release}`);
  cluster.installed.set(name, release.replace('etcd-v', ''));
  files.set(CURRENT, { text: '', target: release });
  files.set(getChecksumFile(CURRENT), files.get(`${PROGRAM_FOLDER}/${release}/archive.sha256`) ?? { text: '' });
  for (const program of PROGRAMS) files.set(getProgramLink(program), { text: '', target: getLinkTarget(program) });
}

async function halt(cluster: Cluster, name: Name, verb: string): Promise<void> {
  cluster.hosts[name].changes.push(verb);
  await cluster.etcd.halt(name);
}
