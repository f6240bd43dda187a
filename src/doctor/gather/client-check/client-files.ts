/** Reads a client's CA, certificate and key, and sets aside those that the doctor cannot judge. */
import nativePath, { posix } from 'node:path';
import { t } from '../../../base/language.ts';
import { unique } from '../../../base/unique.ts';
import { type ClientFileEvidence, type ClientFileRole, type ClientTest, FILE_ROLES } from '../../client/evidence.ts';
import { isBlockedAtFolder, isUnread } from '../../client/failure.ts';
import type { ClientConfig, ClientFile } from '../../client/types.ts';
import type { ClientHost } from './host.ts';

/** A folder with more certificates is a trust store, not a client's own. */
const MAX_NEARBY = 40;
/** A folder with more, such as /etc, is shared by unrelated programs. */
const MAX_SUBFOLDERS = 12;
const PKI_FILE = /\.(?:pem|crt|cer|cert|key)$/;

export const getPathRules = (host: ClientHost) => (host.name === undefined ? nativePath : posix);

type Client = Pick<ClientTest, 'config' | 'folder' | 'account' | 'workingFolder'>;

/** Files that a fix has yet to create, by path, with their content if that is known. */
export type PlannedFiles = ReadonlyMap<string, ClientFileEvidence | undefined>;

/** @returns also the configuration, in which files that could not be read count as `unread` */
export async function readClientFiles(
  host: ClientHost,
  client: Client,
  planned?: PlannedFiles,
): Promise<Pick<ClientTest, 'config' | 'files' | 'gaps'>> {
  const { account } = client;
  const files = await locateFiles(host, client);
  const gaps = listUnread(client.config);
  const unread = [...(client.config.unread ?? [])];
  for (const role of FILE_ROLES) {
    const file = files[role];
    const setting = client.config[role] ?? client.config.certificate;
    if (file === undefined || setting === undefined) continue;
    if (planned?.has(file.path) && !file.exists) {
      files[role] = planned.get(file.path);
      if (files[role] === undefined) unread.push({ role, setting });
      continue;
    }
    const isCertain = isAccessKnown(account, setting, file);
    if (!file.exists || (isCertain && file.denied !== undefined)) continue;
    if (file.unreadable !== undefined && file.damage === undefined) {
      if (isCertain && account.name === host.login) continue;
      unread.push({ role, setting });
      gaps.push(t`${host.login} cannot read ${file.path}. Run this check as root.`);
    } else if (file.denied !== undefined) {
      files[role] = { ...file, denied: undefined, isWithheld: true };
      gaps.push(t`${account.name} cannot read ${file.path}, but the program may run with other rights.`);
    } else if (file.isWithheld) gaps.push(t`Could not test whether ${account.name} can read the client’s files.`);
  }
  const config = { ...client.config, unread };
  for (const role of FILE_ROLES) if (listSettings(config, role).length === 0) delete files[role];
  return { config, files, gaps };
}

function isAccessKnown({ name, basis }: Client['account'], setting: ClientFile, file: ClientFileEvidence): boolean {
  if (basis === 'guess') return false;
  const isInContainer = /^\d+$/.test(name) || (setting.value.startsWith('/') && setting.value !== setting.path);
  if (!isInContainer) return true;
  // The image may choose the user and its groups, and a mount bypasses the folders above it.
  return basis === 'named' && ((file.mode ?? 0) & 0o040) === 0 && !isBlockedAtFolder(file);
}

const listUnread = (config: ClientConfig): string[] => [
  ...(config.unchecked ?? []),
  ...(config.unread ?? []).map(({ setting: { name, line } }) => t`${name} (line ${line}) is not a file path.`),
  ...FILE_ROLES.flatMap((role) => {
    const file = config[role];
    // A fault may be that the file is not in the container at all.
    return file?.isInContainer && !config.faults?.length ? t`${file.value} is visible only inside the container.` : [];
  }),
];

