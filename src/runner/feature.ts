/** What a feature adds to the command line, the menus and the app. */
import type { ClusterAction } from '../../components/actions.ts';
import type { AppOperationKind, OperationOf } from '../../components/operations.ts';
import type { AppServices } from '../../components/services.ts';
import type { HostJob } from '../engine/options.ts';
import type { CommandIo, FeatureHooks, HealthAccess } from '../frontends/io.ts';
import type { PlainMenuEntry } from '../frontends/plain/menu.ts';
import type { Prompter } from '../frontends/plain/prompter.ts';
import type { RunEnd } from '../frontends/run-types.ts';
import type { FeatureCheck } from '../health/types.ts';
import type { RunContext } from '../plan/interaction.ts';
import type { JournalKinds } from '../plan/journal-kinds.ts';
import type { CliCommand } from './cli-command.ts';

/** Every feature is loaded at every start, so it must import its implementation lazily. */
export interface Feature {
  /** By name: adds the command's arguments, flags, help and subcommands. */
  commands: Readonly<Record<string, (command: CliCommand) => void>>;
  /** Its entries in the menu of a saved cluster. */
  menu?: readonly MenuItem[];
  /** What the app's screens can start. */
  operations?: { [Kind in AppOperationKind]?: OperationHandler<OperationOf<Kind>> };
  /** The kinds of entries that its operations leave in the journal, the record of unfinished operations. */
  journal?: JournalKinds;
  /** Loads the job that this feature runs on the hosts' timers. Every plan includes it. */
  loadJob?(): Promise<HostJob>;
  /** Creates the updater of clients' installed files, if there are any. Only one feature has this. */
  createClientUpdater?: FeatureHooks['createClientUpdater'];
  /** Its part of a saved cluster's health report; undefined if it has none for this profile. */
  createHealthCheck?(access: HealthAccess): Promise<FeatureCheck | FeatureCheck[] | undefined>;
}

export interface MenuItem extends ClusterAction {
  /**
   * Its number in the plain-text menu. Scripts choose entries by it, so it never changes; a new entry takes the next
   * one.
   */
  position: number;
  /** What it does in the plain-text menu. @param name the cluster's name */
  plain(tools: MenuTools, name: string): MenuWork;
}

export type MenuWork = Pick<PlainMenuEntry, 'run' | 'menu'>;

export interface MenuTools {
  io: CommandIo;
  services: AppServices;
  prompter: Prompter;
}

export interface OperationHandler<Operation> {
  /** @throws WizardError */
  start(io: CommandIo, name: string, operation: Operation, run: RunContext): Promise<RunEnd>;
  /** Validates a page's input before the run screen opens. @throws WizardError */
  check?(io: CommandIo, name: string, operation: Operation): Promise<unknown>;
}
