/** Resolves how to log in to a host: from the profile's settings, then ~/.ssh/config, then ssh's defaults. */

import { existsSync } from 'node:fs';
import { hostname, userInfo } from 'node:os';
import { isAbsolute, join, resolve, sep } from 'node:path';
import { WizardError } from '../base/errors.ts';
import { t } from '../base/language.ts';
import { quoteAll } from '../base/quote.ts';
import { isWindows } from '../base/system.ts';
import type { SshSettings } from '../profile/schema.ts';
import { listOwnAddresses } from './own-addresses.ts';
import type { HostLogin } from './service-commands.ts';
import { readSshConfig, splitPaths } from './ssh-config.ts';
import type { AnswerKeyOffer } from './transport.ts';

export interface IdentityFile {
  path: string;
  /** Keys named by the profile must be usable, the others may be missing. */
  from: 'profile' | 'config' | 'default';
}

export interface SshTarget {
  /** Member name, or the name of a bastion. */
  host: string;
  /** The address and SSH settings from which this target was resolved. */
  login?: HostLogin;
  hostname: string;
  port: number;
  user: string;
  /** Neither the profile nor the SSH configuration names another user than the local one, which may be wrong. */
  isUserAssumed: boolean;
  identityFiles: IdentityFile[];
  /** Use only the identity files, no other keys of the agent. */
  identitiesOnly: boolean;
  /** Socket of the SSH agent. */
  agent: string | undefined;
  /** ~/.ssh/config names a user certificate. */
  hasCertificate: boolean;
  /**
   * Holds password prompts back while the ssh program may still log in with a key that ssh2 cannot use. The login
   * sets `areHeldBack` if it skipped a prompt for that reason.
   */
  prompts?: { hasSshOnlyKey: () => Promise<boolean>; areHeldBack: boolean };
  /** Receives the user's answer to the offer, at the password prompt, to install an SSH key. Absent for bastions. */
  answerKeyOffer?: AnswerKeyOffer;
  /** Awaited before an SSH or sudo password is asked for or sent. Rejects for a withheld host. Absent for bastions. */
  beforePassword?: () => Promise<void>;
  /** A public key, in base64, that is not offered. Absent for bastions. */
  excludedKey?: string | undefined;
  /** Bastions in the order of connection. */
  jump: string[];
  /** Name and port under which known_hosts is searched. */
  knownHostsHost: string;
  knownHostsPort: number;
  knownHostsFiles: string[];
  /** Lists keys that no host may have. */
  revokedKeysFile?: string;
  /** The parts of the SSH configuration that were skipped, a sentence each. */
  notes: string[];
}

export interface TargetOptions {
  environment: NodeJS.ProcessEnv;
}

/**
 * Whether the login would only lead to the current user on this computer. No SSH server, host key or password is needed
 * then.
 */
export const isOwnLogin = (
  { hostname, port, user, jump }: Pick<SshTarget, 'hostname' | 'port' | 'jump'> & Pick<SshSettings, 'user'>,
  { environment }: TargetOptions,
): boolean =>
  port === 22 &&
  jump.length === 0 &&
  listOwnAddresses().includes(hostname) &&
  (user === undefined || user === (environment.USER ?? userInfo().username));

/** ssh tries these without any configuration. */
export const DEFAULT_KEYS = ['id_ed25519', 'id_ecdsa', 'id_rsa'] as const;
/** All default keys of ssh, also those of types that only the ssh program can use. */
const ALL_DEFAULT_KEYS = [...DEFAULT_KEYS, 'id_ed25519_sk', 'id_ecdsa_sk', 'id_xmss', 'id_dsa'];

/**
 * @param host member name, for messages
 * @param address used unless the settings name another host
 * @throws WizardError `bad-input` for settings that cannot work
 */
