/**
 * Lists the hosts that this computer knows from ~/.ssh/config, known_hosts and its network. The wizard offers them for
 * selection.
 */

import { isIP } from 'node:net';
import { userInfo } from 'node:os';
import { join } from 'node:path';
import pLimit from 'p-limit';
import { cleanLine } from '../../base/clean.ts';
import { asWizardError } from '../../base/errors.ts';
import { t } from '../../base/language.ts';
import { MAX_BYTES, MAX_COUNT } from '../../base/limits.ts';
import { explainFileError, readUtf8, type UnreadableFileError } from '../../base/regular-file.ts';
import type { CommandIo } from '../../frontends/io.ts';
import { listPlainNames, parseKnownHosts } from '../../hosts/known-hosts.ts';
import { resolveAddresses } from '../../hosts/resolve.ts';
import { listHostAliases } from '../../hosts/ssh-config-file.ts';
import { resolveTarget } from '../../hosts/ssh-target.ts';
import { isDnsName, MEMBER_NAME } from '../../profile/names.ts';
import { pickReachableAddress } from '../../wizard/host-lines.ts';
import type { ImportableHost, ImportableHosts } from '../../wizard/import.ts';
import { listNearbyHosts } from './nearby-hosts.ts';

const PARALLEL_ALIASES = 8;
/** Code hosting services, which are in most known_hosts files. */
const CODE_HOSTS = /(^|\.)(github|gitlab|bitbucket|codeberg|azure)\./i;

/** Never rejects: files that cannot be read are reported as warnings. */
export async function listImportableHosts(
  { environment, paths }: Pick<CommandIo, 'environment' | 'paths'>,
  listNearby = listNearbyHosts,
): Promise<ImportableHosts> {
  const home = environment.HOME ?? userInfo().homedir;
  const [config, known, nearby] = await Promise.all([
    readSshConfig(home, environment).catch((thrown: unknown) => ({
      hosts: [],
      warnings: [cleanLine(explainFileError(thrown).why)],
    })),
    readKnownHosts([join(home, '.ssh', 'known_hosts'), paths.knownHosts]),
    listNearby(environment),
  ]);
  const hosts = [...config.hosts, ...known.hosts, ...nearby];
  const fileWarnings = [...config.warnings, ...known.warnings];
  return {
    hosts,
    warnings:
      hosts.length === 0 && fileWarnings.length === 0 ? [t`No other known hosts on this computer.`] : fileWarnings,
  };
}

async function readSshConfig(home: string, environment: NodeJS.ProcessEnv): Promise<ImportableHosts> {
  const aliases = listHostAliases(home);
  const results = await pLimit(PARALLEL_ALIASES).map(aliases.slice(0, MAX_COUNT.sshAliases), (alias) =>
    readAlias(alias, environment).catch((thrown: unknown) => asWizardError(thrown).message),
  );
  if (aliases.length > MAX_COUNT.sshAliases)
    results.push(
      t`Only the first ${MAX_COUNT.sshAliases} hosts of your SSH configuration are listed. Type the others.`,
    );
  // A result is a host, a warning (a string), or undefined for a Git server.
  return {
    hosts: results.filter((each) => typeof each === 'object'),
    warnings: [...new Set(results.filter((each) => typeof each === 'string').map(cleanLine))],
  };
}

/**
 * Resolves an alias. The profile stores the alias itself, so that its user, port, keys and bastion apply on every
 * connection.
 * @returns the host, a warning if it cannot be used, or undefined for a Git server
 */
async function readAlias(alias: string, environment: NodeJS.ProcessEnv): Promise<ImportableHost | string | undefined> {
  if (isIP(alias) === 0 && !isDnsName(alias)) return t`"${alias}" in ~/.ssh/config cannot be used as a host name.`;
  const { hostname, port, user, jump } = await resolveTarget(alias, alias, { host: alias }, { environment });
  if (user === 'git') return undefined;
  const isName = isIP(hostname) === 0;
  const address = isName ? pickReachableAddress(await resolveAddresses(hostname)) : hostname;
  if (address === undefined)
    return t`${alias}: ${hostname} does not resolve to an address that other hosts can reach; add it as ${alias}=10.0.11.1.`;
  const localUser = environment.USER ?? userInfo().username;
  return {
    from: '~/.ssh/config',
    ...(jump.length > 0 && { through: jump.join(', ') }),
    host: {
      name: toMemberName(alias),
      address,
      dnsNames: isName && hostname.includes('.') && isDnsName(hostname) ? [hostname] : [],
      // Only a user and port that differ from ssh's defaults are stored.
      ssh: { host: alias, ...(user !== localUser && { user }), ...(port !== 22 && { port }) },
    },
  };
}

interface KnownHosts {
  byAddress: Map<string, { port: number; names: Set<string> }>;
  /** Names whose entry has no IP address. */
  withoutAddress: Set<string>;
  /** The number of entries whose names are hashed. */
  hashed: number;
}

function addEntry(knownHosts: KnownHosts, entry: ReturnType<typeof parseKnownHosts>[number]): void {
  // A marker stands for a CA or a revoked key, not for a host.
  if (entry.marker !== undefined) return;
  // Hashed names start with "|1|".
  if (entry.names.startsWith('|')) knownHosts.hashed++;
  const plainNames = listPlainNames(entry);
  if (plainNames.some(({ name }) => CODE_HOSTS.test(name))) return;
  const addresses = plainNames.filter(({ name }) => isIP(name) !== 0);
  const names = plainNames.map(({ name }) => name).filter((name) => isDnsName(name));
  if (addresses.length === 0) for (const name of names) knownHosts.withoutAddress.add(name);
  for (const { name: address, port } of addresses) {
    const host = knownHosts.byAddress.get(address) ?? { port, names: new Set() };
    for (const name of names) host.names.add(name);
    knownHosts.byAddress.set(address, host);
  }
}

async function readKnownHosts(files: readonly string[]): Promise<ImportableHosts> {
  const knownHosts: KnownHosts = { byAddress: new Map(), withoutAddress: new Set(), hashed: 0 };
  const warnings: string[] = [];
  for (const file of files) {
    const text = await readUtf8(file, MAX_BYTES.settings).catch((error: UnreadableFileError) => {
      if (error.failure !== 'missing') warnings.push(cleanLine(`${file}: ${error.message}`));
      return '';
    });
    for (const entry of parseKnownHosts(text, file)) addEntry(knownHosts, entry);
  }
  const { byAddress, withoutAddress, hashed } = knownHosts;
  if (hashed > 0)
    warnings.push(
      hashed === 1
        ? t`1 entry in known_hosts is hashed, so its host name cannot be read.`
        : t`${hashed} entries in known_hosts are hashed, so their host names cannot be read.`,
    );
  if (withoutAddress.size > 0)
    warnings.push(
      t`Listed in known_hosts without an address: ${[...withoutAddress].slice(0, 5).map(cleanLine).join(', ')}${withoutAddress.size > 5 ? ', …' : ''}. Type a name to resolve it.`,
    );
  const hosts = [...byAddress].map(
    ([address, { port, names }]): ImportableHost => ({
      from: 'known_hosts',
      host: {
        name: toMemberName([...names][0] ?? ''),
        address,
        dnsNames: [...names].filter((name) => name.includes('.')),
        ssh: port === 22 ? {} : { port },
      },
    }),
  );
  return { hosts, warnings };
}

/** Empty if the text gives no valid name; the host list then generates one. */
function toMemberName(text: string): string {
  const [first = ''] = isIP(text) === 0 ? text.split('.') : [];
  return MEMBER_NAME.test(first) ? first : '';
}
