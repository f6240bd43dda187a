/**
 * Guard: a host that may have been stolen is "withheld", and gets no login. Even a login that changes nothing would
 * hand the SSH and sudo passwords to the thief. Every SSH connection passes `assertNotWithheld`, through connect.ts;
 * test/rules.test.ts keeps it so.
 */

import { isIP } from 'node:net';
import { WizardError } from '../base/errors.ts';
import { t } from '../base/language.ts';
import { normalizeIp } from '../pki/ip.ts';
import type { ProfileHost } from '../profile/schema.ts';
import { listBastions } from './bastions.ts';
import { resolveAddresses } from './resolve.ts';
import { resolveTarget, type SshTarget, type TargetOptions } from './ssh-target.ts';

export interface WithheldHost extends Pick<ProfileHost, 'name' | 'address' | 'ssh'> {
  /** It is still in its cluster's profile. Otherwise, a successor may have its name. */
  isMember: boolean;
  /** The reason why the host is withheld, for the error. */
  why: string;
  /** How to remove it, or let it back in. */
  next: string[];
}

interface Login extends Pick<ProfileHost, 'name' | 'address'> {
  /** The address at which the host was last reached, which may be an earlier one. */
  lastSeen?: { address: string };
}

type Endpoint = Pick<SshTarget, 'hostname' | 'port'>;

/**
 * Recognizes a host by its address and SSH port, as known_hosts does. Host keys cannot decide, because cloned hosts share theirs.
 * @throws WizardError `host-withheld` if the target or one of its jump hosts is withheld
 */
export async function assertNotWithheld(
  login: Login,
  target: SshTarget,
  withheld: readonly WithheldHost[],
  options: TargetOptions,
): Promise<void> {
  if (withheld.length === 0) return;
  const { name } = login;
  const withheldHost =
    withheld.find((host) => isSameHost(login, host)) ?? (await findWithheldAt(target, withheld, options));
  if (withheldHost) {
    const what = t`${name} gets no login, because it may have been stolen.`;
    throw new WizardError('host-withheld', what, { host: name, why: withheldHost.why, next: withheldHost.next });
  }
  for (const bastion of await listBastions(target, options)) {
    const withheldBastion = await findWithheldAt(bastion, withheld, options);
    if (withheldBastion === undefined) continue;
    throw new WizardError('host-withheld', t`${name} is behind a jump host that may have been stolen.`, {
      host: name,
      why: withheldBastion.why,
      next: [t`Choose another jump host: ssh.jump in the profile, or ProxyJump in ~/.ssh/config.`],
    });
  }
}

/**
 * Matches by name and address. A member also matches by its last known address, because after a move its host key would
 * get it a login without any question.
 */
function isSameHost({ name, address, lastSeen }: Login, host: WithheldHost): boolean {
  if (name !== host.name) return false;
  return address === host.address || (host.isMember && lastSeen?.address === host.address);
}

async function findWithheldAt(
  target: SshTarget,
  withheld: readonly WithheldHost[],
  options: TargetOptions,
): Promise<WithheldHost | undefined> {
  const resolved = isIP(target.hostname) ? [] : await resolveAddresses(target.hostname);
  const names = [target.hostname, ...resolved].map(normalizeName);
  const isTarget = ({ hostname, port }: Endpoint) => port === target.port && names.includes(normalizeName(hostname));
  for (const host of withheld) {
    if ((await listEndpoints(host, options)).some(isTarget)) return host;
  }
  return undefined;
}

/**
 * The addresses and SSH ports of a withheld host. Its SSH settings may lead through a forwarded port, so its own
 * address counts too, also with port 22.
 */
async function listEndpoints({ name, address, ssh }: WithheldHost, options: TargetOptions): Promise<Endpoint[]> {
  const unresolvedEndpoint = { hostname: ssh.host ?? address, port: ssh.port ?? 22 };
  const login = await resolveTarget(name, address, ssh, options).catch(() => unresolvedEndpoint);
  if (login.hostname === address) return [login];
  return [login, { hostname: address, port: login.port }, { hostname: address, port: 22 }];
}

const normalizeName = (name: string): string => (isIP(name) ? normalizeIp(name) : name.toLowerCase());
