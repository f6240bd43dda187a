/**
 * Builds evidence about members from command output in a pasted text: a member list, failed health checks and a host's
 * addresses.
 */

import { INIT_NAMES } from '../../base/facts.ts';
import { findListed } from '../../etcd/members.ts';
import type { DialEvidence, Evidence, Manager, MemberEvidence } from '../evidence.ts';
import { parseUrl } from '../queries.ts';
import { isSameUrl, listFacts } from './later.ts';
import type { Printed } from './types.ts';

/** Adds the members of the text's last member list to those whose settings it shows. */
export function addListedMembers(
  membersWithSettings: readonly MemberEvidence[],
  printed: readonly Printed[],
): MemberEvidence[] {
  // Only the last list counts: earlier ones may be outdated, or belong to other clusters.
  const memberList = listFacts(printed, 'memberList').at(-1)?.fact ?? [];
  const known = membersWithSettings.map((member) =>
    findListed(memberList, member) ? { ...member, memberList } : member,
  );
  // A member that was added but has never started has no name yet.
  const others = memberList.filter(
    ({ name }) => name !== '' && !membersWithSettings.some((each) => each.name === name),
  );
  return [
    ...known,
    ...others.map(
      ({ name, clientUrls, peerUrls }): MemberEvidence => ({
        name,
        ...(clientUrls[0] !== undefined && { clientUrl: clientUrls[0] }),
        ...(peerUrls[0] !== undefined && { peerUrl: peerUrls[0] }),
        settings: [],
        unknownSettings: [],
        files: {},
        addresses: [],
        memberList,
      }),
    ),
  ];
}

/**
 * Turns each endpoint whose last health check failed into a failed dial. A URL without a scheme gets that of the
 * members.
 */
export function listFailedEndpoints({ members, printed = [] }: Pick<Evidence, 'members' | 'printed'>): DialEvidence[] {
  const scheme = members.find(({ clientUrl }) => clientUrl)?.clientUrl?.split(':')[0] ?? 'http';
  const answers = listFacts(printed, 'health').flatMap(({ fact }) => fact);
  // The last answer counts.
  return answers
    .filter(
      ({ url, isHealthy }, index) => !isHealthy && !answers.slice(index + 1).some((each) => isSameUrl(each.url, url)),
    )
    .map(({ url }) => {
      const urlWithScheme = /^https?:/.test(url) ? url : `${scheme}://${url}`;
      const host = parseUrl(urlWithScheme)?.host ?? url;
      const to = members.find(({ clientUrl = '', peerUrl = '' }) =>
        [clientUrl, peerUrl].some((each) => parseUrl(each)?.host === host),
      );
      return {
        // The text shows only that etcd gave no healthy answer, which is recorded as the stage `http`.
        from: 'controller',
        to: to?.name ?? host,
        port: 'client',
        url: urlWithScheme,
        certificate: 'client',
        stage: 'http',
        chain: [],
      };
    });
}

/** The managers that run etcd directly on the host. A container has addresses of its own. */
const ON_HOST: readonly Manager['kind'][] = [...INIT_NAMES, 'command'];

/**
 * Gives members the addresses that `ip address` printed. With several members or outputs, the prompt has to name the
 * member.
 */
export function addAddresses(members: readonly MemberEvidence[], printed: readonly Printed[]): MemberEvidence[] {
  const facts = listFacts(printed, 'addresses');
  const [only, ...others] = facts;
  return members.map((member) => {
    // Members known only from a member list have no settings, and get no addresses.
    if (member.settings.length === 0 || !ON_HOST.includes(member.manager?.kind ?? 'systemd')) return member;
    const own = members.length === 1 && others.length === 0 ? only : facts.find(({ host }) => host === member.name);
    return own === undefined ? member : { ...member, addresses: own.fact };
  });
}
