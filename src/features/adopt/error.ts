/** Reasons why a cluster cannot be adopted, a sentence each. */
export class AdoptionError extends Error {
  readonly problems: readonly string[];
  constructor(problems: readonly string[]) {
    super(problems.join(' '));
    this.problems = problems;
  }
}
