/**
 * A profile can name certificate files on this computer: an existing CA's certificate and chain, or Vault's CA. An
 * encrypted export (a "pack") includes copies, so that the profile works on another computer.
 *
 * Guard, for every export, recovery kit and import: a pack takes only certificates from these files, never a key, and
 * stores them under fixed names. An import writes them only into the state folder (see state/packed-files.ts).
 */

import { existsSync } from 'node:fs';
import { MAX_BYTES } from '../../base/limits.ts';
import { readRegularFile } from '../../base/regular-file.ts';
import { findOriginalOrCopy, getCopyName } from '../../ca/packed-copies.ts';
import { parseCertificate, toCertificatePem } from '../../pki/certificate.ts';
import { readPkiFile } from '../../pki/pki-file.ts';
import type { Profile } from '../../profile/schema.ts';
import type { StateFiles } from '../../state/packed-files.ts';
import { expandHome } from '../../state/paths.ts';
import { isPkcs12 } from '../../wizard/file-paths.ts';

const FOLDER = 'profile-files/';

interface Pack {
  profile: Profile;
  files: StateFiles;
}

interface Folders {
  /** The cluster's state folder. */
  folder: string;
  home: string | undefined;
}

interface PublicFile {
  section: 'existing' | 'vault';
  field: 'certFile' | 'chainFile' | 'caFile';
  /** As written in the profile. */
  path: string;
  /** Its name in a pack. */
  copy: string;
  /** The name of the state file with the same certificates, if any. A pack may have only that file. */
  stateFile?: string | undefined;
}

/** Lists the files that the profile names on this computer. A CA that lies on a host has none here. */
function listPublicFiles({ ca: { existing, vault } }: Profile): PublicFile[] {
  const files: PublicFile[] = [];
  if (vault?.caFile)
    files.push({ section: 'vault', field: 'caFile', path: vault.caFile, copy: `${FOLDER}vault-ca.pem` });
  if (existing === undefined || existing.host !== undefined) return files;
  for (const field of ['certFile', 'chainFile'] as const) {
    const path = existing[field];
    const name = field === 'certFile' ? 'ca.pem' : 'ca-chain.pem';
    // If the cluster has an intermediate CA of its own, the state files hold that one instead.
    const stateFile = existing.intermediate ? undefined : name;
    if (path) files.push({ section: 'existing', field, path, copy: `${FOLDER}${name}`, stateFile });
  }
  return files;
}

/** Finds the file's content in a pack: its copy, or else a state file with the same certificates. */
function findCopy(files: StateFiles, { copy, stateFile, section }: PublicFile): Buffer | undefined {
  if (files[copy]) return files[copy];
  // For a profile that was recovered from its hosts, Vault's CA is stored in the state under this name.
  if (section === 'vault') return files['vault-ca.pem'];
  // During a rotation, the state has other CAs than the profile.
  return stateFile === undefined || 'rotation.json' in files ? undefined : files[stateFile];
}

/** The certificates are encoded anew, so that nothing else of the file gets into the pack. */
async function readCertificates(path: string): Promise<{ pem: string; hasKey: boolean }> {
  try {
    const { certificates, keys, pkcs12Files } = readPkiFile((await readRegularFile(path, MAX_BYTES.pem)).bytes);
    return {
      pem: toCertificatePem(...certificates.map(parseCertificate)),
      hasKey: keys.length > 0 || pkcs12Files.length > 0,
    };
  } catch {
    // A file on an unplugged drive must not prevent a backup.
    return { pem: '', hasKey: false };
  }
}

/**
 * Whether the CA's certificate file also holds its key. A copy without that key would be mistaken for an offline CA.
 */
const isKeyFile = ({ ca }: Profile, { field }: PublicFile, hasKey: boolean): boolean =>
  hasKey && field === 'certFile' && ca.existing?.keyFile === undefined;

/**
 * Adds the copies for an export.
 * @returns the pack's files, the paths that could not be copied (`unread`), and the file with the CA's key
 */
export async function addPublicFiles({ profile, files: given }: Pack, { folder, home }: Folders) {
  const files = { ...given };
  const unread: string[] = [];
  let keyFile = profile.ca.existing?.keyFile;
  for (const file of listPublicFiles(profile)) {
    const { pem, hasKey } = await readCertificates(expandHome(findOriginalOrCopy(file.path, folder, home), home));
    if (isKeyFile(profile, file, hasKey)) {
      keyFile = file.path;
      // An empty copy keeps `findCopy` from falling back to the state's record of that certificate.
      files[file.copy] = Buffer.of();
    } else if (pem !== '') files[file.copy] = Buffer.from(pem);
    if (findCopy(files, file) === undefined) unread.push(file.path);
  }
  return { files, unread, keyFile };
}

/**
 * Chooses the copies for an import: only those of files that this computer lacks. Writes nothing.
 * @returns the files to save, and the profile's paths that a copy replaces
 */
export function withPublicCopies({ profile, files }: Pack, home: string | undefined) {
  const copies: StateFiles = {};
  const replaced: string[] = [];
  for (const file of listPublicFiles(profile)) {
    const content = findCopy(files, file);
    // The original file cannot be read here, so its name decides: a PKCS#12 file counts as holding the key.
    if (!content?.length || isKeyFile(profile, file, isPkcs12(file.path))) continue;
    if (existsSync(expandHome(file.path, home))) continue;
    copies[getCopyName(file.path)] = content;
    replaced.push(file.path);
  }
  // The pack's copies have fixed names. `copies` replaces them, under the names by which the state folder finds them.
  const otherStateFiles = Object.entries(files).filter(([path]) => !path.startsWith(FOLDER));
  return { files: { ...copies, ...Object.fromEntries(otherStateFiles) }, replaced };
}
