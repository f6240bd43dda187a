/** Decides with whose rights a client's certificates and keys are used. */
import { t } from '../../../base/language.ts';
import type { ClientAccount, ClientTest } from '../../client/evidence.ts';
import type { ClientHost, ClientUse } from './host.ts';

const RUN_BY_ROOT = /^\/root\/|^\/etc\/(?:cron\.\w+ly|periodic)\/|\/systemd\/system\//;

type Client = Pick<ClientTest, 'config' | 'file' | 'service'> & Pick<ClientUse, 'usualAccount'>;

/** @param given the account, if the caller knows it */
export async function findAccount(
  host: ClientHost,
  client: Client,
  given: string | undefined,
): Promise<{ account: ClientAccount; gaps: string[] }> {
  const { user, basis, gaps = [] }: Choice = given ? { user: given, basis: 'named' } : await chooseUser(host, client);
  const name = getName(user);
  return { account: { name, basis, ids: name === 'root' ? undefined : await host.findIds(user) }, gaps };
}

interface Choice {
  /** "name" or "name:group". */
  user: string;
  basis: ClientAccount['basis'];
  gaps?: string[];
}

const getName = (user: string): string => user.replace(/:.*/, '').replace(/^0$/, 'root');

const isRunByRoot = (file: string | undefined, mode: number): boolean =>
  (mode & 0o044) === 0 || RUN_BY_ROOT.test(file ?? '');

/** The account whose shell runs a script. It expands `~` before sudo changes the user. */
export async function findScriptUser(host: ClientHost, file: string | undefined): Promise<string> {
  const { owner = host.login, mode = 0o644 } = file === undefined ? {} : await host.findOwner(file);
  return owner !== 'root' || isRunByRoot(file, mode) ? owner : host.login;
}

async function chooseUser(host: ClientHost, client: Client): Promise<Choice> {
  const { config, file, service, usualAccount } = client;
  // A container may run beside a service of the same program.
  if (service?.user !== undefined && getName(config.user ?? service.user) === service.user)
    return { user: `${service.user}:${service.group ?? ''}`, basis: 'named' };
  const { owner = host.login, mode = 0o644 } = file === undefined ? {} : await host.findOwner(file);
  const { user, program } = config;
  const name = getName(user ?? 'root');
  // A second configuration of a program is usually for the same account, unless another account has written it.
  if (user === undefined && usualAccount !== undefined && ['root', getName(usualAccount)].includes(owner))
    return { user: usualAccount, basis: 'named' };
  // The owner of a file chooses its key and its server, and must not gain another account's rights that way.
  if (!['root', host.login, name].includes(owner) && (await host.findIds(owner))?.uid !== name) {
    const gaps = name === 'root' ? [] : [t`Access was tested as ${owner}, who owns these settings, not as ${name}.`];
    return { user: owner, basis: 'guess', gaps };
  }
  if (user !== undefined) return { user, basis: 'named' };
  const isOfRoot = owner === 'root' && isRunByRoot(file, mode);
  if (service !== undefined || isOfRoot || program.runsAsRoot) return { user: 'root', basis: 'named' };
  return { user: host.login, basis: program.reload === 'rerun' ? 'login' : 'guess' };
}
