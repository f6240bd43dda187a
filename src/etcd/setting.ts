/** Converts etcd's settings between flags and ETCD_ variables. */

import type { EtcdProcess } from '../base/facts.ts';

/** An etcd flag without its dashes, and its value. */
export type Setting = readonly [flag: string, value: string];

/** A variable that etcd reads although it is no setting, with the comment that generated files put above it. */
export interface EnvironmentVariable {
  /**
   * Under systemd, only a change of a variable with this prefix restarts the members. Other variables belong in the
   * unit.
   */
  name: `ETCD_${string}`;
  value: string;
  comment: string;
}

/** `ETCD_INITIAL_CLUSTER` of `initial-cluster` (etcd's pkg/flags). */
export const toVariableName = (flag: string): string => `ETCD_${flag.toUpperCase().replaceAll('-', '_')}`;

/** `initial-cluster` of `ETCD_INITIAL_CLUSTER`. */
export const toFlagOfVariable = (variable: string): string =>
  variable
    .replace(/^ETCD_/, '')
    .toLowerCase()
    .replaceAll('_', '-');

/** Settings by flag, as etcd's variables. */
export const toVariables = (settings: Readonly<Record<string, string>>): Record<string, string> =>
  Object.fromEntries(Object.entries(settings).map(([flag, value]) => [toVariableName(flag), value]));

/** @returns the flags of a command line as etcd's variables, the last value of each */
export function parseFlagVariables(argv: readonly string[]): Record<string, string> {
  return Object.fromEntries(
    argv.flatMap((word) => {
      const [, flag, value] = /^--?([a-z][a-z0-9-]*)=(.*)$/s.exec(word) ?? [];
      return flag === undefined ? [] : [[toVariableName(flag), value ?? '']];
    }),
  );
}

/**
 * The flags that admit only certificates with a given host name, since etcd 3.4. On the peer port both ends of a
 * connection check the name (client/pkg/transport, TLSInfo.baseConfig).
 */
export const ALLOWED_NAME_FLAGS = {
  client: 'client-cert-allowed-hostname',
  peer: 'peer-cert-allowed-hostname',
} as const;

/** The settings of a process without a configuration file: its variables, overridden by its flags. */
export const readProcessSettings = ({ environment, argv }: EtcdProcess): Record<string, string> => ({
  ...environment,
  ...parseFlagVariables(argv),
});