async function locateFiles(host: ClientHost, client: Client): Promise<ClientTest['files']> {
  const { config, folder, account, workingFolder } = client;
  // If nothing shows the working folder, the login's and that of the settings are the usual ones.
  const workingFolders = workingFolder === undefined ? [host.workingFolder, folder] : [workingFolder];
  const listPlaces = ({ path, base }: ClientFile): string[] =>
    (base === 'cwd' ? workingFolders : [folder]).map((each) => getPathRules(host).resolve(each, path));
  const named = FILE_ROLES.flatMap((role) => {
    const places = listSettings(config, role).flatMap(listPlaces);
    return places.length > 0 ? [{ role, places }] : [];
  });
  const read = named.length === 0 ? [] : await host.readFiles(unique(named.flatMap(({ places }) => places)), account);
  const files: ClientTest['files'] = {};
  for (const { role, places } of named) {
    const found = read.filter((each) => places.includes(each.path));
    files[role] = (role === 'key' && found.find(({ key }) => key)) || (found.find(({ exists }) => exists) ?? found[0]);
  }
  const paths = Object.values(files).map(({ path }) => path);
  for (const file of Object.values(files).filter(isBlockedAtFolder)) {
    const entries = await host.listFolder(file.blockedAt?.path ?? '');
    file.isInOwnFolder = entries.includes(file.path) && entries.every((each) => each === '' || paths.includes(each));
  }
  return files;
}

/** Where the program looks for the file of a role, in order. */
function listSettings(config: ClientConfig, role: ClientFileRole): ClientFile[] {
  const { certificate, program } = config;
  // A certificate can be checked without its key, but not the other way around.
  if (isUnread(config, role) || (role === 'key' && isUnread(config, 'certificate'))) return [];
  const setting = config[role];
  if (setting !== undefined) return [setting];
  if (role !== 'key' || certificate === undefined) return [];
  return [
    ...(program.limits.readsKeyFromCertificate ? [certificate] : []),
    ...(program.limits.readsKeyBesideCertificate ? [{ ...certificate, path: `${certificate.path}.key` }] : []),
  ];
}

export async function readNearbyFiles(host: ClientHost, test: ClientTest) {
  const { config, files, folder, place, account } = test;
  const beside = Object.values(files).map((each) => getPathRules(host).dirname(each.path));
  const folders = unique([...beside, folder, place.folder]);
  const lists = await Promise.all(folders.map((each) => host.listFolder(each)));
  const others = lists
    .map((list) => list.filter((each) => PKI_FILE.test(each)))
    .flatMap((list) => (list.length > MAX_NEARBY ? [] : list));
  const usual = [...Object.values(config.program.ownFiles ?? {}), ...(await listNamesakes(host, test))];
  const guessed = unique(usual).filter((path) => !others.includes(path));
  if (others.length + guessed.length === 0) return [];
  const read = await host.readFiles([...others, ...guessed], account);
  return read.filter(({ path, exists }) => exists || !guessed.includes(path));
}

async function listSubfolders(host: ClientHost, parent: string): Promise<string[]> {
  const { basename } = getPathRules(host);
  const entries = (await host.listFolder(parent)).filter((each) => each !== '' && !basename(each).includes('.'));
  return entries.length <= MAX_SUBFOLDERS ? entries : [];
}

/** Where a missing file may be under its name: up to two folders higher, one lower or to the side, or beside the settings. */
async function listNamesakes(host: ClientHost, { files, folder }: ClientTest): Promise<string[]> {
  const { basename, dirname, join } = getPathRules(host);
  const missing = Object.values(files).flatMap(({ exists, path }) => (exists ? [] : path));
  const folders = [folder];
  for (const own of unique(missing.map((path) => dirname(path)))) {
    folders.push(dirname(own), dirname(dirname(own)));
    for (const parent of [own, dirname(own)]) folders.push(...(await listSubfolders(host, parent)));
  }
  return unique(folders).flatMap((each) => missing.map((path) => join(each, basename(path))));
}
