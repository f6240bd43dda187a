/**
 * What a release answered, one command a line. The folder names the release: b2427efa is 2.0.0.
 * To record another release, run these tests in its checkout with RECORD=1
 * and take the files that they write; for a new command add a line without an answer first: `["COMMAND", {}]`.
 */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll } from 'vitest';

export class Recording<Answer extends object> {
  readonly #answers: Map<string, Answer>;
  readonly #isOn = process.env.RECORD !== undefined;

  /** @param name path below this folder */
  constructor(name: string) {
    const file = join(import.meta.dirname, name);
    const lines = readFileSync(file, 'utf8').split('\n').filter(Boolean);
    this.#answers = new Map(lines.map((line) => JSON.parse(line)));
    afterAll(() => {
      const text = [...this.#answers].map((entry) => `${JSON.stringify(entry)}\n`).join('');
      if (this.#isOn) writeFileSync(file, text);
    });
  }

  get commands(): string[] {
    return [...this.#answers.keys()];
  }

  /** The recorded answer; while recording, the present one. @throws Error for a command that was not recorded */
  expected(command: string, present: Answer): Answer {
    if (this.#isOn) this.#answers.set(command, present);
    const answer = this.#answers.get(command);
    if (answer === undefined) throw new Error(`no answer to "${command}" was recorded`);
    return answer;
  }
}
