/**
 * Carries out the steps of a repair or its undo, on this computer and over the open connections. It passes the work
 * files between the tasks, and checks after each restart that the member came back as itself (comparison.ts).
 */

import { uniqBy } from 'es-toolkit/array/uniqBy';
import { cleanLine } from '../../../base/clean.ts';
import { asWizardError, createInterruptedError, WizardError } from '../../../base/errors.ts';
import { delayExit } from '../../../base/interruption.ts';
import { t } from '../../../base/language.ts';
import { MAX_BYTES } from '../../../base/limits.ts';
import { readUtf8 } from '../../../base/regular-file.ts';
import { createSkippedPassphraseError } from '../../../base/secrets/skipped-passphrase.ts';
import type { MemberState } from '../../../etcd/member-state.ts';
import type { Transport } from '../../../hosts/transport.ts';
import { decodePemBlocks } from '../../../pki/go-pem.ts';
import { decryptKey, readPrivateKey, readPublicKey } from '../../../pki/private-key.ts';
import { detectOutdatedCa } from '../../checks/trust.ts';
import type { MemberEvidence } from '../../evidence.ts';
import { CLIENT } from '../../queries.ts';
import { type CaKeyFile, nameCertificate } from '../plan/certificates.ts';
import { describePresent } from '../plan/present.ts';
import type { Repair } from '../plan/repair.ts';
import { formatHostCheck, retry } from '../plan/requests.ts';
import { CHECK_WAIT } from '../plan/restart-steps.ts';
import { nameFolder, toWord } from '../plan/shell.ts';
import type { Step, Task } from '../plan/task.ts';
import { RestartComparison, waitsFor } from './comparison.ts';
import { runHostTask, type TaskResult } from './host-task.ts';
import { readStateFromHere, runLocalTask } from './local-task.ts';
import { readStateOnHost } from './read-state.ts';

const PASSPHRASE_TRIES = 3;

export interface RunnerOptions {
  /** The connection to each host, by the host names that the steps use. */
  transports: ReadonlyMap<string, Transport>;
  /** @returns undefined without a terminal */
  askPassphrase(question: { id: string; prompt: string; retry: boolean }): Promise<string | undefined>;
  signal: AbortSignal;
}

const formatKey = ({ host, path }: CaKeyFile): string => cleanLine(host === CLIENT ? path : `${host}:${path}`);

/** An undo has no `changes`. */
type Work = Pick<Repair, 'cluster' | 'steps'> & Partial<Pick<Repair, 'changes'>>;

export class RepairRunner {
  readonly #repair: Work;
  readonly #comparison: RestartComparison;
  readonly #options: RunnerOptions;
  /** The work files, by name: intermediate results, such as signing requests, that one task produces for another. */
  readonly #files = new Map<string, Buffer>();
  /** By the key's host and path. */
  readonly #passphrases = new Map<string, string>();

