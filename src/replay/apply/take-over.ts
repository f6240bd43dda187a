/**
 * Takes over hosts that the user named: stops another etcd there and moves its data aside. All of them are checked before the first
 * etcd is stopped. They follow one after another, and what was stopped runs again if one of them fails.
 */

import { asWizardError, WizardError } from '../../base/errors.ts';
import { formatList } from '../../base/format.ts';
import { t } from '../../base/language.ts';
import { ENTER } from '../../hosts/scripts/enter.ts';
import { STARTS_AT_BOOT } from '../../hosts/scripts/starts-at-boot.ts';
import type { Action, ActionOf } from '../../plan/types.ts';
import type { ApplyContext } from '../options.ts';
import { getTransport } from './context.ts';
import { MOVE_MS } from './host-actions.ts';
import { runScript } from './run-on.ts';
import { splitLines } from './script-output.ts';

type TakeOver = ActionOf<'stop-foreign' | 'move-aside'>;

export const isTakeOver =
  ({ takeOver }: Pick<ApplyContext, 'takeOver'>) =>
  (action: Action): action is TakeOver =>
    (action.kind === 'stop-foreign' || action.kind === 'move-aside') && takeOver.includes(action.host);

/** Moving to another file system copies, which needs free space there. The nearest folder that exists decides. */
const CHECK_MOVE = `set -eu
[ -e "$1" ] || exit 0
[ ! -e "$2" ] || { printf '%s\\n' "$2 is there already"; exit 1; }
into=$2
while [ ! -d "$into" ]; do into=\${into%/*}; into=\${into:-/}; done
[ "$(stat -c %d -- "$1")" != "$(stat -c %d -- "$into")" ] || exit 0
needed=$(du -sk -- "$1" | cut -f 1)
free=$(df -Pk -- "$into" | sed -n '$s/^[^ ]* *[0-9]* *[0-9]* *\\([0-9]*\\).*/\\1/p')
[ "$needed" -lt "$free" ] || { printf '%s\\n' "it needs $needed kB, and $into has $free kB free"; exit 1; }`;

/** Into the folder that is still there (a mount point), else as a whole. Overwrites nothing. */
const MOVE_BACK = `set -eu
fail() { printf '%s\\n' "$1" >&2; exit 1; }
${ENTER}[ -e "$2" ] || exit 0
if [ ! -d "$1" ]; then
  enter "\${1%/*}"
  exec 4<.
  enter "\${2%/*}"
  exec mv -T "./\${2##*/}" "/proc/self/fd/4/\${1##*/}"
fi
enter "$1"
exec 4<.
enter "$2"
for entry in ./* ./.[!.]*; do
  [ ! -e "$entry" ] && [ ! -h "$entry" ] || [ -e "/proc/self/fd/4/$entry" ] || mv "$entry" /proc/self/fd/4/
done`;

const IS_ENABLED = `${STARTS_AT_BOOT}starts_at_boot "$1"`;
const START_AGAIN = '[ "$2" != enabled ] || systemctl enable -- "$1"; systemctl start -- "$1"';
const START_AGAIN_OPENRC = '[ "$2" != enabled ] || rc-update -q add "$1" default; rc-service "$1" start';

/** @param run performs and reports one action @throws WizardError of the failed check or action */
export async function takeOverHosts(
  context: ApplyContext,
  actions: readonly TakeOver[],
  run: (action: TakeOver) => Promise<void>,
): Promise<void> {
  const enabled = await checkAll(context, actions);
  const begun: TakeOver[] = [];
  for (const action of actions) {
    begun.push(action);
    try {
      await run(action);
    } catch (thrown) {
      throw await putBack(context, begun, enabled, asWizardError(thrown));
    }
  }
}

/**
 * Changes nothing.
 * @returns the services that start at boot, as ids of their actions @throws WizardError `remote` if data cannot be moved
 */
async function checkAll(context: ApplyContext, actions: readonly TakeOver[]): Promise<ReadonlySet<string>> {
  const enabled = new Set<string>();
  for (const action of actions) {
    const { host, id } = action;
    const [script, ...args] =
      action.kind === 'move-aside' ? [CHECK_MOVE, action.from, action.to] : [IS_ENABLED, action.service];
    const options = { args, privileged: true, timeoutMs: MOVE_MS, signal: context.signal, label: t`check` };
    const { code, stdout } = await getTransport(context, host).exec(script, options);
    if (action.kind === 'stop-foreign' && code === 0) enabled.add(id);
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
  return enabled;
}

/** @returns the error, with what became of the stopped etcds */
async function putBack(
  context: ApplyContext,
  begun: readonly TakeOver[],
  enabled: ReadonlySet<string>,
  error: WizardError,
): Promise<WizardError> {
  // Also after an interruption.
  const after = { ...context, signal: new AbortController().signal };
  const failed = new Set<string>();
  /** By host: where its data is that could not be moved back. */
  const withoutData = new Map<string, string>();
  for (const action of begun.toReversed()) {
    // Started without its data, etcd would make new data in their place, and serve clients from that.
    if (action.kind === 'stop-foreign' && withoutData.has(action.host)) continue;
    await undo(after, action, enabled.has(action.id)).catch(() => {
      failed.add(action.host);
      if (action.kind === 'move-aside') withoutData.set(action.host, action.to);
    });
  }
  const hosts = [...new Set(begun.map(({ host }) => host))].filter((host) => !failed.has(host));
  const lines = [
    ...(hosts.length > 0 ? [t`The etcd on ${formatList(hosts)} runs again as before.`] : []),
    ...(failed.size > 0
      ? [t`The etcd on ${formatList([...failed])} could not be started again; its data is kept.`]
      : []),
    ...[...withoutData].map(([host, folder]) => t`What was moved on ${host} is in ${folder}.`),
  ];
  return new WizardError(error.code, error.message, {
    host: error.host,
    step: error.step,
    why: [error.why, ...lines].filter(Boolean).join(' '),
    next: [...error.next],
    evidence: [...error.evidence],
    cause: error,
  });
}

const undo = (context: ApplyContext, action: TakeOver, isEnabled: boolean): Promise<void> =>
  action.kind === 'move-aside'
    ? runScript(context, action.host, MOVE_BACK, {
        args: [action.from, action.to],
        timeoutMs: MOVE_MS,
        step: t`put back`,
        what: t`${action.to} could not be moved back to ${action.from}`,
      })
    : runScript(context, action.host, action.init === 'openrc' ? START_AGAIN_OPENRC : START_AGAIN, {
        args: [action.service, isEnabled ? 'enabled' : ''],
        step: t`put back`,
        what: t`${action.service} could not be started again`,
      });
