/** `certs renew --due`: for cron and timers. Never prompts, and is silent if nothing is due. */

import { existsSync } from 'node:fs';
import { uniq } from 'es-toolkit/array/uniq';
import { cleanLine } from '../../base/clean.ts';
import { EXIT, WizardError } from '../../base/errors.ts';
import { formatCount, formatList } from '../../base/format.ts';
import { t } from '../../base/language.ts';
import { quote } from '../../base/quote.ts';
import type { ConvergeResult } from '../../engine/converge.ts';
import { formatJsonLine } from '../../frontends/headless.ts';
import type { CommandIo } from '../../frontends/io.ts';
import { openLogFile } from '../../frontends/log-file.ts';
import { inspectCertificates } from '../../pki/certificate.ts';
import type { ControllerState } from '../../plan/controller-state.ts';
import type { Emit } from '../../plan/events.ts';
import type { ExpiryRow } from '../../plan/expiry-table.ts';
import type { PreflightFinding } from '../../plan/finding.ts';
import { chainsTo } from '../../plan/leaves.ts';
import type { Plan } from '../../plan/types.ts';
import { inspectChain } from '../../plan/view.ts';
import { openProfile } from '../../profile/store.ts';
import type { AccessOptions } from '../../runner/connect-options.ts';
import { convergeOverSsh, loadSecretFiles } from '../../runner/converge.ts';
import { ClusterState } from '../../state/cluster.ts';
import { hasOutdatedCopies } from '../handoff/connect/copies.ts';
import { createTimerInteraction, type LoginTarget, tryLoginsIfDue } from './auto-renewal/logins.ts';
import { isByHand, recordSuccess, toFailure, updateTimerRecord } from './auto-renewal/record.ts';
import { readCertificateTable } from './list.ts';
import { createRenewal } from './renew/operation.ts';
import { type TextfileOptions, updateTextfile } from './textfile.ts';

/** Every run fails once the CA has only this many days left, because only its replacement helps then. */
const MIN_CA_DAYS_LEFT = 30;

/** Findings that need the user's attention. They are printed, because an unattended run shows no plan. */
const PRINTED_FINDINGS = ['client-restart', 'ca-ends-early', 'short-lived'];

type TimerRun = LoginTarget & { access: TextfileOptions };

/** @returns 0, also if nothing was due. @throws WizardError that says why a renewal failed, or what it needs */
export async function renewUnattended(originalIo: CommandIo, name: string, access: TextfileOptions): Promise<number> {
  const state = await findState(originalIo, name);
  try {
    const flags = { ...originalIo.flags, yes: true };
    const io = await loadSecretFiles({ ...originalIo, interactive: false, flags }, access);
    const target = { name, loaded: await openProfile(io, name), access };
    const isSetUp = await renewIfDue(io, target);
    // The logins are tested only in a timer's run. A shell has an SSH agent and variables that the timer lacks.
    if (state && isSetUp && !isByHand(originalIo)) await tryLoginsIfDue(io, target, state);
  } catch (thrown) {
    if (state) await updateTimerRecord(state, { lastRun: { at: Date.now(), failure: toFailure(thrown) } });
    throw thrown;
  }
  if (state) await recordSuccess(state, originalIo, originalIo.program);
  return EXIT.ok;
}

/** The state folder in which the run records its result. It is found even if the saved profile has become invalid. */
async function findState(io: CommandIo, name: string): Promise<ClusterState | undefined> {
  const loaded = await openProfile(io, name).catch(() => undefined);
  if (loaded !== undefined) return new ClusterState(io.paths.state, loaded.profile.name);
  const state = new ClusterState(io.paths.state, name);
  // `name` may also be a profile's path, which names no state folder.
  return /^[a-z0-9-]+$/.test(name) && existsSync(state.folder) ? state : undefined;
}

