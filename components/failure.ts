/** Shows an error with its next steps as keys, wherever the app can do what a command would. */
import { createContext, useContext } from 'react';
import { asWizardError, type Shortcut, type WizardError } from '../src/base/errors.ts';
import { t } from '../src/base/language.ts';
import { nameProgram } from '../src/base/program-name.ts';
import type { ClusterAction } from './actions.ts';
import { type Binding, formatKey, useBindings } from './keys.tsx';
import { bold, type Line, line, type Rows, renderError } from './lines.ts';

/** The entry of a cluster's menu that does the same as `etcd-wizard COMMAND NAME`. */
const MENU_ENTRIES: Readonly<Record<string, string>> = {
  'certs list': 'certificates',
  'certs renew': 'certificates',
  defrag: 'defrag',
  doctor: 'diagnose',
  health: 'health',
  notify: 'notify',
  plan: 'replay',
  replay: 'replay',
  'snapshot list': 'backups',
  'snapshot save': 'snapshot',
  uninstall: 'uninstall',
  upgrade: 'upgrade',
};

/** Absent outside the app, where commands stay commands. */
export const ClusterMenu = createContext<
  { actions: readonly ClusterAction[]; open(action: string, cluster: string): void } | undefined
>(undefined);

/** A command with more arguments, or with the path of a profile, has no entry. */
function parseCommand(step: string): { id: string; cluster: string } | undefined {
  for (const [command, id] of Object.entries(MENU_ENTRIES)) {
    const start = nameProgram(`etcd-wizard ${command} `);
    const cluster = step.trim().slice(start.length);
    if (step.trim().startsWith(start) && /^\w[\w-]*$/.test(cluster)) return { id, cluster };
  }
  return undefined;
}

/** What the screen can do about a failure. */
type FailureKeys = Partial<Record<Shortcut, Binding | false>>;

/**
 * @param own the screen registers these keys itself
 * @param hasLog the screen shows the raw output on `l`
 * @returns the error without its raw output, and the keys of menu entries that it names
 */
export function useFailure(
  error: WizardError | undefined,
  cells: number,
  own: FailureKeys = {},
  hasLog = true,
): { rows: Rows; bindings: Binding[] } {
  const menu = useContext(ClusterMenu);
  if (error === undefined) return { rows: [], bindings: [] };
  const { retry, archive } = error.shortcuts;
  const entries = new Map<string, Binding>();
  const findKey = (step: string): Binding | false | undefined => {
    if (step === retry && own.retry) return own.retry;
    if (step === archive) return own.archive;
    const command = parseCommand(step);
    const action = menu?.actions.find(({ id }) => id === command?.id);
    if (command === undefined || action === undefined) return undefined;
    const binding = entries.get(action.id) ?? {
      keys: [action.key ?? String([...entries.values()].filter(({ keys }) => /\d/.test(keys.join())).length + 1)],
      help: action.title,
      run: () => menu?.open(action.id, command.cluster),
    };
    entries.set(action.id, binding);
    return binding;
  };
  const steps = error.next.map((step) => {
    const binding = findKey(step);
    return binding ? renderKey(binding) : step;
  });
  const unlisted = archive !== undefined && !error.next.includes(archive) && own.archive;
  const output = error.evidence.length > 0 && renderKey({ keys: ['l'], help: t`show the raw output` });
  return {
    rows: renderError(
      error,
      cells,
      [...(unlisted ? [renderKey(unlisted)] : []), ...steps],
      hasLog ? output : undefined,
    ),
    bindings: [...entries.values()],
  };
}

/** For a page that shows an error among its own content. */
export function useInlineError(thrown: unknown, cells: number): Rows {
  const { rows, bindings } = useFailure(thrown === undefined ? undefined : asWizardError(thrown), cells, {}, false);
  useBindings(bindings);
  return rows;
}

const renderKey = ({ keys, hint, help }: Omit<Binding, 'run'>): Line =>
  line(bold(formatKey({ keys }), 'accent'), '  ', help ?? hint);
