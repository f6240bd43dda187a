/** Brings chosen keys of a snapshot back into a running cluster. What is written already is left out, so it may be cut off. */
import { WizardError } from '../base/errors.ts';
import { formatCount, formatSome } from '../base/format.ts';
import { t } from '../base/language.ts';
import { EndpointError } from '../health/failure.ts';
import type { RunContext } from '../plan/interaction.ts';
import type { Plan } from '../plan/types.ts';
import { performAction } from '../space/perform.ts';
import {
  type Choice,
  type ChosenKey,
  chooseNames,
  forEachAtOnce,
  inspectKeys,
  isSame,
  type KeysClient,
} from './chosen.ts';
import { formatKey, toBytes } from './key-text.ts';
import { arrangeByOwner, findMissingOwners } from './owners.ts';
import { planKeys } from './plan.ts';
import { openReplacedValues } from './replaced-values.ts';
import type { KeySource } from './snapshot-keys.ts';

export interface KeysRequest {
  source: KeySource;
  cluster: string;
  /** Has a member do it, and another one if that fails. */
  ask<T>(work: (client: KeysClient) => Promise<T>): Promise<T>;
  choice: Choice;
  replacedFile: string;
  /** Shows what the file has; does the same again; brings back what this run overwrites. */
  commands: { show: string; again: string; undo: string };
}

export interface KeysResult {
  outcome: 'saved' | 'nothing-to-do' | 'declined';
  summary: string[];
}

/** @throws WizardError `bad-input` for keys that the file does not have, `quorum` */
export async function readKeysPlan(
  { source, cluster, ask, choice, replacedFile, commands }: KeysRequest,
  signal: AbortSignal,
): Promise<{ plan: Plan; written: ChosenKey[] }> {
  const names = chooseNames(source, choice, commands.show);
  return ask(async (client) => {
    const chosen = await inspectKeys(source, client, names, choice, signal);
    const written = chosen.filter(({ state }) => state === 'deleted' || state === 'changed');
    const staying = chosen.filter(({ state }) => state !== 'ended');
    const owners = written.length > 0 ? await findMissingOwners(source, client, staying, signal) : [];
    return { plan: planKeys({ cluster, chosen, owners, replacedFile }), written };
  });
}

export const describeNothing = ({ cluster }: Pick<KeysRequest, 'cluster'>): string =>
  t`${cluster} has these keys as they were.`;

/** @throws WizardError `partly-applied` if some keys were not written, `quorum`, `interrupted` */
export async function restoreKeys(request: KeysRequest, run: RunContext): Promise<KeysResult> {
  const { commands } = request;
  const { emit, interaction, signal } = run;
  const { plan, written } = await readKeysPlan(request, signal);
  if (written.length === 0) return { outcome: 'nothing-to-do', summary: [describeNothing(request)] };
  emit({ type: 'plan', plan });
  if (!(await interaction.acceptPlan(plan, false))) return { outcome: 'declined', summary: [t`Nothing was changed.`] };
  const writer = new KeysWriter(request, run, written);
  try {
    await writer.carryOut(plan);
  } catch (thrown) {
    if (!signal.aborted) throw thrown;
    throw new WizardError('interrupted', t`Interrupted. ${writer.describeWritten()}`, {
      next: [t`To go on from there:`, commands.again],
      cause: thrown,
    });
  }
  return { outcome: 'saved', summary: writer.finish() };
}

class KeysWriter {
  readonly #request: KeysRequest;
  readonly #run: RunContext;
  readonly #keys: readonly ChosenKey[];
  readonly #written = new Set<string>();
  /** Why keys were not written, by their names. */
  readonly #refused = new Map<string, string>();

  constructor(request: KeysRequest, run: RunContext, keys: readonly ChosenKey[]) {
    this.#request = request;
    this.#run = run;
    this.#keys = keys;
  }

  async carryOut({ actions }: Plan): Promise<void> {
    for (const action of actions)
      await performAction(action, this.#run, async () => {
        await this.#request.ask((client) => (action.id === 'keep' ? this.#keep(client) : this.#write(client)));
        return undefined;
      });
  }

  async #keep(client: KeysClient): Promise<void> {
    const file = await openReplacedValues(this.#request.replacedFile);
    try {
      const changed = this.#keys.filter(({ state }) => state === 'changed');
      await forEachAtOnce(changed, this.#run.signal, async ({ name }) => {
        const present = await client.read(toBytes(name));
        if (present) await file.add(name, present);
      });
    } finally {
      await file.close();
    }
  }

  /** Another member goes on where the one before has failed. */
  async #write(client: KeysClient): Promise<void> {
    for (const group of arrangeByOwner(this.#keys)) {
      const left = group.filter(({ name }) => !this.#written.has(name) && !this.#refused.has(name));
      await forEachAtOnce(left, this.#run.signal, (key) => this.#writeKey(client, key));
    }
  }

  async #writeKey(client: KeysClient, { name, revision }: ChosenKey): Promise<void> {
    const { source, choice } = this.#request;
    const before = await source.read(name);
    const lease = choice.withoutLease ? '0' : before.lease;
    try {
      const result = await client.replace(toBytes(name), { value: before.value, lease }, revision);
      // The answer to an earlier attempt may have been lost.
      if (result.written || (result.present && isSame(before, result.present))) this.#written.add(name);
      else this.#refused.set(name, t`It was changed in the meantime.`);
    } catch (thrown) {
      if (!(thrown instanceof EndpointError) || thrown.stage !== 'etcd') throw thrown;
      this.#refused.set(name, `${thrown.message}.`);
    }
  }

  describeWritten(): string {
    const [{ size }, { length }] = [this.#written, this.#keys];
    return size === 1 ? t`1 key of ${length} is back.` : t`${formatCount(size, 'key')} of ${length} are back.`;
  }

  /** @returns the summary @throws WizardError `partly-applied` if some keys were not written */
  finish(): string[] {
    const { commands, replacedFile } = this.#request;
    const hasReplaced = this.#keys.some(({ name, state }) => state === 'changed' && this.#written.has(name));
    const undo = hasReplaced ? [t`What they had before is in ${replacedFile}. To bring that back:`, commands.undo] : [];
    if (this.#refused.size === 0) return [this.describeWritten(), ...undo];
    const reasons = [...new Set(this.#refused.values())];
    throw new WizardError('partly-applied', this.describeWritten(), {
      why: t`Not written: ${formatSome([...this.#refused.keys()].map(formatKey))}. ${reasons.slice(0, 3).join(' ')}`,
      next: [t`See what is left to do:`, commands.again, ...undo],
      partial: this.#written.size > 0,
    });
  }
}
