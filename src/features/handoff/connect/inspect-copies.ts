/**
 * A copy is a client's files on one host.
 * This inspects those that a run may have to update, and decides for each whether the run updates it,
 * only warns of it, or stops. updater.ts builds the plan from the result.
 */

import { uniqBy } from 'es-toolkit/array/uniqBy';
import { asWizardError, WizardError } from '../../../base/errors.ts';
import type { ConvergeOptions } from '../../../engine/options.ts';
import type { ClientAccess } from '../../../frontends/io.ts';
import type { ControllerState } from '../../../plan/controller-state.ts';
import { flattenFindings, type PreflightFinding } from '../../../plan/finding.ts';
import type { Plan } from '../../../plan/types.ts';
import type { IssuedClient } from '../../../state/client-log.ts';
import type { ClientConnections } from './connections.ts';
import { type Copy, isOutdated, listClientCas } from './copies.ts';
import { isRequested, isUnlisted } from './eligibility.ts';
import { type Inspection, inspectCopy } from './inspect.ts';
import { choosePassword, createPasswordError, hasLogin } from './password.ts';
import { isReissued, stopConnecting, warnOfUnlistedClient, warnOutdated } from './plan.ts';
import { PROGRAMS } from './programs.ts';

interface Context {
  run: ClientAccess;
  connections: ClientConnections;
  options: ConvergeOptions;
  plan: Plan;
  /** This computer's records of the cluster. */
  known: ControllerState;
}

/** What the inspection of one or more copies adds to the run. */
interface Outcome {
  /** The copies that the run updates, or has found up to date. */
  inspections: Inspection[];
  /** The copies whose installed certificate turns out to be revoked. They get no new files. */
  revoked: Copy[];
  /** Findings for the plan only. A stop among them ends the run. */
  findings: PreflightFinding[];
  /** Warnings for the plan, which the summary repeats. */
  warnings: PreflightFinding[];
}

export const listRevokedSerials = ({ resolved }: Plan): string[] => resolved.revoked?.map(({ serial }) => serial) ?? [];

export const isStop = ({ severity }: PreflightFinding): boolean => severity === 'stop';

/**
 * Connected copies are inspected in every run. Those from `--install` are inspected only if they are outdated, or in a
 * restore, or if etcd may be given their password.
 * @param trustedCopies all copies but those whose host may be compromised (`isWithheld`)
 */
export async function inspectCopies(context: Context, trustedCopies: readonly Copy[]): Promise<Outcome> {
  const { run, connections, options, plan, known } = context;
  // Set if the run connects a program, restores a snapshot, or changes the members or their addresses, in that order.
  const { connects, restores, formerUrls } = options.operation;
  const cas = await listClientCas(run.state);
  const needsUpdate = (copy: Copy) => isReissued(plan, copy) || isOutdated(copy, run.profile, known, cas);
  const changesUsers = plan.actions.some(({ kind }) => kind === 'users');
  const logins = trustedCopies.filter(({ kind, client }) => hasLogin(run.profile, kind, client));
  const needsLogins = changesUsers || logins.some((copy) => copy.isConnected || needsUpdate(copy));
  const copies = trustedCopies.filter(
    (copy) => copy.isConnected || needsUpdate(copy) || restores || (needsLogins && logins.includes(copy)),
  );
  const hosts = copies.map(({ host }) => host);
  const areHostsRequired = connects !== undefined;
  await connections.open(hosts, options.emit, areHostsRequired);
  const revokedSerials = listRevokedSerials(plan);
  const clientLog = revokedSerials.length > 0 ? await run.state.clientLog.read() : [];
  const passwords = await choosePasswords(
    context,
    logins.filter((copy) => copies.includes(copy)),
  );
  const lacksPassword = (copy: Copy) => logins.includes(copy) && !passwords.has(copy.client ?? '');
  const [lockedOut] = copies.filter(lacksPassword);
  // etcd would get a new password, which the program does not have.
  if (lockedOut?.client && changesUsers && !restores) throw createPasswordError(run, lockedOut.client);
  const inspect = async (copy: Copy) => {
    const transport = connections.get(copy.host);
    if (lacksPassword(copy)) throw createPasswordError(run, copy.client ?? '');
    return inspectCopy(run, copy, transport, {
      password: passwords.get(copy.client ?? ''),
      isReissued: isReissued(plan, copy),
      revoked: revokedSerials,
      replacesLeftovers: isRequested(options, copy),
      needsHelpers: isRequested(options, copy) || restores !== undefined || formerUrls !== undefined,
    });
  };
  const results = await Promise.all(
    copies.map(async (copy) => ({ copy, result: await inspect(copy).catch(asWizardError) })),
  );
  options.signal.throwIfAborted();

  const allInspections = results.flatMap(({ result }) => (result instanceof WizardError ? [] : result));
  const outcomes = results.map(({ copy, result }): Partial<Outcome> => {
    if (result instanceof WizardError)
      return classifyFailure(
        context,
        copy,
        result,
        needsUpdate(copy) || (lacksPassword(copy) && connections.has(copy.host)),
      );
    // The plan's revocations include those that only the members knew of, because another computer made them.
    const installedSerial = findInstalledSerial(result, clientLog);
    const revocation = plan.resolved.revoked?.find(({ serial }) => serial === installedSerial);
    if (revocation && !revocation.hasLeft && !isRequested(options, copy)) return { revoked: [copy] };
    return classifyInspection(context, result, allInspections);
  });
  const findings = outcomes.flatMap((each) => each.findings ?? []);
  return {
    inspections: outcomes.flatMap((each) => each.inspections ?? []),
    revoked: outcomes.flatMap((each) => each.revoked ?? []),
    // A finding about the program as a whole comes from each of its hosts.
    findings: uniqBy(findings, ({ what, hosts }) => `${what} ${hosts}`),
    warnings: outcomes.flatMap((each) => each.warnings ?? []),
  };
}

