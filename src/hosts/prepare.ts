/** Warm-up work, done while this process waits for the hosts' facts. */
import { createSecureContext, rootCertificates } from 'node:tls';

/** The questions are sent by then; earlier work would delay them. */
const QUESTIONS_SENT_MS = 150;

export const whileHostsAnswer = (work: () => void): void => void setTimeout(work, QUESTIONS_SENT_MS).unref();

let isPrepared = false;

/** Node parses its list of public CAs at the first use of any CA: a tenth of a second on a Pi. */
export function prepareTls(): void {
  if (isPrepared) return;
  isPrepared = true;
  whileHostsAnswer(() => void createSecureContext({ ca: rootCertificates[0] }));
}
