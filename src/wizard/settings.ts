/**
 * The settings page of a saved cluster reuses the wizard. This file turns a profile into answers, and changed answers
 * back.
 */
import { isObject } from '../base/objects.ts';
import { restoreClientFields } from '../profile/client-access.ts';
import type { ProfileFile } from '../profile/schema.ts';
import { addDefaults } from './defaults.ts';
import { readFoundCa } from './found-ca.ts';
import { buildAnswers } from './from-profile.ts';
import { QUESTIONS } from './questions.ts';
import { buildProfile } from './to-profile.ts';
import type { Answers, QuestionId, WizardDraft } from './types.ts';
import { getDefaultValidity } from './validity.ts';

/** Fixed once a cluster exists; members have a page of their own. */
export const FIXED: readonly QuestionId[] = ['name', 'topology', 'runtime', 'hosts'];

/** Builds a draft that opens at the review, with every answer that the profile has or implies. */
export function openSettings(file: ProfileFile): WizardDraft {
  const { answers: fromProfile } = buildAnswers(file);
  // `readFoundCa` presents a CA that the profile takes from one of its hosts as if the wizard had just found it.
  const known = { ...fromProfile, ...readFoundCa(file, fromProfile) };
  const given = Object.fromEntries(Object.entries(known).filter(([, value]) => value !== undefined)) as Answers;
  // A question gets its default if the profile does not answer it, and the wizard would ask it.
  const answers = addDefaults(given, (question, soFar) => !(question.id in given) && question.when(soFar));
  return { version: 1, answers, answered: QUESTIONS.map(({ id }) => id), typed: {}, current: 'review' };
}

/** Compares the resulting profiles, because answers also hold what the wizard has looked up, such as a CA's details. */
export const hasEdits = (opened: WizardDraft | undefined, answers: Answers): boolean =>
  opened !== undefined && JSON.stringify(buildProfile(opened.answers)) !== JSON.stringify(buildProfile(answers));

/**
 * Applies to the profile only what differs between the two sets of answers. Fields without a question stay as they are.
 */
export function changeSettings(file: ProfileFile, before: Answers, after: Answers): ProfileFile {
  const build = (answers: Answers): ProfileFile => ({
    // This section is always present, so that it is merged field by field. It may have fields without a question.
    certificates: {},
    // The same data directory on both sides keeps the profile's, and has `etcd` merged field by field too.
    ...buildProfile({ ...answers, hosts: answers.hosts?.map((host) => ({ ...host, hasDataDisk: false })) }),
  });
  const oldFields = build(before);
  // A profile may state its CA's default lifetime, which must not carry over to a CA with another default.
  if (before.certificates !== 'own' && getDefaultValidity(before) !== getDefaultValidity(after))
    oldFields.certificates = { ...oldFields.certificates, validityDays: file.certificates?.validityDays };
  const edited = mergeChange(file, oldFields, build(after)) as ProfileFile;
  // Answers hold only the clients' names, so their other fields are put back.
  const changed = edited === file ? file : restoreClientFields(edited, file.certificates?.clients);
  if (changed !== file && Object.keys(changed.certificates ?? {}).length === 0) delete changed.certificates;
  return changed;
}

/**
 * A three-way merge: applies the change from `before` to `after` to `present`. List entries are matched by their name.
 */
function mergeChange(present: unknown, before: unknown, after: unknown): unknown {
  if (JSON.stringify(before) === JSON.stringify(after)) return present;
  if (isNamedList(present) && isNamedList(before) && isNamedList(after))
    return after.map((each) => {
      const findIn = (list: readonly Named[]) => list.find(({ name }) => name === each.name);
      return mergeChange(findIn(present) ?? {}, findIn(before) ?? {}, each);
    });
  if (!isObject(after) || !isObject(before ?? {}) || !isObject(present ?? {})) return after;
  const [presentFields, beforeFields] = [(present ?? {}) as Fields, (before ?? {}) as Fields];
  const keys = new Set([...Object.keys(presentFields), ...Object.keys(beforeFields), ...Object.keys(after)]);
  return Object.fromEntries(
    [...keys]
      .map((key) => [key, mergeChange(presentFields[key], beforeFields[key], (after as Fields)[key])] as const)
      .filter(([, value]) => value !== undefined),
  );
}

type Fields = Readonly<Record<string, unknown>>;
type Named = Fields & { name: string };

const isNamedList = (value: unknown): value is Named[] =>
  Array.isArray(value) &&
  value.length > 0 &&
  value.every((each) => isObject(each) && typeof (each as Fields).name === 'string');
