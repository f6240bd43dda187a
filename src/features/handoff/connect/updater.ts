/**
 * A copy is one client's files on one host.
 * This keeps the copies up to date as part of every run. The engine calls `extendPlan`, `begin`, `apply`
 * and `conclude` in that order. A client's host that fails only causes a warning, unless the user has asked to connect it.
 */

import { uniqBy } from 'es-toolkit/array/uniqBy';
import { cleanLine } from '../../../base/clean.ts';
import { asWizardError, type WizardError } from '../../../base/errors.ts';
import { t } from '../../../base/language.ts';
import type { ClientUpdater, ConvergeOptions } from '../../../engine/options.ts';
import { performAction } from '../../../engine/perform.ts';
import { toSummary } from '../../../engine/summary.ts';
import type { Party } from '../../../engine/verify/access/party.ts';
import type { ClientAccess } from '../../../frontends/io.ts';
import { putBundle } from '../../../hosts/bundle.ts';
import type { RemoteFile, Transport } from '../../../hosts/transport.ts';
import { flattenFindings, type PreflightFinding } from '../../../plan/finding.ts';
import type { Plan } from '../../../plan/types.ts';
import type { ClientHost, ClientKind } from '../../../profile/consumers.ts';
import type { InstalledClient } from '../../../state/installed-clients.ts';
import { listReaderPlaces, type ReaderPlace } from './ca-readers.ts';
import { ClientConnections } from './connections.ts';
import { type Copy, describeCertificate, findCurrentCertificate, listClientCas, listEndpoints } from './copies.ts';
import { describeEffects, findEvent } from './effects.ts';
import { isRequested, isWithheld } from './eligibility.ts';
import { type Inspection, inspectCopy } from './inspect.ts';
import { inspectCopies, isStop, listRevokedSerials } from './inspect-copies.ts';
import { listProgramSteps } from './next-steps.ts';
import { readCopies, readFormerHost } from './parties.ts';
import {
  describeUpdates,
  getActionId,
  groupByProgram,
  planFiles,
  warnOfFormerMember,
  warnOutdated,
  warnRevoked,
} from './plan.ts';
import type { ClusterEvent, ProgramKeys, SecretPlan } from './program.ts';
import { Restarts } from './restarts.ts';
import { createSecretAccess } from './secrets.ts';

declare module '../../../engine/options.ts' {
  interface Operation {
    /** The user asks to connect this program, so its problems stop the run. */
    connects?: { kind: ClientKind; verifies: boolean };
    /** The operation replaces all data with a snapshot, which has these keys of known programs. */
    restores?: ProgramKeys;
    /** The operation stops if it would lock out a program that has not read the new CA. */
    waitsForClients?: boolean;
    /** Keys were stolen, so hosts that are not members get no new ones until they are connected again. */
    distrustsClients?: boolean;
  }
}

export class CopyUpdater implements ClientUpdater {
  readonly #run: ClientAccess;
  readonly #copies: readonly Copy[];
  readonly #connections: ClientConnections;
  /** Finds out on the clients' hosts which programs need a restart to read a new CA. */
  readonly #restarts: Restarts;
  readonly #secrets = new Map<ClientKind, SecretPlan>();
  /** The last plan that was extended, and the result. The same actions do not cause another inspection. */
  #last: { given: Plan; plan: Plan } | undefined;
  /** The copies that this run updates, or has found up to date. */
  #inspections: Inspection[] = [];
  /** The copies that get no new files, because their hosts may be compromised. */
  #withheld: Copy[] = [];
  /** Warnings for the plan, which the summary repeats. */
  #warnings: PreflightFinding[] = [];
  #notes: string[] = [];
  /** The first error on a host that the user asked to connect. It fails the run at the end. */
  #failure: WizardError | undefined;

  constructor(run: ClientAccess, copies: readonly Copy[]) {
    this.#run = run;
    this.#copies = copies;
    this.#connections = new ClientConnections(run.connect, run.profile.hosts);
    this.#restarts = new Restarts(this.#connections);
  }

  get warnings(): readonly PreflightFinding[] {
    return this.#warnings;
  }

