/** The folder for a client's new files. Its settings have no say in it, because root may write there. */

import { homedir } from 'node:os';
import { sha256 } from '../../../base/sha256.ts';
import type { ClientPlace, ClientTest } from '../../client/evidence.ts';
import { isInside } from '../../client/failure.ts';
import { getPathRules } from './client-files.ts';
import type { ClientHost } from './host.ts';

const SYSTEM_FOLDER = '/etc/etcd-clients';

type Client = Pick<ClientTest, 'config' | 'file' | 'service' | 'account' | 'files'>;

export async function findPlace(host: ClientHost, client: Client): Promise<ClientPlace> {
  const { file, account } = client;
  const { owner: author = host.login } = file === undefined ? {} : await host.findOwner(file);
  const owner = chooseOwner(host, client, author);
  const name = nameFolder(host, client);
  const home = await findHome(host, client, author);
  if (home === undefined) return { folder: `${SYSTEM_FOLDER}/${name}`, owner };
  return { folder: getPathRules(host).join(home, 'etcd-clients', name), owner: account.name, home };
}

/** @param author the owner of the client's settings @returns the account that gets the new files */
function chooseOwner(host: ClientHost, { account, files }: Client, author: string): string {
  if (account.basis === 'named' || account.basis === 'login') return account.name;
  if (account.basis === 'process') return files.key?.owner ?? author;
  // Any other author could name a key of its choice, and so decide which account gets the new one.
  if (author !== 'root' && author !== host.login) return account.name;
  // The program's account is unknown, and the owner of its present key is the best hint.
  return files.key?.owner ?? account.name;
}

/** Two instances of a program, or two scripts, never share a folder. */
function nameFolder(host: ClientHost, { config, file, account }: Client): string {
  const { id } = config.program;
  const isCommand = id === 'other' || config.program.reload === 'rerun';
  const label = isCommand && file !== undefined ? getPathRules(host).parse(file).name : id;
  const plain = label.replace(/[^a-z\d]+/gi, '-').replace(/^-|-$/g, '');
  return `${plain.slice(0, 32) || id}-${sha256(file ?? account.name).slice(0, 8)}`;
}

/** @returns the login's home folder if the client's files belong there, which takes no root access */
async function findHome(host: ClientHost, client: Client, author: string): Promise<string | undefined> {
  const { file, service, account } = client;
  const isHere = host.name === undefined;
  const readHome = async () => (await host.findValue(`~${host.login}`)) ?? (isHere ? homedir() : host.workingFolder);
  if (isHere && process.platform !== 'linux') return readHome();
  const isOwn = service === undefined && account.name === host.login && author === host.login;
  if (!isOwn || (!isHere && host.hasRoot)) return undefined;
  const home = await readHome();
  // root also owns the settings of programs that run under other accounts, and these cannot read its home folder.
  const isOfSystem = host.login === 'root' && file !== undefined && !isInside(home, file);
  return isOfSystem ? undefined : home;
}