export async function resolveTarget(
  host: string,
  address: string,
  settings: SshSettings,
  options: TargetOptions,
): Promise<SshTarget> {
  const { environment } = options;
  const alias = settings.host ?? address;
  if (alias.startsWith('-')) throw new WizardError('bad-input', t`"${alias}" is not a valid hostname.`, { host });
  const config = await readSshConfig({ alias, user: settings.user, port: settings.port }, environment);
  const home = environment.HOME ?? userInfo().homedir;
  const localUser = environment.USER ?? userInfo().username;
  const { values } = config;
  const targetName = (values.get('hostname') ?? alias).replaceAll('%h', alias).replaceAll('%%', '%');
  const port = settings.port ?? (Number(values.get('port')) || 22);
  const hostKeyAlias = values.get('hostkeyalias');
  const target: SshTarget = {
    host,
    login: { address, ssh: settings },
    hostname: targetName,
    port,
    user: settings.user ?? values.get('user') ?? localUser,
    isUserAssumed: settings.user === undefined && (values.get('user') ?? localUser) === localUser,
    identityFiles: [],
    identitiesOnly: isOn(values.get('identitiesonly')),
    agent: undefined,
    hasCertificate: values.has('certificatefile'),
    jump: splitHops(settings.jump ?? values.get('proxyjump')),
    // As in ssh's load_hostkeys, a HostKeyAlias replaces both host and port.
    knownHostsHost: hostKeyAlias ?? targetName,
    knownHostsPort: hostKeyAlias === undefined ? port : 22,
    knownHostsFiles: [],
    notes: config.notes,
  };
  const proxyCommand = values.get('proxycommand') ?? 'none';
  const hasJumpSetting = settings.jump !== undefined || values.has('proxyjump');
  if (!hasJumpSetting && proxyCommand !== 'none') {
    throw new WizardError(
      'unsupported',
      t`${host} is reached through a ProxyCommand, which etcd-wizard does not run.`,
      {
        host,
        why: t`Your SSH configuration has "ProxyCommand ${proxyCommand}" for ${alias}.`,
        next: [t`Use ProxyJump instead, or set the bastion in the profile: ssh: { jump: user@bastion }`],
      },
    );
  }
  const expand = (path: string) => expandPath(path, { home, localUser, alias, target, environment });
  target.agent = resolveAgent(values.get('identityagent'), environment, expand);
  target.identityFiles = listIdentityFiles(settings, config.identityFiles.map(expand), target, home, expand);
  const sshFolder = join(home, '.ssh');
  const listFiles = (keyword: string, defaults: string[]) => {
    const value = values.get(keyword);
    if (value === undefined) return defaults;
    return value === 'none' ? [] : splitPaths(value, expand);
  };
  const revokedKeysFile = values.get('revokedhostkeys');
  if (revokedKeysFile !== undefined && revokedKeysFile !== 'none') target.revokedKeysFile = expand(revokedKeysFile);
  target.knownHostsFiles = [
    ...listFiles('userknownhostsfile', [join(sshFolder, 'known_hosts'), join(sshFolder, 'known_hosts2')]),
    ...listFiles('globalknownhostsfile', ['/etc/ssh/ssh_known_hosts', '/etc/ssh/ssh_known_hosts2']),
  ];
  return target;
}

/**
 * Parses one jump host, `[user@]host[:port]`. The host may be an alias from ~/.ssh/config.
 * @throws WizardError `usage` for `user:password@host`, before any program gets it as an argument
 */
