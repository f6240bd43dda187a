/** Reads a client's settings, and inspects files whose role is not clear from the text. */

import { dirname, resolve } from 'node:path/posix';
import type { ClientFileRole } from '../../client/evidence.ts';
import { readClientText } from '../../client/read/index.ts';
import type { ReadOptions } from '../../client/read/source.ts';
import type { FileEvidence } from '../../evidence.ts';
import type { ClientHost } from './host.ts';

const MAX_FILES = 20;

function describeRole({ certificates: [first], key }: FileEvidence): ClientFileRole | undefined {
  if (first !== undefined) return first.isCa ? 'ca' : 'certificate';
  return key && 'key';
}

interface ClientReadOptions extends ReadOptions {
  /** Texts to use in place of files, by absolute path, so that edits can be tried in memory. */
  overrides?: ReadonlyMap<string, string> | undefined;
}

/** @returns also `texts`: every file that was read, by absolute path. They may hold secrets. */
export async function readClient(host: ClientHost, given: string, options: ClientReadOptions) {
  const { fileName, overrides } = options;
  const text = overrides?.get(fileName ?? '') ?? given;
  const texts: ReadonlyMap<string, string> = new Map(fileName === undefined ? [] : [[fileName, text]]);
  const open = new Set<string>();
  const first = readClientText(text, { ...options, findRole: (path) => void open.add(path) });
  if (open.size === 0) return { ...first, texts };
  const folder = options.fileName === undefined ? host.workingFolder : dirname(options.fileName);
  const paths = [...open].slice(0, MAX_FILES);
  const files = await host.readFiles(paths.map((path) => resolve(folder, path)));
  const roles = new Map(files.map((file, index) => [paths[index], describeRole(file)]));
  return { ...readClientText(text, { ...options, findRole: (path) => roles.get(path) }), texts };
}
