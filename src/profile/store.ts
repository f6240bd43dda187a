/**
 * Loads and saves profiles: `$XDG_CONFIG_HOME/etcd-wizard/profiles/NAME.yaml`, with mode 0600 in a folder with 0700.
 * A linked profile is a symbolic link there to the user's own file, such as one in a Git repository. That file is read
 * and edited in place. It keeps its mode, gets no files beside it, and is never deleted.
 * The package `conf` is used only here, and only to replace a file atomically. The text comes from rewrite.ts, which
 * keeps the user's comments.
 */

import { getErrorCode } from '../base/errors.ts';
import { t } from '../base/language.ts';
// signals.ts must be loaded before conf, to record which signal handlers exist without it.
import './signals.ts';
import { readlinkSync, realpathSync } from 'node:fs';
import { chmod, mkdir, readdir, realpath, rename, rm, stat, symlink, writeFile } from 'node:fs/promises';
import { basename, dirname, join, resolve, sep } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { legacyHookDecode } from '@exodus/bytes/encoding-lite.js';
import Conf from 'conf';
import { cleanLine } from '../base/clean.ts';
import { asWizardError, WizardError } from '../base/errors.ts';
import { formatStamp } from '../base/format.ts';
import { MAX_BYTES } from '../base/limits.ts';
import { readRegularFile, UnreadableFileError } from '../base/regular-file.ts';
import { isOpenToOthers, isWindows } from '../base/system.ts';
import { withAbsolutePaths, withWrittenPaths } from './local-paths.ts';
import { PROFILE_NAME } from './names.ts';
import { type ReadProfile, readProfile } from './read.ts';
import { rewriteProfile, writeProfile } from './rewrite.ts';
import type { ProfileFile } from './schema.ts';
import { refuseSecrets } from './secret-fields.ts';
import { dropNewListeners } from './signals.ts';
import {
  createBrokenLinkError,
  createMissingFileError,
  createOtherNameError,
  createReadError,
  createTakenNameError,
  createUnknownNameError,
  createWriteError,
} from './store-errors.ts';

// Removes the signal handlers that conf has just installed. Imports are evaluated synchronously, so no other handler
// was added meanwhile.
dropNewListeners();

interface ProfilePlace {
  /** The file with the text: for a linked profile, the user's own. */
  path: string;
  /** True for a saved profile. False for a profile given by path, which is never rewritten. */
  stored: boolean;
  isLinked?: true;
}

export interface LoadedProfile extends ReadProfile, ProfilePlace {}

export interface ProfileSummary extends Omit<ProfilePlace, 'stored'> {
  name: string;
  hosts: number;
  topology: string;
  /** Why it cannot be used, on one line. */
  problem?: string;
  /** The linked file is gone. */
  isMissing?: true;
}

/** A path contains "/" (on Windows also "\\") or ends in .yaml or .yml; everything else is the name of a saved profile. */
export const isPath = (reference: string): boolean =>
  reference.includes('/') || reference.includes(sep) || /\.ya?ml$/i.test(reference);

/** A profile by saved name or path. @throws like {@link ProfileStore.load} */
export function openProfile(io: { paths: { config: string } }, reference: string): Promise<LoadedProfile> {
  return new ProfileStore(io.paths.config).load(reference);
}

export class ProfileStore {
  readonly folder: string;

  /** @param config the program's configuration folder, as `controllerPaths` gives it */
  constructor(config: string) {
    this.folder = join(config, 'profiles');
  }

  /** The path of a saved profile or its link, whether or not it exists. @throws WizardError `usage` for an invalid name */
  path(name: string): string {
    if (!PROFILE_NAME.test(name)) {
      throw new WizardError('usage', t`"${cleanLine(name).slice(0, 80)}" is neither a saved profile nor a path.`, {
        why: t`A saved profile’s name uses lowercase letters, digits and "-"; a path contains "/" or ends in .yaml.`,
        next: [t`List saved profiles:`, 'etcd-wizard profile list'],
      });
    }
    return join(this.folder, `${name}.yaml`);
  }

  resolve(reference: string): ProfilePlace {
    if (isPath(reference)) return { path: resolve(reference), stored: false };
    const path = this.path(reference);
    try {
      return { path: resolve(realpathSync(this.folder), readlinkSync(path)), stored: true, isLinked: true };
    } catch {
      // It is no link. Reading the file reports any other problem.
      return { path, stored: true };
    }
  }

