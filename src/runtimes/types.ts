/** What a runtime has to provide. Everything here is pure: scripts are returned as text, and the engine runs them. */
import type { EtcdProcess, HostFacts, LaunchText, ServiceFact } from '../base/facts.ts';
import type { LaunchConfig } from '../etcd/launch-config.ts';
import type { Member } from '../etcd/members.ts';
import type { EnvironmentVariable, Setting } from '../etcd/setting.ts';
import type { Profile } from '../profile/schema.ts';
import type { Init } from './init-types.ts';
import type { Layout, Ownership } from './layout.ts';

/** What starts a member and keeps it running. */
export interface Runtime {
  /** The init system that hosts need for it. */
  init: Init;
  /** Advice for hosts that have another init system. */
  wrongInitRemedy: string;
  /** etcd comes in a container image and runs as root there; no program is installed on the host. */
  runsImage: boolean;
  /** The member has no service of its own. The kubelet runs it, and keeps running when the member stops. */
  usesKubelet: boolean;
  /** Members get the flags and listen addresses that kubeadm gives its own. */
  followsKubeadm: boolean;
  /** Settings are command-line flags, so an unknown one keeps etcd from starting. Unknown variables and YAML keys are ignored. */
  refusesUnknownSettings: boolean;
  /** The service is active only while etcd runs. A supervisor stays active between restarts. */
  isActiveOnlyWithEtcd: boolean;

  /** Files and sockets that the plan needs facts of, besides the configuration and the certificates. */
  listInspectedFiles(layout: Layout): (string | undefined)[];
  /**
   * Preflight checks of the hosts that use this runtime. The key decides where in the order of all checks each one
   * runs.
   */
  checks: Partial<Record<'layout' | 'installation' | 'settings', RuntimeCheck>>;
  /** The member's configuration first, then the files of its service. */
  renderFiles(member: MemberConfiguration, host: RuntimeHost): RenderedFile[];
  /** Reads the first file of `renderFiles`. @returns undefined if it is invalid */
  readConfiguration(text: string): { variables: Record<string, string>; image?: string } | undefined;
  /**
   * The settings of a running etcd as variables; empty if the process does not show them.
   * @param wanted the wanted variables. A static pod ignores all others in the process's environment.
   */
  readProcessSettings(process: EtcdProcess, wanted: Readonly<Record<string, string>>): Record<string, string>;
  /** Why a running member has to be restarted; empty if it runs as its files say. */
  listRestartReasons(host: RuntimeHost, changes: MemberChanges): string[];
  /** Whether the runtime runs the member, or would start it again. */
  isStarted(host: RuntimeHost): boolean;
  /** Whether the kubelet also serves Kubernetes on this host, and so must be left alone. */
  isShared(host: RuntimeHost): boolean;
  /** Files that the wizard did not write and that change how the service starts etcd, such as drop-ins. */
  listOverrides(host: RuntimeHost): string[];
  /** The mount points without which etcd does not start. @param texts the unit, script or manifest, then its overrides */
  readAwaitedDisks(texts: readonly { path: string; text: string }[]): string[];
  /** How the next start would run etcd, given these files. Several if the agent may pick any of them. */
  listLaunches(host: RuntimeHost, texts: HostTexts): Launch[];
  /** What `uninstall` does besides stopping the member: steps first, then files to move aside. */
  planRemoval(host: RuntimeHost): { steps: HostStep[]; files: (string | undefined)[] };

  /** The folders that let a member without data pass its start check; empty if the runtime has no such check. */
  listFirstStartFolders(layout: Layout): string[];

  /** Commands as a user would type them, for the plan. */
  listStartCommands(layout: Layout, isRunning: boolean): string[];
  listStopCommands(layout: Layout): string[];
  listPostWriteCommands(layout: Layout, write: FileWrite): string[];
  /** The script that does what `listPostWriteCommands` shows, in the round trip that writes the files. */
  buildPostWriteScript(layout: Layout, write: FileWrite, backupFolder: string): string | undefined;
}

