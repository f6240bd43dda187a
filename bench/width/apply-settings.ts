/** Changes a field of the saved profile, and applies it. */
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { parseDocument } from 'yaml';
import type { FilledCluster } from './filled-cluster.ts';

export async function applySettings({ lab, measure }: FilledCluster, field: readonly string[], value: unknown) {
  const path = join(lab.controller.home, '.config/etcd-wizard/profiles/homelab.yaml');
  const profile = parseDocument(await readFile(path, 'utf8'));
  profile.setIn(field, value);
  await writeFile(path, String(profile));
  await measure('replay', 'homelab');
}
