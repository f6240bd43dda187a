/** Errors of hosts that could not be inspected. */

import { ChangedKeyError } from '../base/changed-host-keys.ts';
import { type ErrorCode, WizardError } from '../base/errors.ts';
import { t } from '../base/language.ts';
import { OtherMemberError } from '../base/moved-hosts.ts';
import type { UnreachableHost } from '../plan/input.ts';

/** @throws WizardError `interrupted`, or `no-terminal` for prompts that could not be answered: these say nothing about the hosts */
export function toUnreachableHosts(errors: ReadonlyMap<string, WizardError>): UnreachableHost[] {
  const all = [...errors.values()];
  const interrupted = all.find(({ code }) => code === 'interrupted');
  const prompts = all.filter(({ code }) => code === 'no-terminal');
  if (interrupted) throw interrupted;
  if (prompts.length > 0) throw mergePromptErrors(prompts);
  return [...errors].map(([host, error]) => toUnreachableHost(host, error));
}

/** Merges the unanswered prompts of several hosts into one error. */
export function mergePromptErrors(errors: readonly WizardError[]): WizardError {
  const [first] = errors;
  if (first !== undefined && errors.length === 1) return first;
  return new WizardError('no-terminal', t`${errors.length} questions need an answer.`, {
    why: errors.map(({ message, why }) => [message, why].filter(Boolean).join(' ')).join('\n'),
    next: [...new Set(errors.flatMap(({ next }) => next))],
  });
}

/** The host did answer with these errors, so "could not be reached" would mislead. */
const CODES_OF_REACHED_HOSTS: readonly ErrorCode[] = [
  'privilege',
  'authentication',
  'host-key-unknown',
  'host-key-changed',
  'host-key-revoked',
];

export function toUnreachableHost(host: string, error: WizardError): UnreachableHost {
  const { code, message, step, why, next } = error;
  // The address now belongs to another member's host.
  if (error instanceof OtherMemberError)
    return { host, what: message, reason: why ?? '', next: [], answersAs: error.owner };
  if (code === 'host-withheld') return { host, what: message, reason: why ?? '', next: [...next], isWithheld: true };
  const changedHostKey = error instanceof ChangedKeyError && { changedKey: error.key };
  if (CODES_OF_REACHED_HOSTS.includes(code))
    return { host, what: message, reason: why ?? '', next: [...next], ...changedHostKey };
  // The plan will say that the host could not be reached, so the message of a failed connection would repeat that.
  const texts = step === 'connecting' && why !== undefined ? [why] : [message, why];
  return { host, reason: texts.filter(Boolean).join(' '), next: [...next] };
}
