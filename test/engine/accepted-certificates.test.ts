/** Whether members accept and refuse the client certificates that they should, after a phase of a change of CAs. */
import { beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import type { ConvergeOptions } from '../../src/engine/options.ts';
import { verifyPhase } from '../../src/engine/verify/rotation.ts';
import type { TlsCredentials } from '../../src/pki/types.ts';
import { profileOf } from '../etcd/fixtures.ts';
import { type Authority, credentialsOf, makeAuthority } from '../health/cluster.ts';
import { type EtcdTls, etcdServer } from '../health/servers.ts';
import { formatOutcome, settle } from './outcome.ts';

/** The first one signs for the members. */
let cas: [Authority, Authority];
beforeAll(async () => {
  cas = await Promise.all([makeAuthority('signing'), makeAuthority('other')]);
});
const issue = async (by: 0 | 1, daysAgo = 0) =>
  credentialsOf(cas[0].caPem, await cas[by].issue({ role: 'client' }, daysAgo));

async function serve(members: readonly EtcdTls[], state: object, allowed = {}): Promise<ConvergeOptions> {
  const { certificatePem: cert, keyPem: key } = await cas[0].issue({ role: 'server', ipAddresses: ['127.0.0.1'] });
  const hosts = [];
  for (const [index, tls] of members.entries()) {
    const { port, close } = await etcdServer({
      cert,
      key,
      requestCert: true,
      rejectUnauthorized: true,
      allowHTTP1: true,
      ...tls,
    });
    onTestFinished(close);
    hosts.push({ name: `pi${index + 1}`, address: '127.0.0.1', clientPort: port, peerPort: 2380 + index });
  }
  const { signal } = new AbortController();
  return {
    profile: profileOf({ hosts }),
    profileName: 'lab',
    state,
    signal,
    operation: { allowed },
  } as ConvergeOptions;
}

describe('a phase', () => {
  async function verify(phase: string | undefined, trusts: boolean[], probe?: TlsCredentials, allowed = {}) {
    const members = trusts.map((both) => ({ ca: cas.slice(0, both ? 2 : 1).map(({ caPem }) => caPem) }));
    const state = { read: async () => ({ rotation: phase && { phase } }), clients: { probe: async () => probe } };
    return settle(verifyPhase(await serve(members, state, allowed), new Map()));
  }

  it.each([
    ['trust', [true, true]],
    ['trust', [true, false]],
    ['certificates', [true, true]],
    ['removal', [false, false]],
    ['removal', [false, true]],
  ])('%s, where members trust the other CA: %j', async (phase, trusts) => {
    expect(formatOutcome(await verify(phase, trusts, await issue(1)))).toMatchSnapshot();
  });

  it('does not say of a member without a handshake that it accepts the old CA', async () => {
    const { certificatePem: cert, keyPem: key } = await cas[1].issue({ role: 'server', ipAddresses: ['127.0.0.1'] });
    const probe = await issue(1);
    const state = { read: async () => ({ rotation: { phase: 'removal' } }), clients: { probe: async () => probe } };
    await expect(verifyPhase(await serve([{ cert, key }], state), new Map())).rejects.toThrow(
      'Could not verify that the old CA is rejected by pi1.',
    );
  });

  it('cannot end a certificate that leads to the new CA', async () => {
    expect(await verify('removal', [false], await issue(0))).toEqual([
      'A client certificate from the old CA is still accepted: the old CA is signed by the new one.',
    ]);
  });
});
