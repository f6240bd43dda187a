/** All operations. Each builds the request of a run, from the flags of its command or from what a screen has asked. */

import type { CommandIo } from '../frontends/io.ts';
import type { RunEnd } from '../frontends/run-types.ts';
import { type LoadedProfile, openProfile } from '../profile/store.ts';
import type { AccessOptions } from '../runner/connect-options.ts';
import { loadSecretFiles } from '../runner/converge.ts';
import { type OperationRequest, performRequest, runRequest } from '../runner/run.ts';

/** Loaded on first use. */
const OPERATIONS = {
  drill: () => import('./drill/run.ts'),
  members: () => import('./members/run.ts'),
  notify: () => import('./alerts/run.ts'),
  replay: () => import('./replay/run.ts'),
  restart: () => import('./restart/run.ts'),
  restore: () => import('./snapshots/restore/run.ts'),
  revoke: () => import('./certs/revoke/run.ts'),
  'rotate-ca': () => import('./certs/rotate-ca/run.ts'),
  settings: () => import('./replay/settings.ts'),
  uninstall: () => import('./uninstall/run.ts'),
  upgrade: () => import('./upgrade/run.ts'),
};

type Kind = keyof typeof OPERATIONS;
type Options<K extends Kind> = Parameters<Awaited<ReturnType<(typeof OPERATIONS)[K]>>['buildRequest']>[3];
type Build<O> = (io: CommandIo, loaded: LoadedProfile, reference: string, options: O) => Promise<OperationRequest>;

/** @throws WizardError for what cannot be */
export async function buildRequest<K extends Kind>(
  io: CommandIo,
  kind: K,
  reference: string,
  options: Options<K>,
): Promise<OperationRequest> {
  const { buildRequest: build } = await OPERATIONS[kind]();
  return (build as Build<Options<K>>)(io, await openProfile(io, reference), reference, options);
}

type Flags<K extends Kind> = Options<K> & AccessOptions;

/** Has the front end of the terminal run it. @throws the error that made the run fail */
export async function performOperation<K extends Kind>(
  given: CommandIo,
  kind: K,
  reference: string,
  options: Flags<K>,
): Promise<RunEnd> {
  const io = await loadSecretFiles(given, options);
  return performRequest(io, await buildRequest(io, kind, reference, options), options);
}

/** With `--dry-run` only its plan is shown. @returns the exit code */
export async function runOperation<K extends Kind>(
  given: CommandIo,
  kind: K,
  reference: string,
  options: Flags<K> & { dryRun?: boolean; diff?: boolean },
): Promise<number> {
  const io = await loadSecretFiles(given, options);
  return runRequest(io, await buildRequest(io, kind, reference, options), options);
}
