import { describe, expect, it } from 'vitest';
import type { HostFacts } from '../../../src/base/facts.ts';
import type { DialEvidence, MemberEvidence } from '../../../src/doctor/evidence.ts';
import { buildFollowUpQuestions, gatherLookups, markFailedNames } from '../../../src/doctor/gather/lookups.ts';

describe('gatherLookups', () => {
  it('resolves each name once, skips addresses and reports failures', async () => {
    const names = ['localhost', 'no-such-name.invalid', 'localhost', '127.0.0.1', ''];
    expect(await gatherLookups(names, { timeoutMs: 2000 })).toEqual([
      { from: 'controller', name: 'localhost', addresses: expect.arrayContaining(['127.0.0.1']) },
      {
        from: 'controller',
        name: 'no-such-name.invalid',
        addresses: [],
        failed: expect.stringMatching(/^(NXDOMAIN|no response)$/),
      },
    ]);
  });

  it('stops at the timeout and when aborted', async () => {
    const [slow] = await gatherLookups(['no-such-name.invalid'], { timeoutMs: 0 });
    expect(slow).toMatchObject({ addresses: [], failed: expect.any(String) });
    await expect(gatherLookups(['localhost'], { signal: AbortSignal.abort(new Error('enough')) })).rejects.toThrow(
      'enough',
    );
  });
});

describe('a connection that timed out', () => {
  const members = [
    { name: 'pi1', facts: { resolves: { 'pi2.lan': [], 'pi3.lan': ['10.0.0.13'] } } },
    { name: 'pi2' },
  ] as unknown as MemberEvidence[];

  it.each([
    ['dns', 'its host has no address for the name', {}],
    ['dns', 'the system says so in other words', { code: 'EHOSTUNREACH' }],
    ['tcp', 'its host resolves the name', { url: 'https://pi3.lan:2380' }],
    ['tcp', 'an address was dialled', { url: 'https://10.0.0.12:2380' }],
    ['tcp', 'the look-ups of its host are not known', { from: 'pi2' }],
    ['tcp', 'the port was closed', { code: 'ECONNREFUSED' }],
  ])('fails at stage %s if %s', (stage, _, more) => {
    const dial = { from: 'pi1', to: 'pi2', url: 'https://pi2.lan:2380', stage: 'tcp', code: 'ETIMEDOUT', ...more };
    expect(markFailedNames([dial as DialEvidence], members)).toMatchObject([{ stage }]);
  });

  it('says nothing if its host still looks another name up', () => {
    const late = { from: 'pi1', to: 'pi2', stage: 'tcp', code: 'ETIMEDOUT' };
    const dials = [
      { ...late, url: 'https://pi2.lan:2380' },
      { ...late, url: 'https://pi3.lan:2380' },
    ];
    expect(markFailedNames(dials as DialEvidence[], members)).toMatchObject([{ url: 'https://pi2.lan:2380' }]);
  });
});

describe('buildFollowUpQuestions', () => {
  const members = [
    {
      clientUrl: 'https://pi1.lan:2379',
      peerUrl: 'https://10.0.0.1:2380',
      files: {
        'peer-cert': { certificates: [{ dnsNames: ['pi1.lan', '*.lan', 'peer.lan'] }, { dnsNames: ['ca.lan'] }] },
      },
      facts: { sources: { '10.0.0.2': '10.0.9.1' } },
    },
    { files: {} },
  ] as unknown as MemberEvidence[];
  const known = {
    resolves: { 'pi1.lan': [], 'peer.lan': [] },
    sources: { '10.0.0.1': '' },
    reverse: { '10.0.0.1': [], '10.0.9.1': [] },
  };

  it.each([
    ['names of URLs and of peer certificates', { resolves: {} }, { names: ['pi1.lan', 'peer.lan'] }],
    ['routes to addresses', { sources: undefined }, { routes: ['10.0.0.1'] }],
    ['names of addresses from which members dial', { reverse: undefined }, { reverse: ['10.0.0.1', '10.0.9.1'] }],
    ['nothing that the host has answered', {}, undefined],
  ])('asks for %s', (_, missing, expected) => {
    expect(buildFollowUpQuestions({ ...known, ...missing } as unknown as HostFacts, members)).toEqual(
      expected && { names: [], routes: [], reverse: [], ...expected },
    );
  });
});
