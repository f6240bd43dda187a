/**
 * The interface between a plan and the jobs that hosts run on a timer: backups, alerts and certificate renewal.
 * Features provide the jobs, and every plan sets them up or removes them as the profile says.
 */
import type { HostFacts } from '../base/facts.ts';
import type { HostTimer } from '../etcd/host-timers.ts';
import type { Profile } from '../profile/schema.ts';
import type { Check } from './preflight/check.ts';
import type { Action } from './types.ts';
import type { ClusterView, HostView } from './view.ts';

// This field is declared here to avoid an import cycle: a job in turn reads the plan's input.
declare module './input.ts' {
  interface PlanInput {
    /** Absent for an embedded cluster, the local sandbox, which has no hosts. */
    jobs?: readonly JobPlan[];
  }
}

/**
 * A plan's actions run in numbered rounds, one after another. This is the last, for jobs that need every member
 * running.
 */
export const LAST_ROUND = 4;

export type Tool = 'curl' | 'openssl' | 'restic' | 'ssh' | 'cron';

export interface JobHost {
  name: string;
  facts: Pick<HostFacts, 'files' | 'init'>;
}

/** The planning side of a job, which has no side effects. */
export interface JobPlan {
  timer: HostTimer;
  /** The sections of the profile that have its settings. */
  fields: readonly string[];
  /**
   * The job changes the member's files, as certificate renewal does. It is therefore not set up on members that kubeadm
   * manages.
   */
  changesMember?: true;
  isEnabled(profile: Profile): boolean;
  /** The files to read from a host while the job is enabled. For `secrets`, only checksums are read. */
  listFiles(profile: Profile): { files: string[]; secrets: string[] };
  /** Programs that it needs on a host. @param action narrows them to those that this action needs */
  listTools(profile: Profile, action?: Action): Tool[];
  /** Why the job needs those programs, as the plan shows it. */
  toolsReason?: string;
  /** The job's preflight check. */
  check: Check;
  /** Sets it up on a host, or removes it if the profile no longer asks for it. */
  plan(cluster: ClusterView, view: HostView): Action[];
  /** @param endsEverywhere no other host keeps the job */
  planRemoval(host: JobHost, why: string, endsEverywhere: boolean): Action[];
}

/** The enabled jobs, those that change the member last. */
export const listEnabledJobs = (profile: Profile, jobs: readonly JobPlan[]): JobPlan[] => {
  const enabled = jobs.filter((job) => job.isEnabled(profile));
  return [...enabled.filter((job) => !job.changesMember), ...enabled.filter((job) => job.changesMember)];
};

/**
 * The files to read from each host. For a disabled job, its settings file is enough to notice that it has to be
 * removed.
 */
export const listJobFiles = (profile: Profile, jobs: readonly JobPlan[]): string[] =>
  jobs.flatMap((job) => (job.isEnabled(profile) ? job.listFiles(profile).files : [job.timer.settings]));

export const listJobSecrets = (profile: Profile, jobs: readonly JobPlan[]): string[] =>
  listEnabledJobs(profile, jobs)
    .toReversed()
    .flatMap((job) => job.listFiles(profile).secrets);

export const checkJobs: Check = (cluster) => cluster.input.jobs?.map((job) => job.check(cluster));

/** Removes all jobs from a host that leaves, or whose cluster is uninstalled. */
export const planJobRemovals = (
  { jobs = [] }: { jobs?: readonly JobPlan[] },
  host: JobHost,
  why: string,
  { endsEverywhere = false } = {},
): Action[] => jobs.flatMap((job) => job.planRemoval(host, why, endsEverywhere));
