/** Tries one party's files on one member. Only reads are sent. */

import { uniqBy } from 'es-toolkit/array/uniqBy';
import { toKeyRange } from '../../../etcd/key-range.ts';
import type { KeyAccess } from '../../../etcd/users.ts';
import { AccessClient } from '../../../etcd-client/access-client.ts';
import { type Dial, parseAddress, requireAnswer, TIMEOUTS } from '../../../etcd-client/connect.ts';
import { EndpointError } from '../../../etcd-client/failure.ts';
import type { PartyWithFiles } from './party.ts';

/**
 * - `kept`: a party that has left can connect. `connected`: it cannot, but an earlier connection still works.
 * - `refused`, `login`, `denied`: a member refuses the certificate, the password or the keys of a party that stays.
 * - `too-wide`, `json-leak`, `peer-port`: a limited party gets more than its keys.
 * - `unanswered`: the member neither accepted nor refused.
 */
export type Fault =
  ('kept' | 'connected') | ('refused' | 'login' | 'denied') | ('too-wide' | 'json-leak' | 'peer-port') | 'unanswered';

/** A member, and the route on which it has just answered this computer's own client. */
export interface Target {
  name: string;
  clientUrl: string;
  peerUrl: string;
  /** The CAs of both ports. */
  caPem: string;
  /** Absent: directly. */
  dial: Dial | undefined;
}

export interface Rights {
  /** Absent: all keys. */
  access: readonly KeyAccess[] | undefined;
  /** The prefixes that the party had before the run. */
  formerPrefixes: readonly string[];
  /** Its certificate has no name, so etcd knows it only by its login. */
  isAnonymous: boolean;
  /** The profile limits some client. Otherwise authentication is on only for the sake of other users. */
  mustUseAuth: boolean;
}

/** Many handshakes run at once, which slows a small host. */
const PROBE_TIMEOUTS = { ...TIMEOUTS, tls: 10_000, request: 10_000 };
/** Stands for any key. It need not exist. */
const ANY_KEY = 'etcd-wizard/access';
const HTTP_OK = 200;
/** The member has no JSON API on this port. */
const NO_JSON_API = [404, 415];

const toCredentials = ({ files: { certPem, keyPem } }: PartyWithFiles, { caPem }: Target) => ({
  caPem,
  certPem,
  keyPem,
});

export const createClient = (party: PartyWithFiles, target: Target): AccessClient =>
  new AccessClient(target.clientUrl, toCredentials(party, target), { dial: target.dial, timeouts: PROBE_TIMEOUTS });

/** @returns the kind of an endpoint's failure @throws any other error */
function getFailureKind(thrown: unknown): EndpointError['kind'] {
  if (thrown instanceof EndpointError) return thrown.kind;
  throw thrown;
}

/** @returns undefined if the port did not answer, for example behind a firewall */
export async function isAcceptedAsPeer(
  party: PartyWithFiles,
  target: Target,
  dial: Dial,
): Promise<boolean | undefined> {
  try {
    await requireAnswer(parseAddress(target.peerUrl), toCredentials(party, target), PROBE_TIMEOUTS, dial);
    return true;
  } catch (thrown) {
    return getFailureKind(thrown) === 'client-certificate' ? false : undefined;
  }
}

/** A denial by etcd's users counts as accepted, because it ends when authentication goes off. */
export async function isAccepted(client: AccessClient): Promise<boolean | undefined> {
  try {
    await client.canRead(Buffer.from(ANY_KEY));
    return true;
  } catch (thrown) {
    return getFailureKind(thrown) === 'client-certificate' ? false : undefined;
  }
}

/** Keys that the party must not read: an unrelated one, its former ones, and the first one after each of its prefixes. */
function listOutsideKeys(access: readonly KeyAccess[], formerPrefixes: readonly string[]): Buffer[] {
  const candidates = [
    ...[ANY_KEY, ...formerPrefixes].map((prefix) => toKeyRange(prefix).key),
    ...access.map(({ prefix }) => toKeyRange(prefix).end),
  ];
  const isInside = (key: Buffer) => access.some(({ prefix }) => key.indexOf(prefix) === 0);
  return uniqBy(candidates, (key) => key.toString('hex')).filter((key) => !isInside(key));
}

/** @param token absent: without a login */
async function probeOutside(client: AccessClient, keys: readonly Buffer[], token?: string): Promise<Fault | undefined> {
  for (const key of keys) if (await client.canRead(key, token)) return 'too-wide';
  const [key] = keys;
  if (key === undefined) return undefined;
  const statuses = await Promise.all([true, false].map((hasAccept) => client.readAsJson(key, { token, hasAccept })));
  if (statuses.includes(HTTP_OK)) return 'json-leak';
  return statuses.every((status) => status >= 400 && status < 500) ? undefined : 'unanswered';
}

async function probeInside(client: AccessClient, { access }: Rights, token?: string): Promise<Fault | undefined> {
  const keys = (access ?? [{ prefix: ANY_KEY }]).map(({ prefix }) => toKeyRange(prefix).key);
  for (const key of keys) if (!(await client.canRead(key, token))) return 'denied';
  // With authentication on, the JSON API serves only a caller that logs in.
  const [key] = keys;
  if (key === undefined || token === undefined) return undefined;
  const status = await client.readAsJson(key, { token, hasAccept: true });
  if (status === HTTP_OK || NO_JSON_API.includes(status)) return undefined;
  return status < 500 ? 'denied' : 'unanswered';
}

async function probeRights(client: AccessClient, { login }: PartyWithFiles, rights: Rights) {
  const { access, formerPrefixes, isAnonymous, mustUseAuth } = rights;
  const outsideKeys = access ? listOutsideKeys(access, formerPrefixes) : [];
  if (!isAnonymous) return (await probeInside(client, rights)) ?? probeOutside(client, outsideKeys);
  const isAuthOff = !mustUseAuth && (await client.canRead(Buffer.from(ANY_KEY)));
  if (isAuthOff) return undefined;
  // Without its login, such a party may read nothing at all.
  const withoutLogin = await probeOutside(client, outsideKeys.length > 0 ? outsideKeys : [Buffer.from(ANY_KEY)]);
  if (withoutLogin !== undefined || login === undefined) return withoutLogin ?? 'untried';
  let token: string | undefined;
  try {
    token = await client.logIn(login.user, login.password);
  } catch (thrown) {
    if (getFailureKind(thrown) === 'denied') return 'login';
    throw thrown;
  }
  return (await probeInside(client, rights, token)) ?? probeOutside(client, outsideKeys, token);
}

/** @returns the first fault; undefined if the party has exactly its rights; `untried` if its login is unknown */
export async function probeStaying(
  party: PartyWithFiles,
  rights: Rights,
  target: Target,
): Promise<Fault | 'untried' | undefined> {
  const client = createClient(party, target);
  try {
    return await probeRights(client, party, rights);
  } catch (thrown) {
    const kind = getFailureKind(thrown);
    return kind === 'client-certificate' || kind === 'credentials' ? 'refused' : 'unanswered';
  } finally {
    client.close();
  }
}
