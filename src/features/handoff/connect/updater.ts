/** Keeps the installed copies up to date as part of every run. A client's host never blocks work on the cluster. */

import { cleanLine } from '../../../base/clean.ts';
import { asWizardError, WizardError } from '../../../base/errors.ts';
import { groupBy } from '../../../base/group.ts';
import { t } from '../../../base/language.ts';
import type { ClientUpdater, ConvergeOptions } from '../../../engine/options.ts';
import { performAction } from '../../../engine/perform.ts';
import type { ClientAccess } from '../../../frontends/io.ts';
import { putBundle } from '../../../hosts/bundle.ts';
import { openTransports } from '../../../hosts/connect.ts';
import type { Transport } from '../../../hosts/transport.ts';
import { flattenFindings, type PreflightFinding } from '../../../plan/finding.ts';
import type { Plan } from '../../../plan/types.ts';
import type { ClientKind } from '../../../profile/consumers.ts';
import type { InstalledClient } from '../../../state/installed-clients.ts';
import { isCommand } from '../../../terminal/plain-lines.ts';
import {
  type Copy,
  describeCertificate,
  findCurrentCertificate,
  isOutdated,
  listEndpoints,
  listFingerprints,
} from './copies.ts';
import { type Inspection, inspectCopy } from './inspect.ts';
import { createTokenFile } from './k3s.ts';
import {
  getActionId,
  getsToken,
  isReissued,
  listK3sServers,
  planFiles,
  stopConnecting,
  warnOfRestarts,
  warnOutdated,
  warnRevoked,
} from './plan.ts';
import { PROGRAMS } from './programs.ts';

declare module '../../../engine/options.ts' {
  interface Operation {
    /** The user asks to connect this program, so its problems stop the run. */
    connects?: { kind: ClientKind; verifies: boolean };
  }
}

/** Shorter than for members, since the run goes on without the host. */
const READY_MS = 8000;

export class CopyUpdater implements ClientUpdater {
  readonly #run: ClientAccess;
  readonly #copies: readonly Copy[];
  readonly #opened = new Map<string, Transport | WizardError>();
  #last: { given: Plan; plan: Plan } | undefined;
  #members: ReadonlyMap<string, Transport> = new Map();
  #inspections: Inspection[] = [];
  #revoked: Copy[] = [];
  /** Repeated in the summary. */
  #warnings: PreflightFinding[] = [];
  #failure: WizardError | undefined;

  constructor(run: ClientAccess, copies: readonly Copy[]) {
    this.#run = run;
    this.#copies = copies;
  }

