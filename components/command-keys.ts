/** Turns printed commands of this program into keys of the app. */
import { createContext, useContext } from 'react';
import { nameProgram } from '../src/base/program-name.ts';
import { splitShellWords } from '../src/base/shell-words.ts';
import type { AppStep, ClusterAction, RunEnding } from './actions.ts';
import { type Binding, formatKey } from './keys.tsx';
import { bold, type Line, line } from './lines.ts';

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
  'snapshot save': 'snapshot',
  uninstall: 'uninstall',
  upgrade: 'upgrade',
};

export interface ClusterStep extends AppStep {
  /** The id of the menu entry. */
  action: string;
  cluster: string;
}

/** Absent outside the app, where commands stay commands. */
export const ClusterMenu = createContext<
  { actions: readonly ClusterAction[]; open(step: ClusterStep): void } | undefined
>(undefined);

/** A command with the path of a profile does not match: the app opens only saved clusters. */
function matchCommand(text: string, command: string): { cluster: string; args: string[] } | undefined {
  const start = nameProgram(`etcd-wizard ${command} `);
  if (!text.startsWith(start)) return undefined;
  const [cluster = '', ...args] = splitShellWords(text.slice(start.length), () => undefined);
  return /^\w[\w-]*$/.test(cluster) ? { cluster, args } : undefined;
}

function findStep(actions: readonly ClusterAction[], text: string): ClusterStep | undefined {
  for (const { id, steps = {} } of actions) {
    for (const [command, toStep] of Object.entries(steps)) {
      const match = matchCommand(text, command);
      const step = match && toStep(match.args);
      if (match && step) return { ...step, action: id, cluster: match.cluster };
    }
  }
  for (const [command, id] of Object.entries(MENU_ENTRIES)) {
    const match = matchCommand(text, command);
    const action = actions.find((each) => each.id === id);
    // The doctor's screen offers its fix.
    const args = match?.args.filter((each) => command !== 'doctor' || each !== '--fix');
    if (action && match && args?.length === 0)
      return { title: action.title, key: action.key, action: id, cluster: match.cluster };
  }
  return undefined;
}

/** @returns the key of each line that is a command which the app can run, and those keys for the screen to register */
export function useCommandKeys(
  lines: readonly string[],
  ending: RunEnding = 'failure',
): { keys: Map<string, Binding>; bindings: Binding[] } {
  const menu = useContext(ClusterMenu);
  const keys = new Map<string, Binding>();
  const byStep = new Map<string, Binding>();
  for (const text of lines) {
    const step = menu && findStep(menu.actions, nameProgram(text.trim()));
    if (menu === undefined || step === undefined || !(step.after ?? ['failure']).includes(ending)) continue;
    const id = JSON.stringify(step);
    const taken = [...byStep.values()].flatMap((binding) => binding.keys);
    const key = [step.key, ...'123456789'].find((each) => each !== undefined && !taken.includes(each));
    if (key !== undefined && !byStep.has(id))
      byStep.set(id, { keys: [key], help: step.title, run: () => menu.open(step) });
    const binding = byStep.get(id);
    if (binding !== undefined) keys.set(text, binding);
  }
  return { keys, bindings: [...byStep.values()] };
}

export const renderKey = ({ keys, hint, help }: Omit<Binding, 'run'>): Line =>
  line(bold(formatKey({ keys }), 'accent'), '  ', help ?? hint);
