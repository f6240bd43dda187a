/** Cause: a discovery URL is reused after its cluster has been formed. */

import { t } from '../../../base/language.ts';
import { type Cause, DOWNTIME_EFFECTS } from '../types.ts';
import { ASK_OTHERS, ASK_PEER, JOIN_WITHOUT_DISCOVERY, RESTART_DISCOVERY } from './shared.ts';

/** A more specific discovery error in the same log. */
const OTHER_DISCOVERY_ERROR =
  /duplicate(?:d)? (?:id|name)|registered with discovery|discovery: (?!cluster is full)\w|retrying in|SRV/i;

export const discoveryFull: Cause = {
  id: 'discovery-full',
  family: 'membership',
  title: t`The discovery URL was already used: its cluster is full`,
  explanation: t`A discovery URL creates one cluster of a fixed size. Additional members must join the running cluster directly, and a new cluster needs a new URL.`,
  patterns: [
    {
      match: /discovery: cluster is full|discovery cluster (?:is )?full/,
      searchIn: 'message-and-error',
      certainty: 'proved',
    },
    // etcd also logs this advice after other discovery failures, so it counts only if the log shows none of them.
    {
      match:
        /discovery token was already used|do not reuse (?:the )?discovery token|discovery token \S{1,300} was used, but failed/,
      searchIn: 'message-and-error',
      when: (line, _match, lines) => !lines.some((each) => each !== line && OTHER_DISCOVERY_ERROR.test(each.raw)),
    },
  ],
  leadsTo: DOWNTIME_EFFECTS,
  instructions: [ASK_OTHERS, JOIN_WITHOUT_DISCOVERY, RESTART_DISCOVERY],
  commands: [ASK_PEER],
};
