/** The command that inspects a cluster without a profile. */

import { quote } from '../../base/quote.ts';
import type { EndpointOptions } from './options.ts';

export function formatDoctorCommand(given: EndpointOptions): string {
  const { endpoints, cacert, cert, key, ssh, instance, clientArguments } = given;
  // In a command that names a client, `--ssh` is the client's host, so the members' logins go into `--member`.
  const target =
    clientArguments === undefined
      ? [...formatFlags({ endpoints, cacert, cert, key }), ...ssh.map((host) => `--ssh ${quote(host)}`)]
      : [clientArguments, ...ssh.map((host) => `--member ${quote(host)}`)];
  return ['etcd-wizard doctor', ...target, ...formatFlags({ instance })].join(' ');
}

const formatFlags = (flags: Record<string, string | undefined>): string[] =>
  Object.entries(flags).flatMap(([name, value]) => (value ? `--${name} ${quote(value)}` : []));
