import type { TimerJob } from './render/renewal-timer.ts';

/** A service on this computer that can start the renewal timer. */
export interface Scheduler {
  kind: 'systemd' | 'cron' | 'launchd' | 'task-scheduler';
  /** Socket of the SSH agent that its jobs can use. */
  sshAgent?: string;
  /** Lines that show the user what `install` would write and run. */
  preview(job: TimerJob): string[];
  install(job: TimerJob): Promise<void>;
  /** @returns false if there was no such job */
  remove(cluster: string): Promise<boolean>;
  /** Lines for the user: where the timer's log is, and when the timer does not run. */
  advise(cluster: string): string[];
}

/** Runs a shell script. @throws WizardError `install` if it fails */
export type Run = (script: string, input?: string) => Promise<void>;
