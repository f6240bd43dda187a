/** Cause: an IPv4 address has a typo, so etcd tries to resolve it as a name. */

import { t } from '../../../base/language.ts';
import { nameResolves } from '../../checks/contradictions.ts';
import type { Cause, Check } from '../types.ts';
import { FAILED_LOOKUP, isMistyped, isMistypedAddress } from './shared.ts';

const NUMERIC_HOST_URL = /https?:\/\/(?<name>\d[\d.]*\.\d+):\d{2,5}\b/g;

/** Looks for mistyped IPv4 addresses in all URLs of the text: settings, commands and member lists. */
const detectMistypedAddress: Check = ({ lines }) => {
  const numericHosts = lines.flatMap(({ raw }) =>
    [...raw.matchAll(NUMERIC_HOST_URL)].map(({ groups }) => groups?.name ?? ''),
  );
  return [...new Set(numericHosts.filter(isMistypedAddress))].map((name) => ({
    certainty: 'likely',
    text: t`"${name}" is not an IPv4 address: expected four numbers from 0 to 255.`,
    values: { name },
  }));
};

export const addressMistyped: Cause = {
  id: 'address-mistyped',
  family: 'network',
  title: t`An address is mistyped`,
  explanation: t`An IPv4 address has four numbers from 0 to 255. Anything else is treated as a host name, which no DNS server can resolve. Often an address was pasted twice or a dot is missing.`,
  patterns: [
    {
      match: FAILED_LOOKUP,
      searchIn: 'message-and-error',
      certainty: 'proved',
      when: (_line, match) => isMistyped(match),
    },
  ],
  checks: [detectMistypedAddress],
  ruledOutByLaterOutput: [nameResolves],
  leadsTo: ['name-unknown', 'no-existing-cluster', 'service-restarts', 'silent-port', 'client-without-ca'],
  instructions: [
    t`Correct "{name}" wherever it is set: in every member’s --initial-cluster or in an endpoint.`,
    t`etcd stores the peer URLs at first start: correct a stored URL with "member update". If no member has ever logged "ready to serve client requests", the cluster holds no data: restart its members with new data directories.`,
  ],
};