  async extendPlan(options: ConvergeOptions, plan: Plan, members: ReadonlyMap<string, Transport>): Promise<Plan> {
    this.#members = members;
    if (this.#last?.given.actions !== plan.actions) this.#last = { given: plan, plan: await this.#plan(options, plan) };
    return this.#last.plan;
  }

  async #plan(options: ConvergeOptions, plan: Plan): Promise<Plan> {
    const run = this.#run;
    const known = await run.state.read();
    const isAsked = (copy: Copy) => isRequested(options, copy);
    const isDue = (copy: Copy) => isReissued(plan, copy) || isOutdated(copy, run.profile, known);
    this.#revoked = this.#copies.filter((copy) => copy.isRevoked && !isAsked(copy));
    const copies = this.#copies.filter((copy) => !this.#revoked.includes(copy) && (copy.isConnected || isDue(copy)));
    await this.#open(options, copies);
    const results = await Promise.all(
      copies.map(async (copy) => ({ copy, result: await this.#inspect(copy, plan).catch(asWizardError) })),
    );
    options.signal.throwIfAborted();
    const findings: PreflightFinding[] = [];
    this.#warnings = warnRevoked(run, this.#revoked);
    this.#inspections = [];
    for (const { copy, result } of results) {
      if (result instanceof WizardError) {
        if (isAsked(copy) && copy.record === undefined) findings.push(stopConnecting(copy, result));
        else if (isDue(copy)) this.#warnings.push(warnOutdated(run, copy, result.withoutHost));
        else if (isAsked(copy)) this.#warnings.push({ ...stopConnecting(copy, result), severity: 'warn' });
        continue;
      }
      const found = flattenFindings((result.isNew || isAsked(copy)) && PROGRAMS[copy.kind].check?.(result));
      const blocker = found.find(isStop);
      if (blocker && !isAsked(copy)) this.#warnings.push({ ...blocker, severity: 'warn' });
      else findings.push(...found);
      if (!blocker) this.#inspections.push(result);
    }
    if (findings.some(isStop)) return { ...plan, actions: [], findings: [...plan.findings, ...findings] };
    const all = this.#inspections;
    if (known.beginsPhase && known.rotation?.phase === 'certificates') findings.push(...warnOfRestarts(all, true));
    return {
      ...plan,
      actions: [...plan.actions, ...all.flatMap((each) => planFiles(each, all))],
      findings: [...findings, ...warnOfRestarts(all), ...this.#warnings, ...plan.findings],
    };
  }

  /** Members have the run's own connections. */
  async #open({ emit, operation }: ConvergeOptions, copies: readonly Copy[]): Promise<void> {
    const hosts = new Map(copies.map(({ host }) => [host.name, host]));
    for (const name of [...this.#run.profile.hosts.map((host) => host.name), ...this.#opened.keys()])
      hosts.delete(name);
    if (hosts.size === 0) return;
    const { connect } = this.#run;
    const options = operation.connects ? connect : { ...connect, readyMs: READY_MS };
    for (const [host, opened] of await openTransports([...hosts.values()], options)) {
      this.#opened.set(host, opened);
      if (!(opened instanceof WizardError)) emit({ type: 'host', host, state: 'connected', detail: opened.label });
    }
  }

  async #inspect(copy: Copy, plan: Plan): Promise<Inspection> {
    const { name } = copy.host;
    const transport = this.#members.get(name) ?? this.#opened.get(name);
    if (transport === undefined) throw new WizardError('connect', t`Could not inspect ${name}.`);
    if (transport instanceof WizardError) throw transport;
    return inspectCopy(this.#run, copy, transport, isReissued(plan, copy));
  }

  async apply(options: ConvergeOptions, plan: Plan, stamp: string, touched: Set<string>): Promise<void> {
    const { profile, state } = this.#run;
    const all = this.#inspections;
    const servers = listK3sServers(all);
    const token = servers.some(({ isNew }) => isNew) ? await createTokenFile(state, servers) : undefined;
    const backupFolder = `/var/backups/etcd-wizard/${profile.name}/${stamp}`;
    const write = async (each: Inspection) => {
      // The certificates that the plan named exist now.
      const { files, folders = [] } = (await inspectCopy(this.#run, each.copy, each.transport, false)).install;
      // Before the settings, whose presence marks the host as connected.
      if (token && getsToken(each, all)) files.unshift(token);
      touched.add(each.host.name);
      const bundle = { files, folders, versioned: [], backupFolder };
      await putBundle(each.transport, bundle, { privileged: true, signal: options.signal });
      return undefined;
    };
    // One at a time, since several programs may share a host.
    for (const each of all) {
      const action = plan.actions.find(({ id }) => id === getActionId(each.copy));
      if (action === undefined) continue;
      await performAction(action, options, () => write(each).catch((thrown) => this.#skip(options, each, thrown)));
    }
    await this.#record();
  }

  /** @returns the reason */
  #skip(options: ConvergeOptions, each: Inspection, thrown: unknown): string {
    const error = asWizardError(thrown);
    if (options.signal.aborted) throw error;
    if (isRequested(options, each.copy)) this.#failure ??= error;
    this.#inspections = this.#inspections.filter((other) => other !== each);
    this.#warnings.push(warnOutdated(this.#run, each.copy, error.withoutHost));
    return error.withoutHost;
  }

  async #record(): Promise<void> {
    const { profile, state } = this.#run;
    const known = await state.read();
    const records: InstalledClient[] = [];
    for (const { copy, user, hasSettings, isGone } of this.#inspections) {
      const { kind, host, record } = copy;
      const pem = isGone ? undefined : findCurrentCertificate(copy, known);
      const certificate = describeCertificate(pem);
      if (pem !== undefined && certificate?.fingerprint !== record?.certificate?.fingerprint) {
        const place = record?.user === undefined ? t`${kind} on ${host.address}` : t`${user} on ${host.name}`;
        await state.clientLog.add(pem, place);
      }
      records.push({
        kind,
        host: host.name,
        user: record?.user,
        certificate,
        cas: listFingerprints(known.ca.client?.certificatePem),
        ...(hasSettings && { endpoints: listEndpoints(profile) }),
        ...(isGone && { isGone }),
      });
    }
    for (const { record } of this.#revoked) if (record) records.push({ ...record, isRevoked: true });
    await state.installedClients.save(records);
  }

  async conclude(options: ConvergeOptions, plan: Plan): Promise<string[]> {
    if (plan.actions.length === 0) await this.#record();
    if (this.#failure) throw this.#failure;
    const { connects } = options.operation;
    const asked = this.#inspections.filter(({ copy }) => isRequested(options, copy));
    const lines: string[] = [];
    if (connects?.verifies) {
      const { verifyClients } = await import('./verify.ts');
      lines.push(await verifyClients(this.#run, asked, this.#members));
    }
    const others = this.#inspections.filter((each) => !asked.includes(each));
    for (const { what, why, remedy } of [...this.#warnings, ...warnOfRestarts(others)])
      lines.push('', `▲ ${what} ${why}`, ...remedy.map((line) => (isCommand(line) ? `  ${line}` : line)));
    const starting = [...others.filter(({ isNew }) => isNew), ...asked];
    for (const [kind, [first, ...rest]] of groupBy(starting, ({ copy }) => copy.kind))
      if (first) lines.push('', ...PROGRAMS[kind].listNextSteps([first, ...rest]));
    return lines.map((line) => cleanLine(line));
  }

  async close(): Promise<void> {
    for (const each of this.#opened.values())
      if (!(each instanceof WizardError)) await each.close().catch(() => undefined);
    this.#opened.clear();
  }
}

const isStop = ({ severity }: PreflightFinding): boolean => severity === 'stop';

const isRequested = ({ operation }: ConvergeOptions, { kind, isConnected }: Copy): boolean =>
  isConnected && operation.connects?.kind === kind;
