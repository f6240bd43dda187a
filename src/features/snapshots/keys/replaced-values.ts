/**
 * Writes and reads the undo file of `snapshot restore-keys`, which has the values that a run overwrote. It has one line of JSON
 * for each key, with the fields of `etcdctl get -w json`.
 */
import { createReadStream } from 'node:fs';
import { mkdir, open } from 'node:fs/promises';
import { dirname } from 'node:path';
import { createInterface } from 'node:readline';
import { WizardError } from '../../../base/errors.ts';
import { t } from '../../../base/language.ts';
import { isObject } from '../../../base/objects.ts';
import { BoltError } from '../../../etcd/bolt.ts';
import type { StoredKey } from '../../../etcd/key-folder.ts';
import { toBytes } from '../../../etcd/key-text.ts';
import type { PresentKey } from '../../../etcd-client/key-client.ts';
import { explainSnapshotError } from '../file/read.ts';
import type { KeySource, StoredValue } from './snapshot-keys.ts';

/**
 * Opens the file for appending. The values are safely on disk once `close` has finished.
 * @throws WizardError `state`
 */
export async function openReplacedValues(
  path: string,
): Promise<{ add(keys: ReadonlyMap<string, PresentKey>): Promise<void>; close(): Promise<void> }> {
  const throwWriteError = (cause: unknown): never => {
    throw new WizardError('state', t`The current values cannot be saved to ${path}.`, {
      why: `${(cause as Error).message}.`,
      next: [t`Fix the problem and run the same command again. Nothing was overwritten.`],
      cause,
    });
  };
  const handle = await mkdir(dirname(path), { recursive: true, mode: 0o700 })
    .then(() => open(path, 'a', 0o600))
    .catch(throwWriteError);
  return {
    add: async (keys) => {
      const lines = [...keys].map(([name, { value, revision, lease }]) => {
        const fields = { key: toBytes(name).toString('base64'), value: value.toString('base64') };
        return `${JSON.stringify({ ...fields, mod_revision: revision, lease })}\n`;
      });
      await handle.appendFile(lines.join('')).catch(throwWriteError);
    },
    close: () =>
      handle
        .sync()
        .catch(throwWriteError)
        .finally(() => handle.close()),
  };
}

/**
 * Indexes the file's keys. Their values are read on demand.
 * @param prefix only keys with this prefix are indexed
 * @throws WizardError `bad-input`
 */
export async function readReplacedValues(path: string, prefix: string): Promise<KeySource> {
  const table = new Map<string, StoredKey>();
  const lineLengths = new Map<string, number>();
  const parse = (line: string): StoredValue & { name: string; revision: number } => {
    const parsed: unknown = JSON.parse(line);
    const { key, value = '', mod_revision: revision = 0, lease = '0' } = isObject(parsed) ? parsed : {};
    if (typeof key !== 'string' || typeof value !== 'string') throw new BoltError(t`It contains an unreadable entry.`);
    const name = Buffer.from(key, 'base64').toString('latin1');
    return { name, value: Buffer.from(value, 'base64'), revision: Number(revision), lease: String(lease) };
  };
  try {
    let offset = 0;
    for await (const line of createInterface({ input: createReadStream(path, 'latin1') })) {
      const { name, value, revision } = parse(line);
      if (name.startsWith(prefix)) {
        table.set(name, { revision, bytes: name.length + value.length, place: offset });
        lineLengths.set(name, line.length);
      }
      // In latin1, a character is one byte. The 1 is the line break.
      offset += line.length + 1;
    }
    const handle = await open(path, 'r');
    return {
      table,
      read: async (name) => {
        const buffer = Buffer.alloc(lineLengths.get(name) ?? 0);
        await handle.read({ buffer, position: table.get(name)?.place ?? 0 });
        return parse(buffer.toString('latin1'));
      },
      close: () => handle.close(),
    };
  } catch (thrown) {
    throw explainSnapshotError(
      path,
      thrown instanceof SyntaxError ? new BoltError(t`It contains an unreadable entry.`) : thrown,
    );
  }
}
