import { t } from '../../../base/language.ts';
import { anyCaseOf } from '../../any-of.ts';
import { type Cause, DOWN } from '../types.ts';
import { ASK_OTHERS, ASK_PEER, JOIN_WITHOUT_DISCOVERY, RESTART_DISCOVERY } from './shared.ts';

export const discoveryRegistered: Cause = {
  id: 'discovery-registered',
  family: 'membership',
  title: t`This member registered with the discovery service before, and its data directory is empty now`,
  explanation: t`The service remembers every member that has registered, and lets none in twice. So a member that lost its data directory, or is started with another one, cannot use the same URL again.`,
  patterns: [
    {
      match: anyCaseOf([
        /(?:has been|previously) registered with discovery service/,
        /could not find va(?:li|il)d cluster configuration/,
        'discovery: found duplicate id',
      ]),
      on: 'text',
      certainty: 'proved',
    },
  ],
  leadsTo: DOWN,
  instructions: [
    t`If its data lies elsewhere, correct --data-dir.`,
    ASK_OTHERS,
    JOIN_WITHOUT_DISCOVERY,
    RESTART_DISCOVERY,
  ],
  commands: [ASK_PEER],
};