/** @returns false if the cluster has not been set up yet */
async function renewIfDue(io: CommandIo, { name, loaded: { profile }, access }: TimerRun): Promise<boolean> {
  const cluster = profile.name;
  const { rows } = await readCertificateTable(io, profile);
  const records = new ClusterState(io.paths.state, cluster);
  const known = await records.read();
  const leaves = rows.filter((row) => !isCa(row));
  // The timer may have been installed before the cluster was set up.
  const isNotSetUp = known.bootstrappedAt === undefined && leaves.every(({ state }) => state === 'missing');
  // This computer's records decide whether the hosts are contacted at all, so the hosts may be off while nothing is due.
  const isOutdated = (row: ExpiryRow) => row.state !== 'fine' || isOfFormerCa(row, known);
  // A "copy" is a client's certificate as installed on one of that client's hosts.
  const isDue = leaves.some(isOutdated) || (await hasOutdatedCopies(profile, records));
  const { plan, missed = [] } = isDue && !isNotSetUp ? await renewDue(io, name, access) : {};
  const renewed = plan === undefined ? [] : listRenewed(plan);
  if (io.flags.json) io.out(formatJsonLine({ renewed }));
  else if (renewed.length > 0) io.out(t`${cluster}: renewed the certificates of ${formatList(renewed)}.`);
  await updateTextfile(io, name, access);
  assertCaLasts(rows, cluster, quote(name));
  if (missed.length > 0) throw createSkippedError(cluster, missed);
  return !isNotSetUp;
}

/** Whether only a former CA has signed the certificate, as on a host that was skipped when the CA was replaced. */
function isOfFormerCa({ info }: ExpiryRow, { ca, formerCas = [] }: ControllerState): boolean {
  if (info === undefined) return false;
  const hasSigned = (pem: string) =>
    inspectChain({ inspect: inspectCertificates }, pem).some((each) => chainsTo(info, each, []));
  return formerCas.some(hasSigned) && !Object.values(ca).some(({ certificatePem }) => hasSigned(certificatePem));
}

function createSkippedError(cluster: string, skipped: readonly PreflightFinding[]): WizardError {
  const hosts = uniq(skipped.flatMap((each) => each.hosts));
  const message = skipped.some(({ id }) => id.startsWith('access-'))
    ? t`${cluster} did not pass the verification of access.`
    : t`The renewal of ${cluster} skipped ${formatList(hosts)}.`;
  return new WizardError('partly-applied', message, {
    why: skipped.map(({ what, why }) => `${what} ${why}`).join('\n'),
    next: uniq(skipped.flatMap(({ remedy }) => remedy)),
  });
}

const isCa = ({ certificate }: ExpiryRow): boolean => certificate.endsWith('CA');

/** @returns the plan that was applied, which is empty if nothing is due on the hosts either, and what it has missed */
async function renewDue(io: CommandIo, name: string, access: AccessOptions): Promise<Partial<ConvergeResult>> {
  const log = openLogFile(io);
  const emit: Emit = (event) => log?.event(event);
  const interaction = createTimerInteraction(io, name);
  const converge = async (dryRun: boolean) => {
    const operation = createRenewal(name, 'due');
    const request = { profile: await openProfile(io, name), profileName: name, operation, dryRun, isUnattended: true };
    return convergeOverSsh(io, request, access, { interaction, emit, signal: io.signal });
  };
  // A dry run comes first. Without changes, a real run would still verify the cluster, which is the task of `health`.
  const dryRun = await converge(true);
  const { actions, waiting, findings } = dryRun.plan;
  for (const { id, what, remedy } of findings)
    if (PRINTED_FINDINGS.includes(id)) for (const line of [what, ...remedy]) io.err(cleanLine(line));
  return actions.length > 0 || waiting ? converge(false) : dryRun;
}

/** The names of the renewed members, and the renewed clients as "the client root". */
const listRenewed = ({ actions }: Plan): string[] =>
  actions.flatMap((action) => {
    if (action.kind === 'files') return [action.host];
    if (action.kind === 'issue-client' || action.kind === 'import-client')
      return [t`the client ${action.leaf.commonName}`];
    return [];
  });

function assertCaLasts(rows: readonly ExpiryRow[], cluster: string, profileArg: string): void {
  const [first] = rows
    .filter((row) => isCa(row) && row.daysLeft !== undefined && row.daysLeft <= MIN_CA_DAYS_LEFT)
    .toSorted((a, b) => (a.daysLeft ?? 0) - (b.daysLeft ?? 0));
  if (first?.daysLeft === undefined) return;
  const { certificate, daysLeft } = first;
  throw new WizardError(
    'pki',
    t`The ${certificate} of ${cluster} ${daysLeft < 0 ? t`has expired` : t`expires in ${formatCount(daysLeft, 'day')}`}.`,
    {
      why: t`All certificates it issued expire with it, and renewing them does not help.`,
      next: [t`Replace the CA:`, `etcd-wizard certs rotate-ca ${profileArg}`],
    },
  );
}
