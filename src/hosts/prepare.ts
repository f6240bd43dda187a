/** Uses the idle time while hosts run the facts script for slow initialization that the run needs later. */

import { createSecureContext, rootCertificates } from 'node:tls';

/** By this time the facts script has been sent to the hosts. Work that started earlier would delay that. */
const QUESTIONS_SENT_MS = 150;

export const whileHostsAnswer = (work: () => void): void => void setTimeout(work, QUESTIONS_SENT_MS).unref();

let isPrepared = false;

/** Node parses its list of public CAs at the first use of any CA: a tenth of a second on a Pi. */
export function prepareTls(): void {
  if (isPrepared) return;
  isPrepared = true;
  whileHostsAnswer(() => void createSecureContext({ ca: rootCertificates[0] }));
}
