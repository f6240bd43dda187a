/** Refuses logins to hosts that a thief may have. Even a login that changes nothing would hand over the SSH and sudo passwords. */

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
  why: string;
  /** How to remove it, or let it back in. */
  next: string[];
}

interface Login extends Pick<ProfileHost, 'name' | 'address'> {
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
  const found = withheld.find((host) => isSameHost(login, host)) ?? (await findAt(target, withheld, options));
  if (found) {
    const what = t`${name} gets no login, because it may have been stolen.`;
    throw new WizardError('host-withheld', what, { host: name, why: found.why, next: found.next });
  }
  for (const bastion of await listBastions(target, options)) {
    const behind = await findAt(bastion, withheld, options);
    if (behind === undefined) continue;
    throw new WizardError('host-withheld', t`${name} is behind a jump host that may have been stolen.`, {
      host: name,
      why: behind.why,
      next: [t`Choose another jump host: ssh.jump in the profile, or ProxyJump in ~/.ssh/config.`],
    });
  }
}

/** A member that has moved would be recognized by its host key, and get a login without any question. */
function isSameHost({ name, address, lastSeen }: Login, host: WithheldHost): boolean {
  if (name !== host.name) return false;
  return address === host.address || (host.isMember && lastSeen?.address === host.address);
}

async function findAt(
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

/** A login by name may lead through a forwarded port, so the host's own address counts with the default port as well. */
async function listEndpoints({ name, address, ssh }: WithheldHost, options: TargetOptions): Promise<Endpoint[]> {
  const asGiven = { hostname: ssh.host ?? address, port: ssh.port ?? 22 };
  const login = await resolveTarget(name, address, ssh, options).catch(() => asGiven);
  if (login.hostname === address) return [login];
  return [login, { hostname: address, port: login.port }, { hostname: address, port: 22 }];
}

const normalizeName = (name: string): string => (isIP(name) ? normalizeIp(name) : name.toLowerCase());