  /** Saved profiles by name, unusable ones included. */
  async list(): Promise<ProfileSummary[]> {
    const names = (await this.names()).sort();
    return Promise.all(
      names.map(async (name): Promise<ProfileSummary> => {
        const { stored: _, ...place } = this.resolve(name);
        try {
          const { profile } = await this.load(name);
          return { name, ...place, hosts: profile.hosts.length, topology: profile.topology };
        } catch (thrown) {
          const { code, message, why } = asWizardError(thrown);
          const problem = `${message} ${why?.split('\n')[0] ?? ''}`.trim();
          return {
            name,
            ...place,
            hosts: 0,
            topology: '',
            problem,
            ...(code === 'no-such-profile' && { isMissing: true }),
          };
        }
      }),
    );
  }

  async names(): Promise<string[]> {
    try {
      const files = await readdir(this.folder);
      return files
        .filter((file) => file.endsWith('.yaml'))
        .map((file) => basename(file, '.yaml'))
        .filter((name) => PROFILE_NAME.test(name));
    } catch (cause) {
      if (getErrorCode(cause) === 'ENOENT') return [];
      throw createReadError(this.folder, cause);
    }
  }

  async has(name: string): Promise<boolean> {
    return (await this.names()).includes(name);
  }

  /**
   * @param reference a saved name or a path
   * @throws WizardError `no-such-profile`, `bad-profile` (every problem), `state` when the file cannot be read
   */
  async load(reference: string): Promise<LoadedProfile> {
    const place = this.resolve(reference);
    const text = await this.text(reference);
    if (place.stored) await this.#restrictModes(place);
    const read = readProfile(text, place.path);
    if (place.stored && read.profile.name !== reference)
      throw createOtherNameError(reference, read.profile.name, place.path, place.isLinked === true);
    return place.isLinked ? asLinked({ ...read, ...place }) : { ...read, ...place };
  }

  /** Loads a file as it would be once it is linked. Saves nothing. @throws like {@link load}, and `bad-input` */
  async loadForLink(file: string): Promise<LoadedProfile> {
    const loaded = await this.load(resolve(file));
    const path = await realpath(loaded.path);
    // Guard: a link never replaces the file to which it points, and no profile in this folder is the user's own file.
    if (dirname(path) === (await realpath(this.folder).catch(() => undefined)))
      throw new WizardError('bad-input', t`${cleanLine(path)} is in the wizard’s own folder, so it cannot be linked.`, {
        next: [t`Copy it to a folder of your own, and link that file.`],
      });
    return asLinked({ ...loaded, path });
  }

  /**
   * The text as stored, valid or not.
   * @throws WizardError `no-such-profile`, `bad-profile` if it is huge or not a regular file, `state` if it is unreadable
   */
  async text(reference: string): Promise<string> {
    const { path, stored, isLinked } = this.resolve(reference);
    try {
      return legacyHookDecode((await readRegularFile(path, MAX_BYTES.profile)).bytes);
    } catch (cause) {
      if (!(cause instanceof UnreadableFileError)) throw cause;
      if (cause.failure === 'missing' && isLinked) throw createBrokenLinkError(reference, path);
      if (cause.failure === 'missing') throw stored ? createUnknownNameError(reference) : createMissingFileError(path);
      const isAccessProblem = cause.failure === 'forbidden' || cause.failure === 'failed';
      throw createReadError(path, cause, isAccessProblem ? 'state' : 'bad-profile');
    }
  }

  /**
   * Checks and saves; keeps the comments of the present file.
   * @param options.replace overwrites a saved profile of that name, which is otherwise an error
   * @returns the path
   * @throws WizardError `bad-profile` with every problem, `bad-input` when the name is taken
   */
  async save(file: ProfileFile, options: { replace?: boolean } = {}): Promise<string> {
    const newText = writeProfile(file);
    const { profile } = readProfile(newText, t`The profile "${cleanLine(String(file.name)).slice(0, 63)}"`);
    const existingText = await this.#readExisting(profile.name, options.replace === true);
    // Only a new profile is refused: earlier releases saved URLs with secrets, and those profiles must keep working.
    if (existingText === undefined) refuseSecrets(file);
    return this.#write(profile.name, existingText === undefined ? newText : rewriteProfile(existingText, file));
  }

  /** Saves a profile's text with its comments. If `name` is given, the profile is renamed. @throws like {@link save} */
  async saveText(text: string, source: string, name?: string): Promise<string> {
    const { file, profile } = readProfile(text, source);
    const target = name ?? profile.name;
    await this.#readExisting(target, false);
    return this.#write(target, target === profile.name ? text : rewriteProfile(text, { ...file, name: target }));
  }

