/**
 * Finds recovery kits on this computer. A kit is a snapshot (NAME.db) beside a pack (NAME.etcd-wizard), which holds the
 * cluster's encrypted profile and state.
 */

import { existsSync } from 'node:fs';
import { readdir } from 'node:fs/promises';
import { homedir } from 'node:os';
import { join } from 'node:path';
import { parseJson } from '../base/objects.ts';
import { unique } from '../base/unique.ts';
import { readIfExists, writeJson } from './files.ts';

interface KitContext {
  paths: { state: string };
  environment: NodeJS.ProcessEnv;
}

const MAX_FOLDERS = 20;

const getFolderListPath = ({ paths }: KitContext): string => join(paths.state, 'kit-folders.json');

export const toKitPack = (snapshot: string): string => snapshot.replace(/\.db$/, '.etcd-wizard');

/** @returns the snapshot beside a pack; undefined if there is none */
export function findKitSnapshot(pack: string): string | undefined {
  const snapshot = pack.replace(/\.etcd-wizard$/, '.db');
  return snapshot !== pack && existsSync(snapshot) ? snapshot : undefined;
}

async function readRemembered(context: KitContext): Promise<string[]> {
  const list = parseJson((await readIfExists(getFolderListPath(context)).catch(() => undefined)) ?? '');
  return Array.isArray(list) ? list.filter((each) => typeof each === 'string') : [];
}

/**
 * Lists the folders that kits were saved to, and those in the home folder with a default name: "kit" or "NAME-kit". The
 * latter finds kits that were copied to a new computer.
 */
export async function listKitFolders(context: KitContext): Promise<string[]> {
  const home = context.environment.HOME || homedir();
  const proposed = (await readdir(home).catch((): string[] => [])).filter((name) => /(?:^|-)kit$/.test(name));
  return unique([...(await readRemembered(context)), ...proposed.map((name) => join(home, name))]);
}

export async function rememberKitFolder(context: KitContext, folder: string): Promise<void> {
  await writeJson(
    getFolderListPath(context),
    unique([folder, ...(await readRemembered(context))]).slice(0, MAX_FOLDERS),
    2,
  );
}