export function parseHop(hop: string): { host: string; user?: string; port?: number } {
  if (/^[^@[]*:.*@./s.test(hop.replace(/^ssh:\/\//i, '')))
    throw new WizardError('usage', t`This is not a valid login name.`, {
      why: t`Expected user@host, host or user@host:port. Do not include a password; you will be prompted for it.`,
    });
  const [, user, bracketedIpv6, name, bareIpv6, port] = HOP.exec(hop) ?? [];
  const host = bracketedIpv6 ?? name ?? bareIpv6;
  // Refuses a host that ssh would read as an option, and a short number, which the system reads as an address: 4 is
  // 0.0.0.4.
  if (!host || /^-|\s|^\d+(\.\d+){0,2}$/.test(host))
    throw new WizardError('bad-input', t`"${hop}" is not a valid bastion.`, { why: t`Expected [user@]host[:port].` });
  return { host, ...(user && { user }), ...(port && { port: Number(port) }) };
}

/** `[ssh://][user@]host[:port]`, where the host is an IPv6 address in brackets, a name, or a bare IPv6 address. */
const HOP = /^(?:ssh:\/\/)?(?:([^@]+)@)?(?:\[([^\]]+)\]|([^:]+)|([0-9a-f:]+:[0-9a-f:]*))(?::(\d+))?\/?$/i;

/** `10.0.11.1:22`, `[fd00::1]:22`. */
export function formatEndpoint(target: Pick<SshTarget, 'hostname' | 'port'>): string {
  return target.hostname.includes(':') ? `[${target.hostname}]:${target.port}` : `${target.hostname}:${target.port}`;
}

/** The command to try the connection manually, with a terminal if it runs a command. */
export function formatSshCommand(target: SshTarget, ...command: string[]): string {
  const jump = target.jump.length > 0 ? ['-J', target.jump.join(',')] : [];
  // The resolved address no longer matches an alias in ~/.ssh/config, so its keys are named, too.
  const keys = target.identityFiles.flatMap(({ path, from }) => (from === 'default' ? [] : ['-i', path]));
  const tty = command.length > 0 ? ['-t'] : [];
  return `ssh ${quoteAll([...tty, ...keys, ...jump, '-p', String(target.port), `${target.user}@${target.hostname}`, ...command])}`;
}

const isOn = (value: string | undefined): boolean => value === 'yes' || value === 'true';

const splitHops = (jump: string | undefined): string[] =>
  jump === undefined || jump.toLowerCase() === 'none' ? [] : jump.split(',').map((hop) => hop.trim());

function listIdentityFiles(
  settings: SshSettings,
  configured: readonly string[],
  { identitiesOnly }: SshTarget,
  home: string,
  expand: (path: string) => string,
): IdentityFile[] {
  const defaults = DEFAULT_KEYS.map((name) => join(home, '.ssh', name));
  // `ssh -G` lists the default keys as if they were configured, RSA first; here they come last, in the
  // order of DEFAULT_KEYS.
  const isDefault = (path: string) => ALL_DEFAULT_KEYS.some((name) => path === join(home, '.ssh', name));
  const files: IdentityFile[] = [];
  const add = (path: string, from: IdentityFile['from']) => {
    if (!files.some((file) => file.path === path)) files.push({ path, from });
  };
  if (settings.identityFile !== undefined) add(expand(settings.identityFile), 'profile');
  for (const path of configured) if (!isDefault(path)) add(path, 'config');
  const hasNamedKey = settings.identityFile !== undefined || configured.length > 0;
  const triesAllDefaults = !identitiesOnly || !hasNamedKey;
  for (const path of defaults) if (triesAllDefaults || configured.includes(path)) add(path, 'default');
  return files;
}

/** Where the agent of Windows' own OpenSSH listens if it runs. */
export const WINDOWS_AGENT = '\\\\.\\pipe\\openssh-ssh-agent';

/** IdentityAgent: none, SSH_AUTH_SOCK, $VARIABLE or a path; else the environment's agent. */
function resolveAgent(
  identityAgent: string | undefined,
  environment: NodeJS.ProcessEnv,
  expand: (path: string) => string,
): string | undefined {
  if (identityAgent === 'none') return undefined;
  if (identityAgent === undefined || identityAgent === 'SSH_AUTH_SOCK')
    return environment.SSH_AUTH_SOCK || (isWindows() ? WINDOWS_AGENT : undefined);
  if (identityAgent.startsWith('$') && !identityAgent.startsWith('${'))
    return environment[identityAgent.slice(1)] || undefined;
  return expand(identityAgent);
}

/** The ssh of Git Bash writes C:\Users as /c/Users. */
const GIT_BASH_DRIVE = /^\/([a-z])(?=\/)/i;

interface Tokens {
  home: string;
  localUser: string;
  alias: string;
  target: SshTarget;
  environment: NodeJS.ProcessEnv;
}

/** `~`, `${VARIABLE}` and the %-tokens of ssh_config(5); a relative path is relative to the current folder, as in ssh. */
function expandPath(path: string, { home, localUser, alias, target, environment }: Tokens): string {
  // `ssh -G` has expanded some paths; a "%" that is left there belongs to the name.
  if (isAbsolute(path) && existsSync(path)) return path;
  const tokens: Record<string, string> = {
    '%': '%',
    d: home,
    h: target.hostname,
    i: String(process.getuid?.()),
    k: target.knownHostsHost || target.hostname,
    L: hostname().split('.')[0] ?? '',
    l: hostname(),
    n: alias,
    p: String(target.port),
    r: target.user,
    u: localUser,
  };
  const filled = (isWindows() ? path.replace(GIT_BASH_DRIVE, '$1:') : path)
    // Written so in the defaults of Windows' ssh.
    .replace(/^__PROGRAMDATA__/, () => environment.PROGRAMDATA ?? 'C:\\ProgramData')
    .replace(/\$\{(\w+)\}/g, (whole, name: string) => environment[name] ?? whole)
    .replace(/%(.)/g, (whole, token: string) => tokens[token] ?? whole);
  if (filled === '~') return home;
  if (filled.startsWith('~/') || filled.startsWith(`~${sep}`)) return join(home, filled.slice(2));
  return isAbsolute(filled) ? filled : resolve(filled);
}