  /**
   * Writes values that a run decided, such as the cluster token, the version and checksums, into a saved profile. A
   * profile given by path is never changed.
   * @returns whether anything was written
   */
  async record(loaded: LoadedProfile, change: (file: ProfileFile) => ProfileFile): Promise<boolean> {
    if (!loaded.stored) return false;
    const { file, text, profile, path, isLinked } = await this.load(loaded.profile.name);
    const changed = change(structuredClone(file));
    if (isDeepStrictEqual(changed, file)) return false;
    const toWrite = isLinked ? withWrittenPaths(changed, readProfile(text, path).file, dirname(path)) : changed;
    await this.#write(profile.name, rewriteProfile(text, toWrite));
    return true;
  }

  /**
   * Makes a file from {@link loadForLink} the saved profile of its name. A saved profile with another text is backed
   * up, and the file of an earlier link is left alone.
   * @returns the file's path
   */
  async link({ profile: { name }, path, text }: LoadedProfile): Promise<string> {
    const hasOwnCopy = (await this.has(name)) && !this.resolve(name).isLinked;
    const formerText = hasOwnCopy ? await this.text(name) : text;
    const temporary = join(this.folder, `.${name}.link`);
    try {
      await mkdir(this.folder, { recursive: true, mode: 0o700 });
      if (formerText !== text) await writeFile(this.getBackupPath(name), formerText, { mode: 0o600, flush: true });
      await rm(temporary, { force: true });
      await symlink(path, temporary, 'file');
      await rename(temporary, this.path(name));
    } catch (cause) {
      if (!isWindows() || getErrorCode(cause) !== 'EPERM') throw createWriteError(this.path(name), cause);
      throw new WizardError('state', t`Windows does not allow you to create links.`, {
        next: [t`Turn on Developer Mode in the Windows settings, or import a copy.`],
        cause,
      });
    }
    return path;
  }

  /** Where to keep a profile's text before it is replaced: always in this folder, and so never in a repository. */
  getBackupPath(name: string): string {
    return `${this.path(name)}.${formatStamp(Date.now())}`;
  }

  /** Forgets a saved profile. Of a linked one, only the link is deleted. @throws WizardError `no-such-profile` */
  async delete(name: string): Promise<string> {
    const path = this.path(name);
    if (!(await this.has(name))) throw createUnknownNameError(name);
    await rm(path);
    return path;
  }

  /**
   * The text of the saved profile with this name, if there is one.
   * @throws WizardError `bad-input` if it exists and `replace` is false
   */
  async #readExisting(name: string, replace: boolean): Promise<string | undefined> {
    if (!(await this.has(name))) return undefined;
    if (replace) return this.text(name);
    throw createTakenNameError(name);
  }

  /** @throws WizardError `bad-profile` before anything is written, `state` */
  async #write(name: string, text: string): Promise<string> {
    const { path, isLinked } = this.resolve(name);
    const { file } = readProfile(text, path);
    try {
      // conf would create the folder with default permissions.
      await mkdir(this.folder, { recursive: true, mode: 0o700 });
      await chmod(this.folder, 0o700);
      // Assigning to `store` makes conf write the file, with the text that `serialize` returns.
      new Conf<Record<string, unknown>>({
        projectName: 'etcd-wizard',
        projectSuffix: '',
        cwd: this.folder,
        configName: name,
        fileExtension: 'yaml',
        // conf follows a link. Without a mode, the file keeps its own.
        ...(!isLinked && { configFileMode: 0o600 }),
        accessPropertiesByDotNotation: false,
        // conf reads the present file before it replaces it; a damaged one must not prevent saving.
        deserialize: () => ({}),
        serialize: () => text,
      }).store = file as Record<string, unknown>;
    } catch (cause) {
      throw createWriteError(path, cause);
    }
    return path;
  }

  /** Removes other users' access to the folder and the file in it, if this user owns them. */
  async #restrictModes({ path, isLinked }: ProfilePlace): Promise<void> {
    const modes = new Map([[this.folder, 0o700]]);
    if (!isLinked) modes.set(path, 0o600);
    for (const [target, mode] of modes) {
      const stats = await stat(target);
      if (isOpenToOthers(stats.mode) && stats.uid === process.getuid?.()) await chmod(target, mode);
    }
  }
}

function asLinked(loaded: LoadedProfile): LoadedProfile {
  const folder = dirname(loaded.path);
  const [file, profile] = [withAbsolutePaths(loaded.file, folder), withAbsolutePaths(loaded.profile, folder)];
  return { ...loaded, file, profile, isLinked: true };
}
