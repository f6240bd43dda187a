/** The shared state of a verification: results, problems and their events. */

import { t } from '../base/language.ts';
import type { Member } from '../etcd/members.ts';
import { EndpointError } from '../etcd-client/failure.ts';
import type { Transport } from '../hosts/transport.ts';
import type { TlsCredentials } from '../pki/types.ts';
import type { Emit, RunEvent } from '../plan/events.ts';
import type { Link } from './link.ts';
import type { ClusterTarget } from './wait.ts';

/** The result of one check: a handshake, a read or a write, from one machine to one member. */
export type ProofResult = Omit<Extract<RunEvent, { type: 'proof' }>, 'type'>;

export interface VerificationOptions extends ClusterTarget {
  members: readonly Pick<Member, 'name' | 'clientUrl' | 'peerUrl'>[];
  /** A host's own peer certificate, where its key is here: then the peer ports are dialed from that host too. */
  peerCredentials?: (host: string) => TlsCredentials | undefined;
  /** Open connections by member name. */
  transports: ReadonlyMap<string, Transport>;
  /** A linearizable read instead of write, read and delete: for a run that had nothing to do. */
  readOnly: boolean;
  /** Members that are down and were left out of this run. The cluster may still list them. */
  skipped?: readonly string[] | undefined;
  /** An address change is unfinished, so the cluster may list other peer URLs. */
  isMidMove?: boolean;
  emit: Emit;
  signal: AbortSignal;
}

export interface VerificationRun extends VerificationOptions {
  links: Link[];
  results: ProofResult[];
  problems: string[];
}

/** Records and emits a result; a failure is a problem too. */
export function recordResult({ results, problems, emit }: VerificationRun, result: ProofResult): void {
  results.push(result);
  emit({ type: 'proof', ...result });
  if (result.outcome !== 'failed') return;
  const action = {
    handshake: t`connecting to`,
    peer: t`connecting to the peer port of`,
    read: t`reading through`,
    write: t`writing through`,
  }[result.what];
  problems.push(`${result.from} ${action} ${result.to}: ${result.detail ?? t`failed`}.`);
}

/** Runs one check and records its result. @returns whether it passed */
export async function check(
  run: VerificationRun,
  subject: Pick<ProofResult, 'from' | 'to' | 'what'>,
  work: () => Promise<unknown>,
): Promise<boolean> {
  try {
    await work();
  } catch (thrown) {
    const detail = formatEndpointError(thrown);
    // If the SSH server forbids forwarding, the result is unknown.
    const outcome = (thrown as EndpointError).kind === 'prohibited' ? 'unchecked' : 'failed';
    recordResult(run, { ...subject, outcome, detail });
    return false;
  }
  recordResult(run, { ...subject, outcome: 'ok' });
  return true;
}

/** @throws anything but an EndpointError: a defect */
export function formatEndpointError(thrown: unknown): string {
  if (thrown instanceof EndpointError) return thrown.message;
  throw thrown;
}
