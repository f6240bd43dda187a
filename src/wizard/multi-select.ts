/** Questions with several answers. Their text is a list of values separated by spaces. */
import { splitWords } from './hosts.ts';
import type { Choice } from './types.ts';

/** In the order of the choices, including required ones; unknown values are ignored. */
export const listChosen = (choices: readonly Choice[], text: string): Choice[] =>
  choices.filter(({ value, isRequired }) => isRequired === true || splitWords(text).includes(value));

export const toggleChoice = (choices: readonly Choice[], text: string, value: string): string => {
  const chosenValues = listChosen(choices, text).map((each) => each.value);
  return formatChoices(
    choices,
    chosenValues.includes(value) ? chosenValues.filter((each) => each !== value) : [...chosenValues, value],
  );
};

const formatChoices = (choices: readonly Choice[], values: readonly string[]): string =>
  listChosen(choices, values.join(' '))
    .map(({ value }) => value)
    .join(' ');

/** Choices that are not required. Plain-text mode numbers them from 1. */
export const listOptional = (choices: readonly Choice[]): Choice[] =>
  choices.filter(({ isRequired }) => isRequired !== true);

/**
 * Converts typed numbers such as "1 3" to values; 0 selects none.
 * @returns the text unchanged if it is not a list of such numbers, because it may already contain values
 */
export function parseNumbers(choices: readonly Choice[], text: string): string {
  const numbers = splitWords(text);
  const optionalChoices = listOptional(choices);
  if (numbers.length === 0 || !numbers.every((each) => /^\d+$/.test(each) && Number(each) <= optionalChoices.length))
    return text;
  return formatChoices(
    choices,
    numbers.flatMap((each) => optionalChoices[Number(each) - 1]?.value ?? []),
  );
}
