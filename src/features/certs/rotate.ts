/** The command `certs rotate-ca`. */
import type { OperationOf } from '../../../components/operations.ts';
import { t } from '../../base/language.ts';
import { quote } from '../../base/quote.ts';
import type { CommandIo } from '../../frontends/io.ts';
import { canUseInk, createInteraction } from '../../frontends/run.ts';
import type { RunEnd } from '../../frontends/run-types.ts';
import type { RunContext } from '../../plan/interaction.ts';
import { openProfile } from '../../profile/store.ts';
import { canAsk } from '../../runner/confirm.ts';
import type { AccessOptions } from '../../runner/connect-options.ts';
import { loadSecretFiles } from '../../runner/converge.ts';
import { planRequest, runRequest } from '../../runner/run.ts';
import { ClusterState } from '../../state/cluster.ts';
import { formatKitCommand } from '../../state/last-pack.ts';
import { rotateCaOperation } from './operations.ts';
import { buildRequest, type NewCa, preparePhase, startsOver } from './rotate-ca/run.ts';

export interface RotateOptions extends AccessOptions {
  /** Answers to the wizard's questions about the new CA; empty: it is what the profile's `ca` section says. */
  given?: Readonly<Record<string, string>>;
  stolen?: boolean;
  lost?: boolean;
  allPhases?: boolean;
  dryRun?: boolean;
}

/** The new CA's key is only on this computer. */
const adviseKit = (name: string): string[] => ['', t`Save a new recovery kit:`, `  ${formatKitCommand(quote(name))}`];

/** @returns 0, with `--dry-run` as `plan` */
export async function rotateCa(given: CommandIo, name: string, options: RotateOptions): Promise<number> {
  let io = await loadSecretFiles(given, options);
  const loaded = await openProfile(io, name);
  const wanted: NewCa = { loss: options.stolen ? 'stolen' : options.lost ? 'lost' : undefined };
  const { given: answers = {} } = options;
  if (Object.keys(answers).length > 0) {
    const { askNewCa, assertSameCa } = await import('./new-ca.ts');
    const current = await new ClusterState(io.paths.state, loaded.profile.name).cas.rotation();
    const isOn = current !== undefined && !(options.stolen && startsOver(loaded.profile, current));
    // Asked before the screen of the run opens, and only once for all phases.
    if (isOn) assertSameCa(loaded, quote(name), answers);
    else wanted.ca = await askNewCa(io, loaded.file, answers);
  }
  if (options.dryRun) {
    const access = { interaction: await createInteraction(io), signal: io.signal, access: options };
    return planRequest(io, await preparePhase(io, name, { ...wanted, allPhases: options.allPhases }, access), options);
  }
  if (options.stolen) {
    const precautions = await (await import('./theft/run.ts')).shutOutThief(io, name, options);
    io = precautions.io;
    wanted.advice = precautions.advice;
  } else if (options.lost) wanted.advice = adviseKit(name);
  // Plain text keeps a phase's result above the next plan, which asks whether to continue.
  const isPlain = io.appRun === undefined && !(await canUseInk(io));
  const goesOn = options.allPhases === true || (canAsk(io) && isPlain);
  return runRequest(io, await buildRequest(io, loaded, name, { ...options, ...wanted, goesOn }), options);
}

export async function rotateInApp(
  io: CommandIo,
  name: string,
  { isLost, toSelfSigned }: OperationOf<'rotate-ca'>,
  run: RunContext,
): Promise<RunEnd> {
  const wanted: NewCa = { loss: isLost ? 'lost' : undefined };
  if (isLost) wanted.advice = adviseKit(name);
  if (toSelfSigned) {
    const { askNewCa } = await import('./new-ca.ts');
    wanted.ca = await askNewCa(io, (await openProfile(io, name)).file, { caSource: 'self-signed' });
  }
  return rotateCaOperation.start(io, name, { ...wanted, goesOn: false }, run);
}