/** A runtime that a profile can name. Embedded members have a supervisor in this process instead of a service manager. */
export interface HostRuntime extends Runtime {
  /** Where the member's files are, with their owners and modes. */
  buildLayout(profile: Profile): Layout;
  /** The scripts that start, stop and inspect the member. */
  getServiceManager(layout: Layout): ServiceManager;
}

/** What a runtime needs to know of a host. */
export interface RuntimeHost {
  name: string;
  facts: HostFacts;
  layout: Layout;
  /** The present configuration as etcd's variables. */
  configuredVariables?: Record<string, string>;
  /** The host has this cluster's configuration or certificates, and a write-ahead log. */
  hasStarted: boolean;
  service?: ServiceFact;
  process?: EtcdProcess;
  /** etcd's present version, or the one that will be installed. */
  version?: string;
  binary: string;
  /** Container image from the profile or the present manifest. Default: Kubernetes' image of that version. */
  image?: string;
  /** Mount points of the disks that its data is on, besides the system's own. */
  disks: string[];
}

/** A host's text files: as they are, or as they would be after some steps of a plan. */
export interface HostTexts {
  read(path: string): LaunchText | undefined;
  /** The file is known not to exist. */
  isMissing(path: string): boolean;
  /** The variables that systemd passes to every service. */
  managerEnvironment?: readonly string[] | undefined;
}

/** How etcd would be started, and the files that define that. */
export interface Launch {
  /** Absent if the files define no command. */
  launch: LaunchConfig | undefined;
  files: string[];
}

export interface MemberConfiguration {
  cluster: string;
  member: Member;
  otherMembers: readonly Member[];
  version: string;
  settings: readonly Setting[];
  environment: readonly EnvironmentVariable[];
  /** The settings name a list of revoked certificates. */
  hasRevocations: boolean;
}

export interface RenderedFile {
  path: string;
  text: string;
  owned: Ownership;
}

export interface WrittenFile {
  path: string;
  /** Absent for certificates and keys. */
  text?: string;
  isNew: boolean;
  /** It differs only in what is checked before the next start. */
  changesStartCheckOnly: boolean;
}

export interface FileWrite {
  written: readonly WrittenFile[];
  /** The service has to be enabled at boot. */
  enable: boolean;
  /** Paths that need SELinux labels. */
  relabel?: readonly string[];
}

export interface MemberChanges {
  /** Names the settings that differ from the wanted ones; absent if none do. */
  changedSettings?: string;
  wanted: readonly RenderedFile[];
  written: readonly WrittenFile[];
}

/** A step whose commands run exactly as the plan shows them. */
export interface HostStep {
  id: string;
  title: string;
  why: string;
  commands: string[];
}

/** A problem that stops the run. */
export interface Blocker {
  id: string;
  hosts: readonly { name: string }[];
  what: string;
  why: string;
  remedy: string[];
}

export type RuntimeCheck = (hosts: readonly RuntimeHost[], profile: Profile) => (Blocker | false)[];

export interface Command {
  script: string;
  args: readonly string[];
  label: string;
  /** Milliseconds to wait beyond the script's own timeout, so that it can report its more precise error. */
  graceMs?: number;
}

/** The scripts with which one service manager starts, stops and inspects a member. `seconds` is their timeout. */
export interface ServiceManager {
  name: string;
  start(verb: 'start' | 'restart', seconds: string, isFirstStart?: boolean): Command;
  stop(seconds: string): Command;
  show: Command;
  /** Summarizes the output of `show` in one line. If absent, its first line is used. */
  formatState?(lines: string[]): string;
  logs(count: string): Command;
  /** A command for the user to run as root, which shows the files that decide how etcd starts. */
  definition: string;
  /** Explanations of failures, by exit code of the scripts. */
  reasons?: Readonly<Record<number, string>>;
  /**
   * Matches the lines in which a script reports progress. If absent, the start prints none, and the state is polled.
   */
  progress?: RegExp;
}
