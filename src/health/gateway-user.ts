/**
 * Finds a member whose server certificate has the name of an etcd user. etcd's JSON gateway dials its member with that
 * certificate, and a request without a login and an Accept header gets that user's rights.
 */

import { findKnownFaults } from '../etcd/known-faults.ts';
import type { EndpointClient } from '../etcd-client/endpoint.ts';
import { EndpointError } from '../etcd-client/failure.ts';
import type { Sample } from './types.ts';

/** The gateway answers so only if authentication is on, and etcd takes names from certificates. */
const REFUSAL = 'CommonName of client';

type Member = Pick<EndpointClient, 'readPage' | 'askAuth'>;

/** @returns a function that adds the finding to the samples of one member */
export function watchGatewayUser(): (sample: Sample, member: Member) => Promise<Sample> {
  /** Listing the users writes to etcd's log, so it is done once for each name. */
  const isUserByName = new Map<string, boolean | undefined>();
  return async (sample, member) => {
    const { chain, version = '', quorumRead, denied } = sample;
    const name = chain[0]?.commonName;
    if (name === undefined || !quorumRead || denied) return sample;
    if (!findKnownFaults(version).some(({ needs }) => needs === 'server-is-user')) return sample;
    if (isUserByName.get(name) === undefined)
      isUserByName.set(name, await isGatewayUser(member, name).catch(settleDenial));
    return isUserByName.get(name) ? { ...sample, gatewayUser: name } : sample;
  };
}

/** A client that may not list the users does not ask again. After any other failure, the next sample does. */
const settleDenial = (thrown: unknown): false | undefined =>
  thrown instanceof EndpointError && thrown.kind === 'denied' ? false : undefined;

/** @throws if the member does not answer, or this client may not list the users */
async function isGatewayUser(member: Member, name: string): Promise<boolean> {
  if (!(await member.readPage('/v3/', REFUSAL.length)).startsWith(REFUSAL)) return false;
  // Field 2 of the answer has the names.
  return (await member.askAuth('UserList', Buffer.alloc(0))).texts(2).includes(name);
}
