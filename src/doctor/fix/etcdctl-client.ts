/** Gives the catalog's etcdctl commands the cluster's endpoints and the client's files. */

import { isPowerShell } from '../../base/system.ts';
import type { Evidence } from '../evidence.ts';

/**
 * Quotes a value and returns a marker that stands for it until the command is complete. Later replacements thus cannot
 * match inside the value.
 */
export type Slot = (value: string) => string;

const CONNECTION_FLAG = / --(endpoints|cacert|cert|key)[= ](\S+)/g;

/** Chooses one member, a healthy one if possible: etcdctl refuses to take a snapshot from several endpoints. */
function chooseSnapshotSource(members: Evidence['members']): Evidence['members'] {
  const healthyMembers = members.filter(
    ({ sample, raised }) => sample && !sample.failedAt && !raised?.includes('CORRUPT'),
  );
  return (healthyMembers.length > 0 ? healthyMembers : members).slice(0, 1);
}

/** Adds --endpoints and the client's files, unless the command already has them. */
function addFlags(command: string, { client, members }: Evidence, slot: Slot): string {
  const commandArguments = command.slice('etcdctl '.length);
  const targetMembers = commandArguments.startsWith('snapshot save') ? chooseSnapshotSource(members) : members;
  const endpoints = targetMembers.flatMap(({ clientUrl }) => clientUrl ?? []);
  const flag = (name: string, file: { path: string } | undefined): string[] =>
    file === undefined || commandArguments.includes(`${name} `) ? [] : [`${name}=${slot(file.path)}`];
  const addedFlags = [
    ...(endpoints.length > 0 && !commandArguments.includes('--endpoints')
      ? [`--endpoints=${slot(endpoints.join(','))}`]
      : []),
    ...flag('--cacert', client?.ca),
    ...flag('--cert', client?.certificate),
    ...flag('--key', client?.key),
  ];
  const filledArguments = commandArguments
    .replace(/--cacert CA\b/, () => (client?.ca ? `--cacert ${slot(client.ca.path)}` : '--cacert CA'))
    .replace(/--cert CERTIFICATE\b/, () =>
      client?.certificate ? `--cert ${slot(client.certificate.path)}` : '--cert CERTIFICATE',
    )
    .replace(/--key KEY\b/, () => (client?.key ? `--key ${slot(client.key.path)}` : '--key KEY'));
  return ['etcdctl', ...addedFlags, filledArguments].join(' ');
}

/**
 * Turns the flags into variables. etcdctl refuses a flag whose variable is set, as in the wizard's shell, but a
 * variable can be overridden.
 */
function moveFlagsToVariables(command: string): string {
  const flags = [...command.matchAll(CONNECTION_FLAG)];
  if (flags.length === 0) return command;
  const variables = flags.map(([, name = '', value]) => `ETCDCTL_${name.toUpperCase()}=${value}`);
  return ['env', ...variables, command.replace(CONNECTION_FLAG, '')].join(' ');
}

/**
 * Adds the endpoints and the client's files to an etcdctl command. After an inspection they become variables, because
 * the command runs on this computer, whose shell may set those variables already. They stay flags for a pasted text,
 * which may come from a container without `env`, and in PowerShell, which cannot set variables for one command.
 */
export function withClient(command: string, evidence: Evidence, slot: Slot): string {
  const withFlags = addFlags(command, evidence, slot);
  if (evidence.source === 'lines' || isPowerShell()) return withFlags;
  return moveFlagsToVariables(withFlags);
}