/** @returns by client; one whose password cannot be found is left out */
async function choosePasswords({ run, connections, options, plan }: Context, logins: readonly Copy[]) {
  const passwords = new Map<string, string>();
  // A restore replaces etcd's users, so the present ones say nothing.
  const isServing = plan.state === 'running' && options.operation.restores === undefined;
  for (const [client, copies] of Map.groupBy(logins, ({ client = '' }) => client)) {
    const hosts = copies.map(({ host }) => (connections.has(host) ? connections.get(host) : undefined));
    const password = await choosePassword(run, client, hosts, isServing).catch(() => undefined);
    if (password !== undefined) passwords.set(client, password);
  }
  options.signal.throwIfAborted();
  return passwords;
}

/** The serial number of the certificate on the host, or else of the one that this computer last installed there. */
function findInstalledSerial(
  { certificate, copy }: Inspection,
  clientLog: readonly IssuedClient[],
): string | undefined {
  if (certificate !== undefined) return certificate.serial;
  return clientLog.find(({ fingerprint }) => fingerprint === copy.record?.certificate?.fingerprint)?.serial;
}

/** A copy that could not be inspected stops the run only if the user is connecting its host for the first time. */
function classifyFailure(
  { run, connections, options }: Context,
  copy: Copy,
  error: WizardError,
  needsUpdate: boolean,
): Partial<Outcome> {
  const isAskedFor = isRequested(options, copy);
  if (isAskedFor && copy.record === undefined) return { findings: [stopConnecting(copy, error)] };
  // The host was reached, so the fault to report is that `certificates.clients` lacks the copy's client.
  if (isUnlisted(run.profile, copy) && connections.has(copy.host))
    return { warnings: [warnOfUnlistedClient(run, copy)] };
  if (!isAskedFor) return needsUpdate ? { warnings: [warnOutdated(run, copy, error)] } : {};
  const finding = needsUpdate ? warnOutdated(run, copy, error) : stopConnecting(copy, error);
  return { warnings: [{ ...finding, severity: 'warn', isUndone: true }] };
}

/** Runs the program's own checks on a host that is new, or that the user asks to connect, and sets its `hostFiles`. */
function classifyInspection(
  { options, plan }: Context,
  inspection: Inspection,
  allInspections: readonly Inspection[],
): Partial<Outcome> {
  const { copy, isNew, hasNewSettings } = inspection;
  // The clients' files may depend on settings of the profile that this run does not apply. Such a copy is left as it
  // is.
  if (plan.keepsSettings && (isNew || hasNewSettings)) return {};
  const isAskedFor = isRequested(options, copy);
  if (!isNew && !isAskedFor) return { inspections: [inspection] };

  const program = PROGRAMS[copy.kind];
  const programHosts = allInspections.filter((each) => each.copy.kind === copy.kind);
  const findings = flattenFindings(program.check?.(inspection, programHosts));
  inspection.hostFiles = program.listHostFiles?.(inspection, programHosts);
  const blocker = findings.find(isStop);
  if (blocker === undefined) return { findings, inspections: [inspection] };
  if (isAskedFor) return { findings };
  // A run for another purpose goes on without this host.
  return { warnings: [{ ...blocker, severity: 'warn', isUnmet: true }] };
}