  constructor(repair: Work, options: RunnerOptions) {
    this.#repair = repair;
    this.#options = options;
    this.#comparison = new RestartComparison(repair, {
      readState: (member) => this.#readState(member),
      runTask: (task) => this.#runTask(task),
    });
  }

  /** Asks for the passphrases of encrypted CA keys. Changes nothing. @throws WizardError `no-terminal`, `pki` */
  async unlockKeys(): Promise<void> {
    const keys = this.#repair.steps
      .flatMap(({ tasks }) => tasks)
      .flatMap(({ caKey }) => (caKey?.isEncrypted ? caKey : []));
    for (const key of uniqBy(keys, formatKey)) await this.#unlock(key);
  }

  /**
   * Guard: a health check that fails on a healthy member would stop the repair halfway, so each is tried before the
   * first change.
   * @throws WizardError `remote`
   */
  async testHealthChecks(): Promise<void> {
    const { cluster, steps, changes = [] } = this.#repair;
    const withOutdatedCa = detectOutdatedCa(cluster.evidence).flatMap(({ hosts = [] }) => hosts);
    for (const { member, installations } of changes) {
      // These fail the check for a reason that the repair removes.
      const isFaulty =
        installations.some((each) => each.presentingPorts?.includes('client') && !each.waitsForCaTrust) ||
        member.files['server-key']?.blockedBy !== undefined ||
        withOutdatedCa.includes(member.name);
      if (isFaulty || !member.sample?.healthy || !steps.some((step) => waitsFor(step, member.name))) continue;
      const check = formatHostCheck(describePresent(member, cluster), cluster);
      if (check === undefined) continue;
      const { status, output } = await this.#runTask({ host: member.name, commands: [retry(check, CHECK_WAIT)] });
      if (status === 0) continue;
      const host = cleanLine(member.name);
      throw new WizardError('remote', t`The repair’s health check fails on ${host}, so no host was changed.`, {
        host,
        why: output.join(' '),
        next: [t`Make sure that etcdctl or curl on ${host} can reach its member, and run the repair again.`],
      });
    }
  }

  /** @throws WizardError `interrupted`; `partly-applied` if a member does not come back as it was. Any other failure is a result. */
  async run(step: Step): Promise<TaskResult> {
    using _ = delayExit(t`the current step of the repair`);
    await this.#comparison.beforeStep();
    const result = await this.#runTasks(step.tasks);
    await this.#comparison.afterStep(step, result);
    return result;
  }

  /** Members that were running, and whose data could not be compared across their restart. */
  listUncompared(): string[] {
    return [...this.#comparison.uncompared];
  }

  /**
   * Tries from this computer, then on the member's host: this computer may have no accepted certificate, and the host no client.
   */
  async #readState(member: MemberEvidence): Promise<MemberState | undefined> {
    const { cluster, changes = [] } = this.#repair;
    const { transports, signal } = this.#options;
    const { name, clientUrl: url } = member;
    const transport = transports.get(name);
    const fromHere = async () =>
      url ? readStateFromHere({ member: name, url }, { client: cluster.evidence.client, transports }) : undefined;
    const onHost = async () => {
      const beforeAndAfter = [describePresent(member, cluster), ...changes.filter((each) => each.member.name === name)];
      return transport && readStateOnHost(transport, beforeAndAfter, cluster, signal);
    };
    // Errors are ignored here, because the step's own commands report a lost connection or an unreadable file.
    const state = (await fromHere().catch(() => undefined)) ?? (await onHost().catch(() => undefined));
    if (signal.aborted) throw createInterruptedError();
    return state;
  }

  async #unlock(key: CaKeyFile): Promise<void> {
    const name = formatKey(key);
    for (let tries = 0; tries < PASSPHRASE_TRIES; tries++) {
      const question = { id: `ca-key:${name}`, prompt: t`Passphrase for ${name}`, retry: tries > 0 };
      const passphrase = await this.#options.askPassphrase(question);
      // Giving up after a wrong passphrase is reported as that wrong passphrase.
      if (passphrase === undefined && tries > 0) break;
      if (passphrase === undefined) throw createSkippedPassphraseError();
      const publicKey = await this.#readPublicKey(key, passphrase);
      if (publicKey === undefined) continue;
      if (publicKey !== key.ca.info.publicKey)
        throw new WizardError('pki', t`${name} is not the key of the CA "${cleanLine(nameCertificate(key.ca))}".`, {
          next: [t`Name the right one with --ca-key [HOST:]FILE.`],
        });
      this.#passphrases.set(name, passphrase);
      return;
    }
    throw new WizardError('pki', t`Incorrect passphrase for this key.`, { why: name });
  }

  /** @returns undefined if the passphrase is wrong */
  async #readPublicKey({ host, path }: CaKeyFile, passphrase: string): Promise<string | undefined> {
    if (host === CLIENT) {
      try {
        return readPublicKey(decryptKey(await readUtf8(path, MAX_BYTES.pem), passphrase));
      } catch (error) {
        if (asWizardError(error).code === 'pki') return undefined;
        throw error;
      }
    }
    const file = 'public-key.pem';
    const task = { host, commands: [`openssl pkey -in ${toWord(path)} -pubout >${file}`], writes: [file] };
    await this.#runOnHost(task, passphrase);
    return decodePemBlocks(this.#files.get(file)?.toString() ?? '')[0]?.der.toString('base64');
  }

  async #runTasks(tasks: readonly Task[]): Promise<TaskResult> {
    for (const task of tasks) {
      const result = await this.#runTask(task);
      if (result.status === 0) continue;
      const recovery = await this.#runTasks(task.onFailure ?? []);
      return { ...result, output: [...result.output, ...recovery.output] };
    }
    return { status: 0, output: [] };
  }

  async #runTask(task: Task): Promise<TaskResult> {
    const { transports, signal } = this.#options;
    const { evidence, now: inspectedAt } = this.#repair.cluster;
    // The cluster's time has moved on since the inspection, because the user may have read the plan for a while.
    const now = inspectedAt + Date.now() - evidence.at;
    try {
      signal.throwIfAborted();
      if (task.host !== CLIENT)
        return await this.#runOnHost(task, task.caKey && this.#passphrases.get(formatKey(task.caKey)));
      const openKey = async (key: CaKeyFile) => {
        const pem = await readUtf8(key.path, MAX_BYTES.pem);
        return readPrivateKey(key.isEncrypted ? decryptKey(pem, this.#passphrases.get(formatKey(key)) ?? '') : pem);
      };
      return await runLocalTask(task, {
        files: this.#files,
        openKey,
        client: evidence.client,
        transports,
        now,
        signal,
      });
    } catch (thrown) {
      if (signal.aborted) throw createInterruptedError({ cause: thrown });
      const { code, message, why } = asWizardError(thrown);
      const isDisconnected = task.host !== CLIENT || code === 'connect';
      return { status: 1, output: [message, why ?? ''].filter(Boolean).map(cleanLine), isDisconnected };
    }
  }

  #runOnHost(task: Task, passphrase: string | undefined): Promise<TaskResult> {
    const { transports, signal } = this.#options;
    const transport = transports.get(task.host);
    if (transport === undefined)
      throw new WizardError('connect', t`There is no connection to ${cleanLine(task.host)}.`);
    return runHostTask(transport, task, {
      folder: nameFolder(this.#repair.cluster),
      files: this.#files,
      passphrase,
      signal,
    });
  }
}
