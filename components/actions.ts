/** What can be done on the home screen and with a saved cluster. */
import { t } from '../src/base/language.ts';
import { KEYS } from './common-keys.ts';
import type { AppOperation } from './operations.ts';

export interface Action<Id extends string = string> {
  id: Id;
  /** Works on every screen of a cluster without selecting the entry. A letter means the same everywhere. */
  key?: string;
  title: string;
  detail: string;
}

export type HomeAction = 'new' | 'try' | 'troubleshoot' | 'adopt' | 'import';
export const HOME_ACTIONS: readonly Action<HomeAction>[] = [
  { id: 'new', key: 'n', title: t`New cluster`, detail: t`one host is enough to start, three are better` },
  { id: 'try', title: t`Try it here`, detail: t`a real sandbox cluster on this computer` },
  { id: 'troubleshoot', key: 'd', title: t`Troubleshoot`, detail: t`paste an error here or anywhere on this screen` },
  { id: 'adopt', title: t`Adopt a cluster`, detail: t`running etcd, or a lost profile` },
  { id: 'import', title: t`Import`, detail: t`a cluster from another computer` },
];

/** An entry in the menu of a saved cluster. Features provide them. */
export interface ClusterAction extends Action {
  /** Starts at once. Without it, the entry opens the page that has its id. */
  operation?: AppOperation;
  /** The app's menu leaves it out, because a page has it. Its key still works everywhere. */
  isOnPage?: true;
  /**
   * Printed commands that become keys, by their words before the cluster's name, such as `snapshot restore`. Each gets
   * the words after the name, and returns undefined if the app cannot do what they say.
   */
  steps?: Readonly<Record<string, (args: readonly string[]) => AppStep | undefined>>;
}

export type RunEnding = 'failure' | 'success';

/** What the app does instead of a printed command. */
export interface AppStep {
  /** Shown beside the key: "write the names to /etc/hosts". */
  title: string;
  /** Default: the next free digit. */
  key?: string | undefined;
  /** Starts at once, with its plan. */
  operation?: AppOperation;
  /** Opens if there is no operation. Default: what the menu entry does. */
  page?: string;
  /** Selected first on that page. */
  member?: string;
  /** When it becomes a key. Default: after a failure, because most commands in a result are for later or elsewhere. */
  after?: readonly RunEnding[];
}

export const RESUME_BINDING = {
  keys: [KEYS.resume],
  hint: t`finish`,
  help: t`finishes the operation; shows the plan first`,
};

export const UPGRADE_KEY = 'u';

/** The footer of a cluster's page, in this order. */
export const MAIN_ACTIONS: readonly (readonly [id: string, hint: string])[] = [
  ['shell', t`shell`],
  ['handoffs', t`clients`],
  ['backups', t`backups`],
  ['members', t`members`],
  ['settings', t`settings`],
  ['replay', t`apply`],
];

/** The first level of a cluster's menu, in this order. */
const COMMON = ['diagnose', 'shell', 'handoffs', 'backups', 'members', 'certificates', 'settings', 'replay'];
const ADVANCED: ClusterAction = {
  id: 'advanced',
  title: t`Advanced`,
  detail: t`upgrade, alerts, profile, uninstall and more`,
};
/** Rarely needed, or destructive. */
const LAST = ['profile', 'clone', 'delete', 'uninstall'];

export const listMenuActions = (actions: readonly ClusterAction[]): ClusterAction[] => [
  ...COMMON.flatMap((id) => actions.filter((each) => each.id === id)),
  ADVANCED,
];

export const listAdvancedActions = (actions: readonly ClusterAction[]): ClusterAction[] =>
  actions
    .filter(({ id, isOnPage }) => !isOnPage && !COMMON.includes(id))
    .sort((one, other) => LAST.indexOf(one.id) - LAST.indexOf(other.id));
