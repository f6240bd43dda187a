/** Whole results and whole errors, as short texts. After a change of words: npx vitest run test/engine test/features --project quick -u */
import { stringify } from 'yaml';
import { WizardError } from '../../src/base/errors.ts';

/** @returns the result, or the error as `--json` prints it */
export const settle = <T>(work: Promise<T>): Promise<T | Record<string, unknown>> =>
  work.catch((thrown: unknown) => {
    if (thrown instanceof WizardError) return thrown.toJSON();
    throw thrown;
  });

const isEmpty = (value: unknown) =>
  (Array.isArray(value) && value.length === 0) || (value instanceof Set && !value.size);

/** Leaves out empty lists. @param names by what differs from run to run */
export function formatOutcome(value: unknown, names: Readonly<Record<string, string>> = {}): string {
  const text = stringify(value, (key, each) => (key !== '' && isEmpty(each) ? undefined : each), {
    lineWidth: 0,
    aliasDuplicateObjects: false,
  });
  return `\n${Object.entries(names).reduce((named, [word, name]) => named.replaceAll(word, name), text ?? 'nothing\n')}`;
}
