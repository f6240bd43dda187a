/** Warnings that the user has read and accepted with a plan, so that later plans do not repeat them. */

import type { PreflightFinding } from '../plan/finding.ts';
import { readJson, writeJson } from './files.ts';

const isStringArray = (value: unknown): value is string[] =>
  Array.isArray(value) && value.every((each) => typeof each === 'string');

/** A warning that says something else, or is about another host, is a new one. */
const toKey = ({ id, hosts, what }: PreflightFinding): string => [id, ...hosts.toSorted(), what].join(' | ');

export class AcceptedWarnings {
  readonly #path: string;

  constructor(path: string) {
    this.#path = path;
  }

  async add(findings: readonly PreflightFinding[]): Promise<void> {
    const before = await this.#read();
    const all = new Set([...before, ...findings.filter(({ severity }) => severity === 'warn').map(toKey)]);
    if (all.size > before.length) await writeJson(this.#path, [...all], 2);
  }

  /**
   * Sets `isAccepted` on the plan's warnings that the user has accepted before. Two kinds are always shown again: that
   * the run destroys something (`isLoss`), and that a setting of the profile will not take effect (`isUnmet`).
   */
  async mark<Plan extends { findings: PreflightFinding[] }>(plan: Plan): Promise<Plan> {
    const acceptedKeys = new Set(await this.#read());
    const findings = plan.findings.map((each) =>
      each.severity === 'warn' && !each.isLoss && !each.isUnmet && acceptedKeys.has(toKey(each))
        ? { ...each, isAccepted: true as const }
        : each,
    );
    return { ...plan, findings };
  }

  /** Without a usable file all warnings are shown again. */
  async #read(): Promise<string[]> {
    return (await readJson(this.#path, isStringArray).catch(() => undefined)) ?? [];
  }
}
