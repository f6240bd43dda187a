/** Where recovery kits are. A kit is a snapshot and a pack of the same name. */

import { existsSync } from 'node:fs';
import { readdir } from 'node:fs/promises';
import { homedir } from 'node:os';
import { join } from 'node:path';
import { parseJson } from '../base/objects.ts';
import { unique } from '../base/unique.ts';
import { readIfExists, writeJson } from './files.ts';

interface Place {
  paths: { state: string };
  environment: NodeJS.ProcessEnv;
}

const MAX_FOLDERS = 20;

const locateList = ({ paths }: Place): string => join(paths.state, 'kit-folders.json');

export const toKitPack = (snapshot: string): string => snapshot.replace(/\.db$/, '.etcd-wizard');

/** @returns undefined for a pack by itself */
export function findKitSnapshot(pack: string): string | undefined {
  const snapshot = pack.replace(/\.etcd-wizard$/, '.db');
  return snapshot !== pack && existsSync(snapshot) ? snapshot : undefined;
}

async function readRemembered(place: Place): Promise<string[]> {
  const list = parseJson((await readIfExists(locateList(place)).catch(() => undefined)) ?? '');
  return Array.isArray(list) ? list.filter((each) => typeof each === 'string') : [];
}

/** The remembered folders, and those that the app proposes, which may have been copied to a new computer. */
export async function listKitFolders(place: Place): Promise<string[]> {
  const home = place.environment.HOME || homedir();
  const proposed = (await readdir(home).catch((): string[] => [])).filter((name) => /(?:^|-)kit$/.test(name));
  return unique([...(await readRemembered(place)), ...proposed.map((name) => join(home, name))]);
}

export async function rememberKitFolder(place: Place, folder: string): Promise<void> {
  await writeJson(locateList(place), unique([folder, ...(await readRemembered(place))]).slice(0, MAX_FOLDERS), 2);
}
