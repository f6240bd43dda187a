/**
 * The password with which Patroni logs in to etcd. Patroni gets it before authentication is enabled, so until then its
 * hosts are the only place where another computer can find it.
 *
 * Guard: a new password is made only if neither this computer, nor Patroni's hosts, nor etcd has one.
 */
import { parse } from 'yaml';
import { WizardError } from '../../../base/errors.ts';
import { t } from '../../../base/language.ts';
import { isObject } from '../../../base/objects.ts';
import { quoteAll } from '../../../base/quote.ts';
import { registerSecret } from '../../../base/secrets/known.ts';
import { hasOtherPassword } from '../../../etcd-client/users.ts';
import type { ClientAccess } from '../../../frontends/io.ts';
import { askWithQuorum } from '../../../health/wait.ts';
import { readHostFile } from '../../../hosts/read-file.ts';
import type { Transport } from '../../../hosts/transport.ts';
import { hasLimitedClients } from '../../../profile/client-access.ts';
import type { Profile } from '../../../profile/schema.ts';
import { withSavedTarget } from '../../../runner/saved-target.ts';
import { generatePassword } from '../../../state/clients.ts';
import { getSectionFile } from '../render/patroni.ts';

type Run = Pick<ClientAccess, 'io' | 'profile' | 'profileName' | 'state'>;

/** An anonymous client's certificate has no common name, so it logs in to etcd with a password. */
export const hasLogin = ({ certificates }: Profile, kind: string, client: string | undefined): boolean =>
  kind === 'patroni' && certificates.clients.some((each) => each.commonName === client && each.anonymous);

/** @throws WizardError if the host fails */
export async function readInstalledPassword(
  { io, profile }: Pick<Run, 'io' | 'profile'>,
  client: string,
  transport: Transport,
): Promise<string | undefined> {
  const options = { privileged: true, signal: io.signal, label: t`inspect the client` };
  const { username, password } = parseSection((await readHostFile(transport, getSectionFile(profile), options)) ?? '');
  if (username !== client || typeof password !== 'string' || !/^\P{Cc}{1,4096}$/u.test(password)) return undefined;
  registerSecret(password);
  return password;
}

function parseSection(text: string): Record<string, unknown> {
  try {
    const section: unknown = parse(text, { logLevel: 'error' })?.etcd3;
    return isObject(section) ? section : {};
  } catch {
    // The parser's message would quote the file.
    return {};
  }
}

/**
 * Chooses the password for a run: the one that etcd accepts, then that of the hosts, then this computer's. It saves
 * nothing.
 * @param hosts the connections to Patroni's hosts; undefined for one that was not reached
 * @param isServing etcd can be asked
 * @returns undefined if a password may be in use that this computer cannot get
 */
export async function choosePassword(
  run: Run,
  client: string,
  hosts: readonly (Transport | undefined)[],
  isServing: boolean,
): Promise<string | undefined> {
  const saved = await run.state.clients.findPassword(client);
  const answers = await Promise.allSettled(
    hosts.map((each) => (each ? readInstalledPassword(run, client, each) : Promise.reject())),
  );
  const installed = answers.flatMap((each) => (each.status === 'fulfilled' ? [each.value] : []));
  if (saved !== undefined && installed.every((each) => each === saved)) return saved;
  const preferred = installed.includes(saved) ? [saved, ...installed] : [...installed, saved];
  const candidates = [...new Set(preferred)].filter((each) => each !== undefined);
  if (candidates.length === 0 && installed.length === hosts.length) candidates.push(generatePassword());
  if (!isServing) return candidates[0];
  for (const candidate of candidates) if (!(await isRefused(run, client, candidate))) return candidate;
  return undefined;
}

async function isRefused({ io, profile, profileName }: Run, client: string, password: string): Promise<boolean> {
  if (!hasLimitedClients(profile)) return false;
  return withSavedTarget(io, profile, profileName, (target) =>
    askWithQuorum(target, async (etcd) => (await etcd.usesAuth()) && hasOtherPassword(etcd, client, password)),
  );
}

export const createPasswordError = ({ profileName }: Run, client: string): WizardError =>
  new WizardError('state', t`This computer does not have the password of etcd user ${client}.`, {
    why: t`It is on Patroni’s hosts, and in clients/${client}.password in the state folder of the computer that installed it.`,
    next: [
      t`Copy that file to this computer’s state folder, or start those hosts. If the password is lost, set a new one:`,
      quoteAll(['etcd-wizard', 'handoff', 'patroni', profileName, '--install']),
    ],
  });
