/** Writes steps as commands for this computer. Certificates and requests pass through a work folder on each machine. */

import { cleanLine } from '../../../base/clean.ts';
import { t } from '../../../base/language.ts';
import { quote } from '../../../base/quote.ts';
import { formatOnHost, type HostLogin, listRouteOptions, toRootCommands } from '../../../hosts/service-commands.ts';
import type { MemberEvidence } from '../../evidence.ts';
import { findMember } from '../../queries.ts';
import type { FixStep } from '../../types.ts';
import { type Cluster, NoStepsError } from './change.ts';

/** A step with the commands as its host runs them. */
export interface HostStep {
  host: string;
  text: string;
  commands: string[];
  /** Files in the work folder. */
  reads?: string[];
  writes?: string[];
}

/** Uses double quotes, which stay legible inside the single quotes around a remote command. */
export function toWord(text: string): string {
  if (cleanLine(text) !== text) throw new NoStepsError(t`A name or path contains control characters.`);
  // An interactive shell expands "!" in double quotes.
  if (quote(text) === text || text.includes('!')) return quote(text);
  return `"${text.replace(/["$`\\]/g, '\\$&')}"`;
}

/** This computer's own files need no root. */
export const asRoot = (member: MemberEvidence | undefined, command: string): string =>
  member?.facts === undefined ? command : toRootCommands(member.facts, [command]).join('');

/** The time in its name keeps a second run from replacing the copy. */
export const backUp = (path: string, copy = path): string => `cp -p ${toWord(path)} ${toWord(copy)}.$(date +%s).bak`;

const nameFolder = ({ stamp }: Cluster): string => `etcd-fix-${stamp}`;
export const locateFolder = (cluster: Cluster): string => `~/${nameFolder(cluster)}`;

/** Member names come from the hosts, and may be anything. */
export function toFileName({ evidence }: Cluster, host: string): string {
  if (/^[a-z\d][a-z\d.-]{0,62}$/.test(host)) return host;
  return `host_${evidence.members.findIndex(({ name }) => name === host) + 1}`;
}

function findLogin({ evidence }: Cluster, host: string): HostLogin | undefined {
  const { login, facts } = findMember(evidence, host) ?? {};
  return facts?.isThisComputer ? undefined : login;
}

/** A remote step runs in the work folder. The user's own shell stays where it is. */
export const inFolder = (cluster: Cluster, host: string, file: string): string =>
  findLogin(cluster, host) === undefined ? `${locateFolder(cluster)}/${file}` : file;

export function formatSteps(steps: readonly HostStep[], cluster: Cluster): FixStep[] {
  const folder = nameFolder(cluster);
  const makeFolder = `mkdir -p ~/${folder}`;
  return steps.map(({ host, text, commands, reads = [], writes = [] }) => {
    if (commands.length === 0) return { host, text };
    const login = findLogin(cluster, host);
    const setup = writes.length > 0 ? [makeFolder] : [];
    if (login === undefined) return { host, text, command: [...setup, ...commands].join(' &&\n') };

    if (reads.length + writes.length > 0) setup.push(`cd ~/${folder}`);
    const own = [...setup, ...commands];
    const elsewhere = steps.filter((step) => step.host !== host);
    const { scp, target } = describeCopy(login);
    const parts = [formatOnHost(login, [`\n  ${own.join(' &&\n  ')}\n`])];
    if (reads.some((file) => elsewhere.some((step) => step.writes?.includes(file))))
      parts.unshift(`${scp} -r ~/${folder} ${quote(`${target}:`)}`);
    // By name, so that a host cannot replace the files of another.
    const results = writes.filter((file) => elsewhere.some((step) => step.reads?.includes(file)));
    if (results.length > 0)
      parts.push(makeFolder, ...results.map((file) => `${scp} ${quote(`${target}:${folder}/${file}`)} ~/${folder}`));
    return { host, text, command: parts.join(' &&\n') };
  });
}

function describeCopy({ address, ssh }: HostLogin): { scp: string; target: string } {
  const { user, host = address, port } = ssh;
  const name = host.includes(':') ? `[${host}]` : host;
  return {
    scp: ['scp', ...listRouteOptions(ssh), ...(port === undefined ? [] : ['-P', port])].join(' '),
    target: user === undefined ? name : `${user}@${name}`,
  };
}
