/**
 * Works out as whom and in which folder a client runs, before any test. The running process or its unit counts most,
 * unless the user has started the client from a shell that is known.
 */

import { t } from '../../../base/language.ts';
import type { ClientAccount, ClientContext, ClientShell, ClientTest } from '../../client/evidence.ts';
import type { ClientConfig } from '../../client/types.ts';
import type { ClientHost } from './host.ts';

const RUN_BY_ROOT = /^\/root\/|^\/etc\/(?:cron\.\w+ly|periodic)\/|\/systemd\/system\//;

type Client = Pick<ClientTest, 'config' | 'file' | 'service' | 'launch' | 'shell'> & {
  /** If no service uses the file: "name:group" of the program's usual service. */
  usualAccount?: string | undefined;
};

interface Choice {
  /** "name" or "name:group". */
  user: string;
  basis: ClientAccount['basis'];
  /** Nothing shows the account, so it is the login's or the owner's of the file. */
  isAssumed?: true;
  gaps?: string[];
}

/** @param given the account, if the caller knows it */
export async function findContext(
  host: ClientHost,
  client: Client,
  given?: string,
): Promise<{ context: ClientContext; gaps: string[] }> {
  const { config, launch, shell } = client;
  const choice: Choice = given ? { user: given, basis: 'named' } : await chooseUser(host, client);
  const { user, basis, isAssumed, gaps = [] } = choice;
  const name = getName(user);
  const ids = name === 'root' ? undefined : await host.findIds(user);
  const workingFolder = config.workingFolder ?? shell?.folder ?? launch?.folder;
  return { context: { account: { name, basis, ids, isAssumed }, workingFolder }, gaps };
}

export const hasOtherContext = (changed: ClientConfig, original: ClientConfig): boolean =>
  changed.user !== original.user || changed.workingFolder !== original.workingFolder;

/**
 * A paste may name any account and any folder, so they count only as far as the user's own login reaches.
 * @returns the shell with an absolute folder
 */
export async function resolveShell(host: ClientHost, { user, folder, hasSudo }: ClientShell): Promise<ClientShell> {
  const home = user === undefined ? undefined : await host.findValue(`~${user}`);
  // The prompt is another host's if this one has no such account.
  if (user !== undefined && home === undefined && user !== host.login) return { hasSudo };
  const ownHome = home ?? (await host.findValue(`~${host.login}`));
  const expanded = ownHome === undefined ? folder : folder?.replace(/^~(?=\/|$)/, () => ownHome);
  // A prompt may shorten its path, as fish does, or show a folder of another host.
  const [found] = expanded?.startsWith('/') ? await host.readFiles([expanded]) : [];
  const shell = { folder: found?.exists ? expanded : undefined, hasSudo };
  const isWithinReach = user === host.login || host.hasRoot === true;
  return isWithinReach ? { ...shell, user } : { ...shell, untestedUser: user };
}

const getName = (user: string): string => user.replace(/:.*/, '').replace(/^0$/, 'root');

const getShellUser = (shell: ClientShell | undefined) => (shell?.hasSudo ? 'root' : shell?.user);

const isRunByRoot = (file: string | undefined, mode: number): boolean =>
  (mode & 0o044) === 0 || RUN_BY_ROOT.test(file ?? '');

async function findOwner(host: ClientHost, file: string | undefined) {
  const { owner = host.login, mode = 0o644 } = file === undefined ? {} : await host.findOwner(file);
  return { owner, mode };
}

/** The account whose shell runs a script. It expands `~` before a sudo within the script changes the user. */
export async function findScriptUser(host: ClientHost, file: string | undefined, shell?: ClientShell): Promise<string> {
  const launch = shell === undefined && file !== undefined ? await host.findLaunch(file) : undefined;
  const starter = getShellUser(shell) ?? launch?.user;
  if (starter !== undefined) return getName(starter);
  const { owner, mode } = await findOwner(host, file);
  return owner !== 'root' || isRunByRoot(file, mode) ? owner : host.login;
}

async function chooseUser(host: ClientHost, client: Client): Promise<Choice> {
  const { config, file, service, usualAccount } = client;
  // A container may run beside a service of the same program.
  if (service?.user !== undefined && getName(config.user ?? service.user) === service.user)
    return { user: `${service.user}:${service.group ?? ''}`, basis: 'named' };
  const { owner, mode } = await findOwner(host, file);
  const { user, program } = config;
  const starter = user === undefined ? findStarter(host, client, owner) : undefined;
  if (starter !== undefined) return starter;
  // A second configuration of a program is usually for the same account, unless another account has written it.
  if (user === undefined && usualAccount !== undefined && ['root', getName(usualAccount)].includes(owner))
    return { user: usualAccount, basis: 'named' };
  // The owner of a file chooses its key and its server, and must not gain another account's rights that way.
  const name = getName(user ?? 'root');
  if (!['root', host.login, name].includes(owner) && (await host.findIds(owner))?.uid !== name) {
    const gaps = name === 'root' ? [] : [t`Access was tested as ${owner}, who owns these settings, not as ${name}.`];
    return { user: owner, basis: 'guess', isAssumed: true, gaps };
  }
  if (user !== undefined) return { user, basis: 'named' };
  const isOfRoot = owner === 'root' && isRunByRoot(file, mode);
  if (service !== undefined || isOfRoot || program.runsAsRoot) return { user: 'root', basis: 'named' };
  return { user: host.login, basis: program.reload === 'rerun' ? 'login' : 'guess', isAssumed: true };
}

/** The account that is seen to start the client: in the user's shell, from a unit, or as a process. */
function findStarter(host: ClientHost, client: Client, owner: string): Choice | undefined {
  const { config, shell, launch, usualAccount = 'root' } = client;
  const shellUser = getShellUser(shell);
  if (shellUser !== undefined) {
    const isCommand = config.program.reload === 'rerun' && shellUser !== 'root';
    return { user: shellUser, basis: isCommand ? 'login' : 'named' };
  }
  if (shell?.untestedUser !== undefined) {
    const gap = t`${host.login} cannot test access as ${shell.untestedUser}. Run this check as root.`;
    return { user: host.login, basis: 'guess', gaps: [gap] };
  }
  if (launch?.user === undefined) return undefined;
  // Any account can start a process that names the file, and must not get the client's new key that way.
  const isExpected = ['root', host.login, owner, getName(usualAccount)].includes(getName(launch.user));
  return { user: launch.user, basis: launch.kind === 'unit' || isExpected ? 'named' : 'process' };
}
