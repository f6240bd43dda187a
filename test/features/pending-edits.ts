/** Edits the saved profile of the fake cluster, and finds out which edits have reached its hosts. */
import { X509Certificate } from 'node:crypto';
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { parse, stringify } from 'yaml';
import { NOTIFY, SNAPSHOTS } from '../../src/etcd/host-timers.ts';
import type { FakeCluster } from '../support/fake-cluster.ts';
import { NAMES } from '../support/fake-scripts.ts';

export const getProfilePath = ({ path }: FakeCluster) => join(path, '.config/etcd-wizard/profiles/lab.yaml');

/** @param fields values by their path, such as `hosts.0.zone`; undefined removes a field */
export async function setFields(cluster: FakeCluster, fields: Record<string, unknown>): Promise<void> {
  const file = parse(await readFile(getProfilePath(cluster), 'utf8'));
  for (const [field, value] of Object.entries(fields)) {
    const keys = field.split('.');
    let parent = file;
    for (const key of keys.slice(0, -1)) {
      parent[key] ??= {};
      parent = parent[key];
    }
    const key = keys.at(-1) ?? '';
    if (key === '+') parent.push(value);
    else parent[key] = value;
  }
  await writeFile(getProfilePath(cluster), stringify(file));
}

/** The paths and contents of all files on the hosts, and the names in their certificates. */
export function readHosts({ hosts }: FakeCluster): string {
  const files = NAMES.flatMap((name) => [...hosts[name].files]);
  const texts = files.map(([path, { text }]) => {
    const isCertificate = text.startsWith('-----BEGIN CERTIFICATE');
    return `${path}\n${isCertificate ? new X509Certificate(text).subjectAltName : text}`;
  });
  return texts.join('\n');
}

/** As on a real host, a timer's first run leaves its result, and its removal takes its folder. */
export function fakeTimers({ hosts }: FakeCluster): void {
  for (const host of Object.values(hosts)) {
    const { answer, files } = host;
    host.answer = (request) => {
      for (const { folder, result, starters } of [SNAPSHOTS, NOTIFY]) {
        if (!request.args.includes(folder)) continue;
        files.set(result, { text: `ok ${Math.floor(Date.now() / 1000)} Done\n` });
        if (!request.script.includes('rm ')) continue;
        for (const path of files.keys())
          if (path.startsWith(folder) || Object.values(starters).includes(path)) files.delete(path);
      }
      return answer(request);
    };
  }
}
