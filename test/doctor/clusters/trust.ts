/** Inspected clusters: CAs and chains. */
import { inspectCertificates } from '../../../src/pki/certificate.ts';
import { basicConstraints, keyUsage } from '../../../src/pki/extension-builder.ts';
import { OID } from '../../../src/pki/oids.ts';
import { caExtensions } from '../../pki/certificates.ts';
import { type Break, put, redial, replaceCertificate, set } from './break.ts';
import { type ClusterCase, makeCa, onTwoMembers, presents, REFUSED, SANS, serves, WITHOUT_SSH } from './changes.ts';
import { equip, fileOf } from './healthy.ts';

const twin = makeCa('etcd-ca');
/** pi2 is the only member, and no file holds the CA that signed its certificates. */
const signedByLostCa: Break = async ({ evidence, pi2, issue }) => {
  const issued = await issue({ name: 'pi2', ...SANS, issuer: await makeCa('lost ca') });
  evidence.members = [pi2];
  evidence.dials = evidence.dials.filter(({ from, to }) => from === 'controller' && to === 'pi2');
  for (const role of ['server', 'peer'] as const) replaceCertificate(evidence, pi2, role, issued);
  equip(evidence, { leaf: issued });
};
const stranger = makeCa('other-ca');

export const TRUST: ClusterCase[] = [
  [
    'proved ca-same-name-other-key',
    'the CA was recreated with the same name',
    async ({ evidence, pi2, issue }) =>
      replaceCertificate(evidence, pi2, 'peer', await issue({ name: 'pi2', ...SANS, issuer: await twin })),
  ],
  [
    'proved ca-same-name-other-key',
    'the client has the CA file of an earlier attempt',
    async ({ evidence }) => equip(evidence, { ca: await twin }),
    WITHOUT_SSH,
  ],
  [
    'proved ca-same-name-other-key',
    'CAs of one name without key ids',
    async (bench) => serves({ issuer: await makeCa('etcd-ca'), keyIds: false })(bench),
  ],
  [
    'proved ca-not-a-ca',
    'the CA file holds a leaf',
    async ({ pi3, issue }) => put(pi3, 'client-ca', (await issue({ name: 'pi3', ...SANS })).pem),
  ],
  [
    'proved ca-not-a-ca',
    'a CA without the CA flag',
    async ({ evidence, root }) =>
      equip(evidence, { ca: await makeCa('etcd-ca', { sameKeyAs: root, extensions: [basicConstraints(false)] }) }),
  ],
  [
    'proved ca-not-a-ca',
    'a CA whose key usage does not let it sign',
    async ({ evidence, root }) => {
      const extensions = [basicConstraints(true), keyUsage('digitalSignature')];
      const odd = await makeCa('etcd-ca', { sameKeyAs: root, extensions });
      for (const { files } of evidence.members) files['client-ca'] = fileOf('/etc/etcd/tls/current/ca.pem', odd.pem);
    },
  ],
  [
    'proved ca-not-a-ca',
    'one intermediate CA too many',
    async ({ evidence, pi2, issue, root }) => {
      const top = await makeCa('strict', { extensions: caExtensions(0) });
      const link = await makeCa('link', { issuer: top });
      const leaf = await issue({ name: 'pi2', ...SANS, issuer: link });
      replaceCertificate(evidence, pi2, 'server', { ...leaf, chainPem: leaf.pem + link.pem });
      equip(evidence, { ca: { ...root, pem: root.pem + top.pem } });
    },
  ],
  [
    'proved intermediate-missing',
    'the leaf without its intermediate',
    async ({ evidence, pi1, pi2, issue, signer }) => {
      const bare = await issue({ name: 'pi2', ...SANS });
      replaceCertificate(evidence, pi2, 'server', { ...bare, chainPem: bare.pem });
      put(pi1, 'client-cert-of-server', signer.pem);
    },
    { intermediate: true },
  ],
  ['likely intermediate-missing', 'the same root in the names that servers accept', signedByLostCa, WITHOUT_SSH],
  [
    'likely intermediate-missing',
    'another intermediate CA than the one that signed',
    async (bench) =>
      serves({ issuer: await makeCa('lost ca') }, await makeCa('team ca', { issuer: bench.root }))(bench),
  ],
  [
    'proved wrong-ca',
    'the client has a certificate of another cluster',
    async ({ evidence, issue }) => {
      const leaf = await issue({ name: 'root', usages: [OID.clientAuth], issuer: await stranger });
      equip(evidence, { leaf: { ...leaf, chainPem: leaf.pem + (await stranger).pem } });
    },
  ],
  [
    'proved wrong-ca',
    'the client has the CA file of another cluster',
    async ({ evidence }) => equip(evidence, { ca: await stranger }),
  ],
  [
    'proved wrong-ca',
    'one member trusts another CA on its peer port',
    async ({ pi3 }) => put(pi3, 'peer-ca', (await stranger).pem),
  ],
  [
    'proved wrong-ca',
    'one member trusts another CA on its client port',
    async ({ pi3 }) => put(pi3, 'client-ca', (await stranger).pem),
  ],
  [
    'proved wrong-ca',
    'client-cert-auth without a CA file',
    ({ pi3 }) => {
      set(pi3, 'trusted-ca-file', '');
      delete pi3.files['client-ca'];
    },
  ],
  [
    'likely wrong-ca',
    'the server does not name the client’s CA, without SSH',
    async ({ evidence, issue }) => {
      equip(evidence, { leaf: await issue({ name: 'root', usages: [OID.clientAuth], issuer: await stranger }) });
      redial(evidence, { certificate: 'client' }, REFUSED);
    },
    WITHOUT_SSH,
  ],
  [
    'likely wrong-ca',
    'an issuer that no file holds',
    async (bench) => serves({ issuer: await makeCa('lost ca') })(bench),
  ],
  [
    'likely wrong-ca',
    'the same root in the client’s file alone',
    async (bench) => {
      await signedByLostCa(bench);
      redial(bench.evidence, {}, { acceptableCas: [] });
    },
    WITHOUT_SSH,
  ],
  [
    'proved wrong-ca',
    'one member trusts another CA on its peer port, on two members',
    onTwoMembers(async ({ pi3 }) => put(pi3, 'peer-ca', (await stranger).pem)),
  ],
  [
    'proved wrong-ca',
    'one member trusts another CA on its client port, on two members',
    onTwoMembers(async ({ pi3 }) => put(pi3, 'client-ca', (await stranger).pem)),
  ],
  ['proved client-without-ca', 'no CA file for the client', ({ evidence }) => void delete evidence.client?.ca],
  ['proved self-signed-server', 'a self-signed certificate', presents('server', { ...SANS, issuer: undefined })],
  [
    'proved self-signed-server',
    'auto-tls beside a CA file',
    ({ pi2 }) => {
      set(pi2, 'auto-tls', 'true');
      for (const flag of ['cert-file', 'key-file']) set(pi2, flag, '');
      for (const role of ['server-cert', 'server-key'] as const) delete pi2.files[role];
    },
  ],
  [
    'proved self-signed-server',
    '--auto-tls alone',
    async ({ evidence, pi2, issue }) => {
      for (const flag of ['cert-file', 'key-file', 'trusted-ca-file', 'client-cert-auth']) set(pi2, flag, '');
      set(pi2, 'auto-tls', 'true');
      const { pem } = await issue({ name: 'etcd', issuer: undefined });
      redial(evidence, { to: 'pi2', port: 'client' }, { chain: inspectCertificates(pem), chainPem: pem });
      for (const role of ['server-cert', 'server-key', 'client-ca'] as const) delete pi2.files[role];
    },
  ],
];
