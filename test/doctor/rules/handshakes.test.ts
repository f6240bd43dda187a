import { expect, it } from 'vitest';
import type { Evidence, MemberEvidence } from '../../../src/doctor/evidence.ts';
import {
  hasAutoTls,
  hasClientAuth,
  isConnectionAccepted,
  locate,
  openCertificateFile,
  simulateHandshakes,
} from '../../../src/doctor/rules/handshakes.ts';
import { type Break, broken, redial, replaceCertificate, set } from './break.ts';
import { DAY, fileOf, healthy, NOW } from './cluster.ts';

const NETWORK = { name: '', network: true };
const member = (flags: Record<string, string>, files: MemberEvidence['files'] = {}): MemberEvidence => ({
  name: 'a',
  settings: Object.entries(flags).map(([flag, value]) => ({ flag, value, kind: 'flag', from: 'command line' })),
  unknownSettings: [],
  files,
  addresses: [],
});
const PORTS = ['client', 'peer'] as const;

it.each([
  ['a CA for clients', member({ 'trusted-ca-file': '/a' }), ['client']],
  ['the flag for clients', member({ 'client-cert-auth': 'true' }), ['client']],
  ['a CA for peers', member({ 'peer-trusted-ca-file': '/a' }), ['peer']],
  ['the flag for peers', member({ 'peer-client-cert-auth': 'true' }), ['peer']],
  ['unknown settings and a CA file for peers', member({}, { 'peer-ca': fileOf('/a', '') }), ['peer']],
])('a member with %s requires a certificate at that port alone', (_, given, ports) => {
  expect(PORTS.filter((port) => hasClientAuth(given, port))).toEqual(ports);
});

it('--peer-auto-tls is for the peer port alone', () => {
  expect(PORTS.filter((port) => hasAutoTls(member({ 'peer-auto-tls': 'true' }), port))).toEqual(['peer']);
});

it('a file is opened without its other blocks, and not at all without a certificate’s block', async () => {
  const { root } = await healthy();
  const other = root.pem.replaceAll('CERTIFICATE', 'X509 CRL');
  const file = fileOf('/a', root.pem);
  expect(openCertificateFile({ ...file, text: other + root.pem }, 'a')?.pem).toBe(root.pem);
  expect(openCertificateFile({ ...file, text: other }, 'a')).toBeUndefined();
});

/** Who verifies whom, of the handshakes that pi2 takes part in. */
const listOfPi2 = (evidence: Evidence, port: string): string[] =>
  simulateHandshakes(evidence)
    .filter((each) => each.port === port && [each.presenter, each.verifier].includes('pi2'))
    .map(({ verifier, presenter }) => `${verifier || 'client'} verifies ${presenter || 'client'}`);

it.each<[string, Break, string[]]>([
  ['asks for a certificate', () => {}, ['client verifies pi2', 'pi2 verifies client']],
  [
    'asks for none at its client port',
    ({ evidence }) => redial(evidence, { to: 'pi2', port: 'client' }, { asksCertificate: false }),
    ['client verifies pi2'],
  ],
  [
    'makes its own certificate',
    ({ evidence, pi2 }) => {
      set(pi2, 'auto-tls', 'true');
      redial(evidence, { to: 'pi2' }, { asksCertificate: false });
    },
    [],
  ],
  [
    'has a chain without its PEM',
    ({ evidence }) => redial(evidence, { to: 'pi2' }, { chainPem: undefined }),
    ['pi2 verifies client'],
  ],
])('without SSH, the handshakes of a member that %s', async (_, change, handshakes) => {
  expect(listOfPi2(await broken(change, NETWORK), 'client')).toEqual(handshakes);
});

it('a certificate without a file is located by its sender', async () => {
  const { evidence } = await healthy(NETWORK);
  expect(
    simulateHandshakes(evidence)
      .slice(0, 2)
      .map(({ presented }) => locate(presented)),
  ).toEqual([{ sender: '10.0.20.11:2379' }, { file: '/home/me/client.pem' }]);
});

it('a member of another cluster has no handshake with peers', async () => {
  const evidence = await broken(({ pi2 }) => {
    pi2.memberList = (pi2.memberList ?? []).filter(({ name }) => name === 'pi2');
  });
  expect(listOfPi2(evidence, 'peer')).toEqual([]);
});

it('a connection is accepted whatever other members and other ports refuse', async () => {
  const evidence = await broken(async (bench) => {
    const expired = await bench.issue({ notAfter: NOW - DAY });
    replaceCertificate(bench.evidence, bench.pi3, 'peer', expired);
    redial(bench.evidence, { from: 'controller' }, { stage: 'tcp' });
  });
  expect(['pi2', 'pi3'].map((to) => isConnectionAccepted(evidence, { from: 'pi1', to, port: 'peer' }))).toEqual([
    true,
    false,
  ]);
});
