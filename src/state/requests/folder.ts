/**
 * The folder of certificate signing requests for an external CA, `STATE/CLUSTER/requests/`: `NAME.csr`, `index.json`,
 * `README.txt`, returned files, and finished ones below `done/`. It holds checksums of keys, but no keys. The keys
 * of clients on this computer wait in `clients/` as `NAME.pending`.
 */

import { mkdir, readdir, rename, rm, stat } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { t } from '../../base/language.ts';
import { MAX_BYTES } from '../../base/limits.ts';
import { isObject } from '../../base/objects.ts';
import { createQueue } from '../../base/parallel.ts';
import { readRegularFile, UnreadableFileError } from '../../base/regular-file.ts';
import { sha256 } from '../../base/sha256.ts';
import type { LeafSpec } from '../../pki/types.ts';
import type { RequestRecord } from '../../plan/controller-state.ts';
import { listFolder, readIfExists, readJson, writeAtomic, writeJson } from '../files.ts';
import type { CaResponse } from './ca-response.ts';
import { getRequestFile, renderRequestsReadme } from './readme.ts';

type Records = Record<string, RequestRecord>;

const INDEX = 'index.json';
const README = 'README.txt';

const isIndex = (value: unknown): value is Records =>
  isObject(value) &&
  Object.values(value).every(
    (entry) =>
      isObject(entry) &&
      isObject(entry.spec) &&
      [entry.csrPem, entry.publicKey, entry.keySha256].every((each) => typeof each === 'string'),
  );

/** What the folder needs to know about the current run. */
interface RunInfo {
  /** The command that resumes this run. It is saved with each new request, in case the run is interrupted. */
  resume?: string | undefined;
  /** Names the folder `done/STAMP/`, to which replaced files are moved. */
  stamp: string;
  /** The profile as the user typed it, for printed commands. */
  profileArg: string;
  /** Set if this run changes the members: the command that installs the certificates instead of a replay. */
  command?: string;
}

export class RequestFolder {
  /** Holds the requests; returned certificates are put here. */
  readonly folder: string;
  readonly #clients: string;
  readonly #cluster: string;
  /** Hosts finish in parallel, and each change must see the previous one. */
  readonly #enqueue = createQueue();

  /** @param state the cluster's state folder */
  constructor(state: string, cluster: string) {
    this.folder = join(state, 'requests');
    this.#clients = join(state, 'clients');
    this.#cluster = cluster;
  }

