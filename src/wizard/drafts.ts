/** Stores the draft of an unfinished wizard in `$XDG_STATE_HOME/etcd-wizard/wizard-draft.json` (0600). */
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import * as z from 'zod';
import { hideInValue } from '../base/secrets/hide.ts';
import { RELEASED_ARCHES } from '../profile/releases.ts';
import { readJson, writeAtomic } from '../state/files.ts';
import { MULTI_VALUE_KINDS } from './questions/common.ts';
import { QUESTIONS } from './questions.ts';
import type { Question, WizardDraft } from './types.ts';

export class DraftStore {
  readonly path: string;

  /** @param state the program's state folder from `controllerPaths` */
  constructor(state: string) {
    this.path = join(state, 'wizard-draft.json');
  }

  /** Undefined without a usable draft; a damaged one is ignored. */
  load(): Promise<WizardDraft | undefined> {
    return readJson(this.path, isDraft).catch(() => undefined);
  }

  /** Undefined deletes the draft. @throws WizardError `state` */
  async save(draft: WizardDraft | undefined): Promise<void> {
    if (draft === undefined) await rm(this.path, { force: true });
    else await writeAtomic(this.path, `${JSON.stringify(draft, hideInValue)}\n`, 0o600);
  }
}

// The schemas below check only the shape of a draft, so that one that was edited manually or written by another version
// cannot break a screen. The wizard validates the values again. `Answers` in types.ts describes the fields.
const text = z.string();
const foundCa = z.looseObject({ name: text, fingerprint: text, certFile: text, keyFile: text.optional() });
const host = z.looseObject({
  name: text,
  address: text,
  dnsNames: z.array(text),
  ssh: z.looseObject({}),
  arch: text.optional(),
  hostname: text.optional(),
  ca: foundCa.optional(),
  etcd: z.looseObject({ from: z.enum(['package', 'elsewhere', 'nowhere']), version: text.optional() }).optional(),
  addresses: z.array(z.looseObject({ address: text, interface: text })).optional(),
});
function getAnswerSchema({ kind }: Question): z.ZodType {
  if (kind === 'number') return z.number();
  return MULTI_VALUE_KINDS.includes(kind) ? z.array(text) : text;
}
const questionId = z.enum(QUESTIONS.map(({ id }) => id));
const draftSchema = z.looseObject({
  version: z.literal(1),
  answers: z.looseObject({
    ...Object.fromEntries(QUESTIONS.map((question) => [question.id, getAnswerSchema(question).optional()])),
    hosts: z.array(host).optional(),
    archives: z.array(z.looseObject({ arch: z.enum(RELEASED_ARCHES), source: text })).optional(),
    caSeen: z.looseObject({}).optional(),
    caHere: z.looseObject({}).optional(),
    cloned: z.looseObject({}).optional(),
    caFoundAt: text.optional(),
    downloadProblem: text.optional(),
    newestRelease: text.optional(),
  }),
  answered: z.array(questionId),
  typed: z.record(text, text),
  current: questionId,
});

const isDraft = (value: unknown): value is WizardDraft => draftSchema.safeParse(value).success;
