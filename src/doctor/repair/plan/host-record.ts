/**
 * Makes the steps that change a host safe to run at any time. Each checks the state that it was made for, and leaves a script on the
 * host that undoes it. That script also shows the next step that this one has run.
 */

import { posix } from 'node:path';
import { t } from '../../../base/language.ts';
import { quote } from '../../../base/quote.ts';
import { uniqueBy } from '../../../base/unique.ts';
import type { Cluster, MemberChange } from './change.ts';
import { asRoot, toWord } from './shell.ts';
import { OUTDATED, type Undo } from './task.ts';

export const locateBackups = ({ stamp }: Pick<Cluster, 'stamp'>): string => `/var/backups/etcd-fix-${stamp}`;

/** @param conditions shell commands */
export function requireState(conditions: readonly string[]): string {
  const message = t`This step was already run, is out of order, or is outdated. It changed nothing. Run the doctor again.`;
  return `{ ${conditions.join(' &&\n    ')} ||\n    { echo ${toWord(message)}; (exit ${OUTDATED}); }; }`;
}

/** What a step is about to change. */
export interface Targets {
  /** Files or folders. */
  replaced?: readonly string[];
  created?: readonly string[];
  /** Only their owner or mode changes. */
  opened?: readonly string[];
}

export interface GuardedStep {
  /** Checks the state, and saves what the step changes. */
  before: string[];
  /** Follows the step's last change to a file. */
  after: string;
  undo: Undo;
}

export class HostRecord {
  readonly #change: MemberChange;
  readonly #folder: string;
  #steps = 0;
  /** The first step since the last restart. */
  #first = 1;

  constructor(change: MemberChange, cluster: Cluster) {
    this.#change = change;
    this.#folder = locateBackups(cluster);
  }

  /** Call it in the order of the steps. */
  guard(targets: Targets): GuardedStep {
    this.#steps += 1;
    const { member } = this.#change;
    const scripts: string[] = [];
    for (let step = this.#steps; step >= this.#first; step--) scripts.push(this.#locateScript(step));
    // An interrupted run may not have come to the last one.
    const commands = scripts.map((path) => `(${this.#asRoot(`test ! -e ${path}`)} || ${this.#asRoot(`sh ${path}`)})`);
    return {
      before: [...this.#checkState(), ...this.#save(targets)],
      after: this.#asRoot(`touch ${this.#locateScript(this.#steps)}`),
      undo: { id: `${this.#first} ${member.name}`, host: member.name, tasks: [{ host: member.name, commands }] },
    };
  }

  /** From now on, the member has served with the changes so far, so a failed step keeps them. */
  markRestarted(): void {
    this.#first = this.#steps + 1;
  }

  #asRoot(command: string): string {
    return asRoot(this.#change.member, command);
  }

  #locateScript(step: number): string {
    return `${this.#folder}/undo-${step}.sh`;
  }

  /** etcd's files and settings are as the inspection, or the previous step, has left them. */
  #checkState(): string[] {
    const files = listWatchedFiles(this.#change);
    const conditions = [this.#asRoot(`test ! -e ${this.#locateScript(this.#steps)}`)];
    if (this.#steps === 1) {
      const times = files.flatMap(({ modifiedAt }) => (modifiedAt === undefined ? [] : modifiedAt / 1000));
      conditions.push(`test "$(${this.#asRoot('stat -Lc %Y "$@"')} 2>/dev/null | xargs)" = "${times.join(' ')}"`);
    } else {
      const previous = this.#locateScript(this.#steps - 1);
      const findNewer = this.#asRoot(`find -L "$@" -maxdepth 0 -newer ${previous}`);
      conditions.push(this.#asRoot(`test -e ${previous}`), `test -z "$(${findNewer} 2>/dev/null)"`);
    }
    return [`set -- ${files.map(({ path }) => toWord(path)).join(' ')}`, requireState(conditions)];
  }

  #save({ replaced = [], created = [], opened = [] }: Targets): string[] {
    const script = this.#locateScript(this.#steps);
    const locateCopy = (path: string): string =>
      `${this.#folder}/${this.#steps}.${[...replaced, ...created].indexOf(path) + 1}-${posix.basename(path)}`;
    const lines = [
      'set -e',
      // cp keeps a link to the file, and a container's mount of it.
      ...replaced.map((path) => `cp -aT ${quote(locateCopy(path))} "$(readlink -f ${quote(path)})"`),
      ...created.map((path) => `test ! -e ${quote(path)} || mv ${quote(path)} ${quote(locateCopy(path))}`),
    ];
    const append = `| ${this.#asRoot(`tee -a ${script}`)} >/dev/null`;
    const saveAccess = (path: string): string => {
      const word = quote(path).replaceAll('%', '%%');
      const format = toWord(`chown %u:%g ${word}; chmod %a ${word}`);
      return `${this.#asRoot(`stat -Lc ${format} ${toWord(path)}`)} ${append}`;
    };
    return [
      this.#asRoot(`mkdir -p -m 700 ${this.#folder}`),
      ...replaced.map((path) => this.#asRoot(`cp -aH ${toWord(path)} ${toWord(locateCopy(path))}`)),
      `printf "%s\\n" ${[...lines, `mv ${script} ${script}.done`].map(toWord).join(' ')} ${append}`,
      ...opened.map(saveAccess),
    ];
  }
}

/** A file that is missing has no time. A new key is left out, because an earlier step creates it. */
function listWatchedFiles({ member, installations }: MemberChange): { path: string; modifiedAt?: number }[] {
  const newKeys = installations.flatMap(({ issuance }) => (issuance?.isNewKey ? issuance.keyPath : []));
  const files = [...Object.values(member.files), ...installations.map(({ target }) => target)].filter(
    ({ path, inside, exists, modifiedAt }) =>
      inside?.mounted !== false && !newKeys.includes(path) && (!exists || modifiedAt !== undefined),
  );
  const settings = Object.values(member.resources?.places ?? {}).filter(({ modifiedAt }) => modifiedAt !== undefined);
  return uniqueBy([...files, ...settings], ({ path }) => path);
}
