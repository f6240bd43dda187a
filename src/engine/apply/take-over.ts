/**
 * Takes over hosts that the user named: stops another etcd there and moves its data aside. All of them are checked before the first
 * etcd is stopped. The actions run one after another. If one fails, all are rolled back.
 */

import { asWizardError, WizardError } from '../../base/errors.ts';
import { formatList } from '../../base/format.ts';
import { t } from '../../base/language.ts';
import STARTS_AT_BOOT from '../../hosts/scripts/starts-at-boot.sh';
import type { Action, ActionOf } from '../../plan/types.ts';
import { getInit } from '../../runtimes/init.ts';
import type { ApplyContext } from '../options.ts';
import CHECK_MOVE from './check-move.sh';
import { getTransport } from './context.ts';
import { MOVE_MS } from './host-actions.ts';
import MOVE_BACK from './move-back.sh';
import { runScript } from './run-script.ts';
import { splitLines } from './script-output.ts';

type TakeOver = ActionOf<'stop-foreign' | 'move-aside'>;

export const isTakeOver =
  ({ takeOver }: Pick<ApplyContext, 'takeOver'>) =>
  (action: Action): action is TakeOver =>
    (action.kind === 'stop-foreign' || action.kind === 'move-aside') && takeOver.includes(action.host);

/** A script that succeeds if the service $1 starts at boot. */
const IS_ENABLED = `${STARTS_AT_BOOT}starts_at_boot "$1"`;

/** @param run performs and reports one action @throws WizardError of the failed check or action */
export async function takeOverHosts(
  context: ApplyContext,
  actions: readonly TakeOver[],
  run: (action: TakeOver) => Promise<void>,
): Promise<void> {
  const enabledStopIds = await checkAll(context, actions);
  const begunActions: TakeOver[] = [];
  for (const action of actions) {
    begunActions.push(action);
    try {
      await run(action);
    } catch (thrown) {
      throw await rollBack(context, begunActions, enabledStopIds, asWizardError(thrown));
    }
  }
}

/**
 * Checks that all data can be moved, and finds the services that start at boot. Changes nothing.
 * @returns the ids of the stop actions whose service starts at boot
 * @throws WizardError `remote` if data cannot be moved
 */
async function checkAll(context: ApplyContext, actions: readonly TakeOver[]): Promise<ReadonlySet<string>> {
  const enabledStopIds = new Set<string>();
  for (const action of actions) {
    const { host, id } = action;
    const [script, ...args] =
      action.kind === 'move-aside' ? [CHECK_MOVE, action.from, action.to] : [IS_ENABLED, action.service];
    const options = { args, privileged: true, timeoutMs: MOVE_MS, signal: context.signal, label: t`check` };
    const { code, stdout } = await getTransport(context, host).exec(script, options);
    if (action.kind === 'stop-foreign' && code === 0) enabledStopIds.add(id);
    if (action.kind === 'move-aside' && code !== 0)
      throw new WizardError(
        'remote',
        t`${host}: ${action.from} cannot be moved to ${action.to}. No etcd was stopped.`,
        {
          host,
          step: 'check',
          evidence: splitLines(stdout),
        },
      );
  }
  return enabledStopIds;
}

/** @returns the error, with what became of the stopped etcds */
async function rollBack(
  context: ApplyContext,
  begunActions: readonly TakeOver[],
  enabledStopIds: ReadonlySet<string>,
  error: WizardError,
): Promise<WizardError> {
  // The rollback gets a new signal, because it must also run after an interruption.
  const uninterruptibleContext = { ...context, signal: new AbortController().signal };
  const failedHosts = new Set<string>();
  /** By host: the folder with the data that could not be moved back. */
  const strandedData = new Map<string, string>();
  for (const action of begunActions.toReversed()) {
    // Started without its data, etcd would create an empty database and serve clients from that.
    if (action.kind === 'stop-foreign' && strandedData.has(action.host)) continue;
    await undo(uninterruptibleContext, action, enabledStopIds.has(action.id)).catch(() => {
      failedHosts.add(action.host);
      if (action.kind === 'move-aside') strandedData.set(action.host, action.to);
    });
  }
  const restoredHosts = [...new Set(begunActions.map(({ host }) => host))].filter((host) => !failedHosts.has(host));
  const lines = [
    ...(restoredHosts.length > 0 ? [t`etcd on ${formatList(restoredHosts)} is running again as before.`] : []),
    ...(failedHosts.size > 0
      ? [t`etcd on ${formatList([...failedHosts])} could not be restarted; its data is kept.`]
      : []),
    ...[...strandedData].map(([host, folder]) => t`The files moved on ${host} are in ${folder}.`),
  ];
  return error.extend({ why: lines.join(' ') });
}

const undo = (context: ApplyContext, action: TakeOver, isEnabled: boolean): Promise<void> =>
  action.kind === 'move-aside'
    ? runScript(context, action.host, MOVE_BACK, {
        args: [action.from, action.to],
        timeoutMs: MOVE_MS,
        step: t`roll back`,
        what: t`${action.to} could not be moved back to ${action.from}`,
      })
    : runScript(context, action.host, getInit(action.init).scripts.startAgain, {
        args: [action.service, isEnabled ? 'enabled' : ''],
        step: t`roll back`,
        what: t`${action.service} could not be restarted`,
      });