  async extendPlan(options: ConvergeOptions, plan: Plan, members: ReadonlyMap<string, Transport>): Promise<Plan> {
    this.#connections.members = members;
    if (this.#last?.given.actions !== plan.actions) this.#last = { given: plan, plan: await this.#plan(options, plan) };
    return this.#last.plan;
  }

  async #plan(options: ConvergeOptions, plan: Plan): Promise<Plan> {
    const { profile, state } = this.#run;
    const { operation } = options;
    // An outage, a restore or a removal of the cluster, if the plan causes one.
    const event = findEvent(operation, plan);
    // An operation with a plan of its own in place of applying the profile, such as a restart, changes nothing that clients have.
    if (operation.plan?.replace) {
      const measuresAll = true;
      if (event) await this.#restarts.measure(options, listReaderPlaces(profile, []), measuresAll);
      return { ...plan, findings: [...plan.findings, ...this.#describeEffects(event)] };
    }
    const clusterRecords = await state.read();
    const reachedMembers = profile.hosts.filter(({ name }) => !plan.skipped?.hosts.includes(name));
    this.#withheld = this.#copies.filter((copy) => isWithheld(options, reachedMembers, copy));
    const trustedCopies = this.#copies.filter((copy) => !this.#withheld.includes(copy));
    this.#warnings = await warnOfFormerMember(this.#run, trustedCopies, operation.formerHost);
    const { findings, warnings, inspections, revoked } = await inspectCopies(
      { run: this.#run, connections: this.#connections, options, plan, known: clusterRecords },
      trustedCopies,
    );
    this.#inspections = inspections;
    this.#withheld.push(...revoked);
    this.#warnings.push(...warnings);
    this.#warnings.unshift(...warnRevoked(this.#run, this.#withheld));
    this.#warnings.push(...uniqBy(flattenFindings(inspections.map(({ caFinding }) => caFinding)), ({ id }) => id));
    await this.#planSecrets(options, plan);

    const gainingCa = inspections.filter(({ hasNewCa, isNew }) => hasNewCa && !isNew);
    const isAffected = event !== undefined || clusterRecords.rotation !== undefined || gainingCa.length > 0;
    await this.#restarts.measure(options, listReaderPlaces(profile, trustedCopies), isAffected);
    // Whether this plan adds a CA to the file of a program that reads it only at startup.
    const getsCa = ({ kind, host }: ReaderPlace) =>
      gainingCa.some(({ copy }) => copy.kind === kind && copy.host.name === host.name);
    findings.push(...(await this.#restarts.planFindings(options, clusterRecords, getsCa)));
    if (event === 'restore') findings.push(...this.#checkRestore(operation.restores));

    if (findings.some(isStop)) return { ...plan, actions: [], findings: [...plan.findings, ...findings] };
    return {
      ...plan,
      actions: [...plan.actions, ...inspections.flatMap((each) => planFiles(each, this.#secrets.get(each.copy.kind)))],
      findings: [
        ...findings,
        ...describeUpdates(inspections),
        ...this.#warnings,
        ...plan.findings,
        ...this.#describeEffects(event),
      ],
    };
  }

  #describeEffects(event: ClusterEvent | undefined): PreflightFinding[] {
    return describeEffects(event, [...this.#copies.filter(({ isRevoked }) => !isRevoked), ...this.#restarts.running]);
  }

  async #planSecrets({ operation }: ConvergeOptions, plan: Plan): Promise<void> {
    // A program checks its secret against etcd's keys: those of the snapshot in a restore, or else those of the
    // running cluster. A new or stopped cluster has none to read.
    const access = createSecretAccess(
      this.#run,
      operation.restores ?? (plan.state === 'running' ? 'cluster' : undefined),
    );
    this.#secrets.clear();
    for (const { kind, program, hosts } of groupByProgram(this.#inspections.filter(({ copy }) => copy.isConnected))) {
      const secret = await program.planSecret?.(hosts, access);
      if (secret === undefined) continue;
      this.#secrets.set(kind, secret);
      this.#warnings.push(...flattenFindings(secret.findings));
    }
  }

  #checkRestore(keys: ProgramKeys = new Map()): PreflightFinding[] {
    const checks = groupByProgram(this.#inspections).map(({ kind, program, hosts }) =>
      program.checkRestore?.(hosts, this.#listUnreached(kind), keys),
    );
    return flattenFindings(checks);
  }

  #listUnreached(kind: ClientKind): ClientHost[] {
    const reached = this.#inspections.map(({ copy }) => copy);
    return this.#copies.filter((copy) => copy.kind === kind && !reached.includes(copy)).map(({ host }) => host);
  }

  /**
   * Saves the programs' passwords, which etcd may get next. Records the withheld copies as revoked, because a replay that
   * finishes an interrupted run must withhold the same keys.
   */
  async begin(): Promise<void> {
    for (const { client, password } of this.#inspections.map(({ input }) => input))
      if (password?.text) await this.#run.state.clients.replacePassword(client, password.text);
    const records = this.#withheld.map(({ kind, host, record }) => ({
      kind,
      host: host.name,
      ...record,
      isRevoked: true as const,
    }));
    await this.#run.state.installedClients.save(records);
  }

  async #saveSecrets(): Promise<Map<ClientKind, RemoteFile | undefined>> {
    const files = new Map<ClientKind, RemoteFile | undefined>();
    for (const [kind, secret] of this.#secrets) {
      const { file, lines } = await secret.save();
      files.set(kind, file);
      if (lines.length > 0) this.#notes.push('', ...lines);
    }
    return files;
  }

  /**
   * @param stamp names this run's backup folder
   * @param touched the hosts that the run has changed. Each host that is written to is added
   */
  async apply(options: ConvergeOptions, plan: Plan, stamp: string, touched: Set<string>): Promise<void> {
    const { profile } = this.#run;
    const inspections = this.#inspections;
    const secrets = await this.#saveSecrets();
    const backupFolder = `/var/backups/etcd-wizard/${profile.name}/${stamp}`;
    const write = async (each: Inspection) => {
      const { copy, transport } = each;
      const revoked = listRevokedSerials(plan);
      const inspectOptions = {
        replacesLeftovers: isRequested(options, copy),
        needsHelpers: true,
        revoked,
        password: each.input.password?.text,
      };
      // The copy is inspected again, because its new certificate did not exist when the plan was made.
      const { files, folders = [] } = (await inspectCopy(this.#run, copy, transport, inspectOptions)).install;
      files.unshift(...(each.hostFiles ?? []));
      const secret = secrets.get(copy.kind);
      // The secret is written before the settings, whose presence marks the host as connected.
      if (secret && this.#secrets.get(copy.kind)?.hosts.includes(copy.host.name)) files.unshift(secret);
      touched.add(each.host.name);
      const bundle = { files, folders, versioned: [], backupFolder };
      await putBundle(each.transport, bundle, { privileged: true, signal: options.signal });
      // `performAction` takes a returned text as the reason for skipping the action.
      return undefined;
    };
    // The copies are written one at a time, because several programs may share a host.
    for (const each of inspections) {
      const action = plan.actions.find(({ id }) => id === getActionId(each.copy));
      if (action === undefined) continue;
      await performAction(action, options, () => write(each).catch((thrown) => this.#skip(options, each, thrown)));
    }
    await this.#restarts.measureAgain(options);
    await this.#record(options);
  }

  /**
   * Turns the failure of one copy into a warning.
   * @returns the reason
   */
  #skip(options: ConvergeOptions, each: Inspection, thrown: unknown): string {
    const error = asWizardError(thrown);
    if (options.signal.aborted) throw error;
    if (isRequested(options, each.copy)) this.#failure ??= error;
    this.#inspections = this.#inspections.filter((other) => other !== each);
    this.#warnings.push(warnOutdated(this.#run, each.copy, error));
    return error.withoutHost;
  }

  /** Records what each copy has now, so that later runs and the health report can tell when it is outdated. */
  async #record(options: ConvergeOptions): Promise<void> {
    const { profile, state } = this.#run;
    const [clusterRecords, cas] = await Promise.all([state.read(), listClientCas(state)]);
    const records: InstalledClient[] = [];
    for (const { copy, user, hasSettings, wasRemovedByUser, keptCertificate } of this.#inspections) {
      const { kind, host, record } = copy;
      const pem = wasRemovedByUser ? undefined : findCurrentCertificate(copy, clusterRecords);
      const certificate = describeCertificate(keptCertificate ?? pem);
      if (pem !== undefined && !keptCertificate && certificate?.fingerprint !== record?.certificate?.fingerprint) {
        // Only etcdctl's copies from `--install` record a user.
        const place = record?.user === undefined ? t`${kind} on ${host.address}` : t`${user} on ${host.name}`;
        await state.clientLog.add(pem, place);
      }
      records.push({
        kind,
        host: host.name,
        ...(host.address !== host.name && { address: host.address }),
        user: record?.user,
        certificate,
        cas,
        ...(hasSettings && { endpoints: listEndpoints(profile) }),
        ...(wasRemovedByUser && { isGone: true }),
      });
    }
    await state.installedClients.save(records);
    await this.#restarts.save(options);
  }

  readParties(options: ConvergeOptions): Promise<Party[]> {
    // A withheld copy's host gets no login.
    const copies = this.#copies.filter((copy) => !copy.isRevoked && !this.#withheld.includes(copy));
    return readCopies(options, copies, this.#connections, this.#inspections);
  }

  readFormerHost(options: ConvergeOptions, transport: Transport): Promise<Party[]> {
    return readFormerHost(options, this.#copies, transport);
  }

  async conclude(options: ConvergeOptions, plan: Plan): Promise<string[]> {
    // The engine calls neither `begin` nor `apply` for a plan without actions.
    if (plan.actions.length === 0) {
      await this.begin();
      await this.#saveSecrets();
      await this.#record(options);
    }
    if (this.#failure) throw this.#failure;
    const { connects } = options.operation;
    const inspections = this.#inspections;
    const requestedInspections = inspections.filter(({ copy }) => isRequested(options, copy));
    const lines: string[] = [];
    if (connects?.verifies) {
      const { verifyClients } = await import('./verify.ts');
      lines.push(await verifyClients(this.#run, requestedInspections, this.#connections.members));
    }
    // New settings and a new CA need only one restart.
    const restarts = uniqBy(
      [...describeUpdates(inspections), ...this.#restarts.listWarnings()],
      ({ remedy }) => `${remedy}`,
    );
    lines.push(...toSummary([...this.#warnings, ...restarts]), ...this.#notes);
    lines.push(...(await listProgramSteps(this.#run, options, inspections, (kind) => this.#listUnreached(kind))));
    return lines.map((line) => cleanLine(line));
  }

  close(): Promise<void> {
    return this.#connections.close();
  }
}
