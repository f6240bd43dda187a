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
  const { file, account, files } = client;
  const { owner: author = host.login } = file === undefined ? {} : await host.findOwner(file);
  // Nothing names the account of such a program. Only an administrator's settings may point to it through their key.
  const isAccountUnknown = account.basis === 'guess' && ['root', host.login].includes(author);
  const owner = isAccountUnknown ? (files.key?.owner ?? account.name) : account.name;
  const name = nameFolder(host, client);
  const home = await findHome(host, client, author);
  if (home === undefined) return { folder: `${SYSTEM_FOLDER}/${name}`, owner };
  return { folder: getPathRules(host).join(home, 'etcd-clients', name), owner: account.name, home };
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
