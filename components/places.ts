/** What the app has open, and how it got there. */
import type { ReactNode } from 'react';
import { t } from '../src/base/language.ts';
import type { HealthSource } from '../src/health/types.ts';
import type { WizardDraft } from '../src/wizard/types.ts';
import type { Operation } from './operations.ts';

/** The screen that is open, and what an interruption has to stop or close. */
export interface Place {
  screen: ReactNode;
  stop?: AbortController;
  pane?: Pane;
}

/** @returns the practice fault of the embedded cluster, if the user leaves without having revealed it */
export function revealFault(place: Place | undefined): string[] {
  const { fault, announced } = place?.pane?.source.tried ?? {};
  return fault === undefined || announced ? [] : [t`The injected fault was: ${fault}`];
}

/** A page of a saved cluster; without any of these, its menu. */
export interface OpenPage {
  name: string;
  /** Its health pane. */
  isLive?: true;
  page?: string | undefined;
  /** Selected first on the page of members. */
  member?: string | undefined;
  /** Started from the page before. */
  last?: Operation;
}

/** An open health pane. Doctor and runs return to that of the embedded cluster. */
export interface Pane {
  source: HealthSource;
  leaveAfter: boolean;
  /** Absent for the embedded cluster. */
  profile?: string;
  /** The practice fault of the embedded cluster is shown. */
  isFaultRevealed?: boolean;
  /** Whose details are open at first, by its place in the profile. */
  member?: number | undefined;
  /** What the user has just done. */
  message?: string | undefined;
}

export interface RunOptions {
  leaveAfter?: boolean;
  /** Default: a replay. What it fixes, the doctor checks again afterwards. */
  operation?: Operation;
  /** Answers of the profile that was just saved, in case the user wants to change them. */
  draft?: WizardDraft;
  pane?: Pane;
}
