/**
 * Describes an etcd that the user starts by hand, without a service or container, so that the doctor can print the same
 * start.
 */

import type { ProgramFact } from '../../base/facts.ts';
import type { EtcdInstance } from '../../hosts/discovery/instances.ts';

/** The fields of a member's evidence for an etcd that no service manager starts. */
export interface WithoutService {
  manualStart?: ManualStart | undefined;
  /** Its host shows no running etcd, and no service that is set up for one. */
  isAbsent?: true;
}

/** What is needed, besides the member's settings, to start it as its user does. */
export interface ManualStart {
  program: string;
  /** The account that runs it; absent if unknown. */
  user?: string | undefined;
  directory?: string | undefined;
  /** The pasted command names no working directory. This one is assumed because the TLS files are in it. */
  isDirectoryAssumed?: true;
  /** The version of the program that is on the disk now. */
  version?: string | undefined;
  /** The value of ETCD_UNSUPPORTED_ARCH, without which etcd does not start on some processors. */
  arch?: string | undefined;
}

/** @returns undefined unless a running etcd belongs to no service or container */
export function describeManualStart(
  { process, manager, container }: EtcdInstance,
  programs: readonly ProgramFact[],
): ManualStart | undefined {
  if (process === undefined || manager !== undefined || container !== undefined) return undefined;
  // Without the process's environment, some of its settings are unknown.
  if (process.isEnvironmentHidden || process.exe === undefined) return undefined;
  const arch = process.environment.ETCD_UNSUPPORTED_ARCH;
  const version = programs.find(({ path }) => path === process.exe)?.version;
  return { program: process.exe, version, user: process.user, directory: process.cwd, arch };
}
