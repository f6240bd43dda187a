/** Cause: a member that has lost its data tries to register with the discovery service again. */

import { t } from '../../../base/language.ts';
import { anyCaseOf } from '../../any-of.ts';
import { type Cause, DOWNTIME_EFFECTS } from '../types.ts';
import { ASK_OTHERS, ASK_PEER, JOIN_WITHOUT_DISCOVERY, RESTART_DISCOVERY } from './shared.ts';

export const discoveryRegistered: Cause = {
  id: 'discovery-registered',
  family: 'membership',
  title: t`This member already registered with the discovery service, but its data directory is now empty`,
  explanation: t`The service remembers every registered member and never accepts one twice. A member that lost its data directory, or starts with a different one, cannot reuse the URL.`,
  patterns: [
    {
      match: anyCaseOf([
        /(?:has been|previously) registered with discovery service/,
        /could not find va(?:li|il)d cluster configuration/,
        'discovery: found duplicate id',
      ]),
      searchIn: 'message-and-error',
      certainty: 'proved',
    },
  ],
  leadsTo: DOWNTIME_EFFECTS,
  instructions: [
    t`If its data is somewhere else, correct --data-dir.`,
    ASK_OTHERS,
    JOIN_WITHOUT_DISCOVERY,
    RESTART_DISCOVERY,
  ],
  commands: [ASK_PEER],
};
