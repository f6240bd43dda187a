/** Members that a printed member list has, beside those whose settings a text shows. */

import { INIT_NAMES } from '../../base/facts.ts';
import { findListed } from '../../etcd/members.ts';
import type { DialEvidence, Evidence, Manager, MemberEvidence } from '../evidence.ts';
import { parseUrl } from '../queries.ts';
import { isSameUrl, listFacts } from './later.ts';
import type { Printed } from './types.ts';

export function addListedMembers(shown: readonly MemberEvidence[], printed: readonly Printed[]): MemberEvidence[] {
  // Several lists may be of several clusters; a later one may be that of the same cluster after a change.
  const memberList = listFacts(printed, 'memberList').at(-1)?.fact ?? [];
  const known = shown.map((member) => (findListed(memberList, member) ? { ...member, memberList } : member));
  const others = memberList.filter(({ name }) => name !== '' && !shown.some((each) => each.name === name));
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

/** Endpoints that did not answer as a client port does. Without a scheme they have that of the members. */
export function listFailedEndpoints({ members, printed = [] }: Pick<Evidence, 'members' | 'printed'>): DialEvidence[] {
  const scheme = members.find(({ clientUrl }) => clientUrl)?.clientUrl?.split(':')[0] ?? 'http';
  const answers = listFacts(printed, 'health').flatMap(({ fact }) => fact);
  // The last answer counts.
  return answers
    .filter(
      ({ url, isHealthy }, index) => !isHealthy && !answers.slice(index + 1).some((each) => isSameUrl(each.url, url)),
    )
    .map(({ url }) => {
      const whole = /^https?:/.test(url) ? url : `${scheme}://${url}`;
      const host = parseUrl(whole)?.host ?? url;
      const to = members.find(({ clientUrl = '', peerUrl = '' }) =>
        [clientUrl, peerUrl].some((each) => parseUrl(each)?.host === host),
      );
      return {
        from: 'controller',
        to: to?.name ?? host,
        port: 'client',
        url: whole,
        certificate: 'client',
        stage: 'http',
        chain: [],
      };
    });
}

/** A container has addresses of its own. */
const ON_HOST: readonly Manager['kind'][] = [...INIT_NAMES, 'command'];

/** With several members or hosts it is not known whose they are, unless the prompt names the member. */
export function addAddresses(members: readonly MemberEvidence[], printed: readonly Printed[]): MemberEvidence[] {
  const facts = listFacts(printed, 'addresses');
  const [only, ...others] = facts;
  return members.map((member) => {
    if (member.settings.length === 0 || !ON_HOST.includes(member.manager?.kind ?? 'systemd')) return member;
    const own = members.length === 1 && others.length === 0 ? only : facts.find(({ host }) => host === member.name);
    return own === undefined ? member : { ...member, addresses: own.fact };
  });
}