  /**
   * Open requests. A client's request is `lost` if its key is missing on this machine.
   * @throws WizardError `state` when the index is damaged
   */
  async read(): Promise<Records> {
    const checked = await Promise.all(
      Object.entries(await this.#readIndex()).map(async ([id, record]) => {
        const { spec, keySha256 } = record;
        const isLocalClient = spec.host === undefined;
        const key = isLocalClient ? await this.clientKey(spec.commonName) : undefined;
        const lost = isLocalClient && (key === undefined || sha256(key) !== keySha256);
        return [id, lost ? { ...record, lost: true as const } : record] as const;
      }),
    );
    return Object.fromEntries(checked);
  }

  /** A client's pending key. A secret. */
  clientKey(commonName: string): Promise<string | undefined> {
    return readIfExists(this.#keyFile(commonName));
  }

  async saveClientKey(commonName: string, keyPem: string): Promise<void> {
    await writeAtomic(this.#keyFile(commonName), keyPem, 0o600);
  }

  /** Call once the key is part of the client's bundle. */
  async removeClientKey(commonName: string): Promise<void> {
    await rm(this.#keyFile(commonName), { force: true });
  }

  /**
   * Records requests, whose keys are already stored where they will be used. A replaced request is moved to `done/`.
   */
  async save(requests: readonly { spec: LeafSpec; csrPem: string; keyPem: string }[], run: RunInfo): Promise<void> {
    // Loaded on demand, like ca-response.ts below, because both bring node-forge.
    const { readPublicKey } = await import('../../pki/private-key.ts');
    const fresh = requests.map(({ spec, csrPem, keyPem }) => {
      const key = { publicKey: readPublicKey(keyPem), keySha256: sha256(keyPem) };
      const record: RequestRecord = {
        csrPem,
        ...key,
        spec,
        ...(run.command !== undefined && { command: run.command }),
        ...(run.resume !== undefined && { resume: run.resume }),
      };
      return [spec.id, record] as const;
    });
    await this.#change(run, (records) => ({ ...records, ...Object.fromEntries(fresh) }));
  }

  /** Records the command that continues once these requests are signed. */
  async saveResume(ids: readonly string[], resume: string, run: RunInfo): Promise<void> {
    await this.#change(run, (records) =>
      Object.fromEntries(
        Object.entries(records).map(([id, each]) => [id, ids.includes(id) ? { ...each, resume } : each]),
      ),
    );
  }

  /**
   * Closes the requests of installed certificates: moves their files to `done/STAMP/`, and with the last one all
   * returned files too.
   */
  async archive(ids: readonly string[], run: RunInfo): Promise<void> {
    const before = await this.#readIndex();
    if (!ids.some((id) => before[id] !== undefined)) return;
    await this.#change(run, (records) =>
      Object.fromEntries(Object.entries(records).filter(([id]) => !ids.includes(id))),
    );
  }

  /** Reads every file that this program did not write. */
  async readResponses(): Promise<CaResponse[]> {
    const { NOTHING, parseCaResponse } = await import('./ca-response.ts');
    const ownRequests = await this.#readOwnRequests();
    const read = await Promise.all(
      (await this.#listFiles()).map(async (name): Promise<CaResponse[]> => {
        const path = join(this.folder, name);
        try {
          const { bytes } = await readRegularFile(path, MAX_BYTES.pem);
          // A request is recognized by its content, because the CA's operator may overwrite it with the certificate.
          return ownRequests.get(name) === removeWhitespace(bytes.toString('latin1'))
            ? []
            : [parseCaResponse(name, bytes)];
        } catch (cause) {
          if (!(cause instanceof UnreadableFileError)) throw cause;
          const problem = t`It cannot be read. ${cause.message}`;
          return cause.failure === 'missing' ? [] : [{ ...NOTHING, name, problem }];
        }
      }),
    );
    return read.flat();
  }

  /** Returns a text that changes whenever a file in the folder does, for polling. */
  async signature(): Promise<string> {
    const parts = await Promise.all(
      (await this.#listFiles()).map(async (name) => {
        try {
          const { size, mtimeMs } = await stat(join(this.folder, name));
          return `${name} ${size} ${mtimeMs}`;
        } catch (cause) {
          // The reason is reported with the responses.
          return `${name} ${(cause as NodeJS.ErrnoException).code}`;
        }
      }),
    );
    return parts.join('\n');
  }

  /** Copies a file in under a name that is free. @returns that name */
  async add(path: string, bytes: Buffer): Promise<string> {
    const wanted = basename(path).replace(/^\.+/, '') || 'certificate.pem';
    // Under a request's own name, a request that came back unsigned would be skipped instead of reported.
    const reservedNames = [INDEX, README, ...(await this.#readOwnRequests()).keys()];
    for (let number = 0; ; number += 1) {
      const name = number === 0 ? wanted : `${number}-${wanted}`;
      if (reservedNames.includes(name)) continue;
      try {
        const existing = await readRegularFile(join(this.folder, name), bytes.length);
        if (existing.bytes.equals(bytes)) return name;
      } catch (cause) {
        if (!(cause instanceof UnreadableFileError)) throw cause;
        if (cause.failure !== 'missing') continue;
        await writeAtomic(join(this.folder, name), bytes, 0o644);
        return name;
      }
    }
  }

  async remove(name: string): Promise<void> {
    await rm(join(this.folder, name), { force: true });
  }

  /**
   * Updates the folder in an order that survives an interruption: the requests, then the index that makes them valid,
   * then the README.
   */
  async #change({ stamp, profileArg }: RunInfo, change: (records: Records) => Records): Promise<void> {
    return this.#enqueue(async () => {
      await mkdir(this.folder, { recursive: true, mode: 0o700 });
      const before = await this.#readIndex();
      const after = sortRecords(change(before));
      const closedRequests = Object.entries(before).filter(([id, { csrPem }]) => after[id]?.csrPem !== csrPem);
      const hasNoOpenRequests = Object.keys(after).length === 0;
      await this.#moveToDone(
        stamp,
        hasNoOpenRequests ? await this.#listFiles() : closedRequests.map(([, { spec }]) => getRequestFile(spec)),
      );
      for (const { spec, csrPem } of Object.values(after)) {
        const path = join(this.folder, getRequestFile(spec));
        if ((await readIfExists(path)) === undefined) await writeAtomic(path, csrPem, 0o644);
      }
      await writeJson(join(this.folder, INDEX), after, 2);
      const readme = join(this.folder, README);
      if (hasNoOpenRequests) await rm(readme, { force: true });
      else await writeAtomic(readme, renderRequestsReadme(this.#cluster, profileArg, Object.values(after)), 0o644);
    });
  }

  async #moveToDone(stamp: string, names: readonly string[]): Promise<void> {
    const done = join(this.folder, 'done', stamp);
    const present = await readdir(this.folder);
    for (const name of names.filter((each) => present.includes(each))) {
      await mkdir(done, { recursive: true, mode: 0o700 });
      await rename(join(this.folder, name), join(done, name));
    }
  }

  async #readIndex(): Promise<Records> {
    return (await readJson(join(this.folder, INDEX), isIndex)) ?? {};
  }

  /** The requests that this program wrote, by file name. */
  async #readOwnRequests(): Promise<Map<string, string>> {
    return new Map(
      Object.values(await this.#readIndex()).map(({ spec, csrPem }) => [
        getRequestFile(spec),
        removeWhitespace(csrPem),
      ]),
    );
  }

  /** Names of all files except the index, the README and hidden files. */
  async #listFiles(): Promise<string[]> {
    const entries = await listFolder(this.folder);
    return entries
      .filter((entry) => entry.isFile() || entry.isSymbolicLink())
      .map(({ name }) => name)
      .filter((name) => !name.startsWith('.') && name !== INDEX && name !== README)
      .sort();
  }

  /** Client names are checked by the profile's schema: no slash, no leading dot. */
  #keyFile(commonName: string): string {
    return join(this.#clients, `${commonName}.pending`);
  }
}

/** Requests are compared without whitespace, because email or git may have changed their line ends. */
const removeWhitespace = (text: string): string => text.replace(/\s/g, '');

/** By host and certificate, pi2 before pi10, regardless of which host finished first. */
const sortRecords = (records: Records): Records =>
  Object.fromEntries(Object.entries(records).sort(([a], [b]) => a.localeCompare(b, 'en', { numeric: true })));
