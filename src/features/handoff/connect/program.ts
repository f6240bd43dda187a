/** What connecting a client needs to know about its program. */
import type { HostFacts } from '../../../base/facts.ts';
import { formatOnHost, toRootCommands } from '../../../hosts/service-commands.ts';
import type { Findings } from '../../../plan/finding.ts';
import type { ClientHost } from '../../../profile/consumers.ts';
import type { HandoffInput, SettingsFile } from '../../../profile/handoffs.ts';
import { getInit } from '../../../runtimes/init.ts';

export type ProgramInput = Omit<HandoffInput, 'format'>;

/** A host on which the program runs or will run. */
export interface ProgramHost {
  host: ClientHost;
  facts: HostFacts;
  /** What the program's script printed, by key. */
  found: ReadonlyMap<string, readonly string[]>;
  input: ProgramInput;
}

/** What an update changes, beside the certificate, which all these programs reload. */
export interface Changes {
  hasNewCa: boolean;
  hasNewSettings: boolean;
}

export interface Program {
  /** Prints lines of `KEY<tab>VALUE`. Its arguments are the endpoints as HOST:PORT. */
  script?: string;
  /** Files of our own. The first one names the endpoints. */
  listSettings(input: ProgramInput): SettingsFile[];
  /** Runs before the settings are first written. */
  check?(host: ProgramHost): Findings;
  /** What the user does to make the program use the settings. Commands are indented. */
  listNextSteps(hosts: readonly [ProgramHost, ...ProgramHost[]]): string[];
  /** @returns the command after which the running program uses the update; undefined if it needs none */
  formatRestart?(host: ProgramHost, changes: Changes): string | undefined;
}

export const formatAsRoot = ({ host, facts }: ProgramHost, ...commands: string[]): string =>
  formatOnHost(host, toRootCommands(facts, commands), facts);

export const restartService = ({ facts }: ProgramHost, service: string): string =>
  getInit(facts.init).start(service, 'restart');

export const withHeader = (content: string): string =>
  `# Written by etcd-wizard, which replaces this file when the cluster changes.\n${content}\n`;
