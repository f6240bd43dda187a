/** Faults for `try --fault` in certificates: their names, CAs, dates and usages. fault.ts explains the fields. */

import { t } from '../../base/language.ts';
import { MAX_BYTES } from '../../base/limits.ts';
import { readUtf8 } from '../../base/regular-file.ts';
import type { Anchor, LeafRole } from '../../pki/types.ts';
import {
  buildNameConstraint,
  type CertificateShape,
  type IssuedCertificate,
  issueCa,
  issueCertificate,
  type Signer,
} from './certificates.ts';
import { dialTargetAt, type FaultTable, requireLinux } from './fault.ts';
import { type CertificatePair, type FaultInjector, replaceFile } from './fault-injector.ts';

/** An address that is never in use here (RFC 5737). */
const UNUSED_ADDRESS = '192.0.2.9';
/** Validity periods, in days from now. */
const EXPIRED = { from: -400, until: -3 };
const FUTURE = { from: 30, until: 400 };

/**
 * Issues a certificate from a CA that nothing trusts. With `hasSameName`, that CA copies the name of one of the
 * cluster's CAs.
 */
const byOtherCa =
  (anchor: Anchor, hasSameName: boolean, shape: CertificateShape = {}) =>
  async ({ ca }: FaultInjector): Promise<CertificatePair> => {
    const subject = hasSameName ? ca[anchor].subject : undefined;
    return issueCertificate({ ...shape, issuer: await issueCa({ commonName: 'Some other CA', subject }) });
  };

/** Issues a certificate from a second CA, which is added to the client's CA file. */
const byTrustedCa =
  (caShape: CertificateShape, leafShape: CertificateShape = {}) =>
  async ({ ca, clientFiles }: FaultInjector): Promise<CertificatePair> => {
    const secondCa = await issueCa({ commonName: 'Second CA', ...caShape });
    await replaceFile(clientFiles.ca, `${ca.client.pem}${secondCa.pem}`);
    return issueCertificate({ issuer: secondCa, ...leafShape });
  };

/** Appends an intermediate CA to the certificate, as a server sends it. */
const withChain = ({ pem, keyPem }: IssuedCertificate, intermediate: Signer): CertificatePair => ({
  pem: `${pem}${intermediate.pem}`,
  keyPem,
});

/**
 * Makes the members and the client trust `root`, and gives them new certificates. `roles` says which of each member's
 * certificates are replaced.
 */
async function replaceAllCertificates(
  cluster: FaultInjector,
  roles: readonly ('server' | 'peer')[],
  root: IssuedCertificate,
  issue: (commonName: string, role: LeafRole) => Promise<CertificatePair>,
): Promise<void> {
  const { members } = cluster;
  await cluster.stop(...members);
  for (const { name, trust, certificates } of members) {
    for (const role of roles) {
      await replaceFile(trust[role === 'peer' ? 'peer' : 'client'], root.pem);
      await cluster.writePair(certificates[role], await issue(name, role));
    }
  }
  await cluster.replaceClusterCa(root);
  await cluster.replaceClientPair(await issue('root', 'client'));
  await cluster.restart(...members);
}

/**
 * Reissues the client and server certificates from an intermediate CA. `omitsIntermediate` selects the certificates
 * whose chain lacks that CA.
 */
export async function addIntermediate(
  cluster: FaultInjector,
  omitsIntermediate: (commonName: string, role: LeafRole) => boolean,
): Promise<void> {
  const root = await issueCa({ commonName: 'Offline root' });
  const issuer = await issueCa({ commonName: 'Intermediate', issuer: root });
  await replaceAllCertificates(cluster, ['server'], root, async (commonName, role) => {
    const leaf = await issueCertificate({ issuer, commonName, ...(role === 'client' && { dns: [], ips: [] }) });
    return omitsIntermediate(commonName, role) ? leaf : withChain(leaf, issuer);
  });
}

export const CERTIFICATE_FAULTS: FaultTable = {
  'server-san-missing': {
    description: t`m3’s server certificate is for an address that m3 does not have.`,
    server: { ips: [UNUSED_ADDRESS] },
  },
  'server-san-missing:dns-only': {
    description: t`m3’s server certificate has only a DNS name, but clients connect by IP address.`,
    server: { dns: ['m3.example'], ips: [] },
  },
  'peer-san-missing': {
    description: t`m3’s peer certificate is for an address that m3 does not have.`,
    peer: { ips: [UNUSED_ADDRESS] },
    settleSeconds: 6,
  },
  'server-san-missing:as-name': {
    description: t`m3’s server certificate lists its IP address as a DNS name.`,
    server: { dns: ['127.0.0.1'], ips: [] },
  },
  'peer-source-not-in-san': {
    description: t`m3’s peer certificate is for 127.0.0.2, where its peers reach it, but m3 connects to them from 127.0.0.1.`,
    findObstacle: requireLinux,
    peer: { dns: [], ips: ['127.0.0.2'] },
    peerUrl: ({ target }) => `https://127.0.0.2:${target.peerPort}`,
    settings: ({ target }) => ({ 'listen-peer-urls': `https://127.0.0.2:${target.peerPort}` }),
  },
  'certificate-without-san': {
    description: t`m3’s server certificate has its name only in the common name.`,
    server: { commonName: '127.0.0.1', dns: [], ips: [] },
  },
  'san-trailing-dot': {
    description: t`m3’s server certificate is for "localhost." with a trailing dot, but clients connect to localhost.`,
    server: { dns: ['localhost.'], ips: ['127.0.0.1'] },
    dial: (cluster) => dialTargetAt(cluster, 'localhost', cluster.target.clientPort),
  },

  'ca-same-name-other-key': {
    description: t`m3’s server certificate was signed by a CA with the same name but a different key.`,
    server: byOtherCa('client', true),
  },
  'ca-same-name-other-key:peer': {
    description: t`m3’s peer certificate was signed by a CA with the same name but a different key.`,
    peer: byOtherCa('peer', true),
  },
  'ca-same-name-other-key:client': {
    description: t`The client certificate was signed by a CA with the same name but a different key.`,
    client: byOtherCa('client', true, { commonName: 'root', dns: [], ips: [] }),
  },
  'wrong-ca': {
    description: t`m3’s server certificate was signed by a different CA.`,
    server: byOtherCa('client', false),
  },
  'wrong-ca:peer': {
    description: t`m3’s peer certificate was signed by a different CA.`,
    peer: byOtherCa('peer', false),
  },
  'wrong-ca:client': {
    description: t`The client certificate was signed by a different CA.`,
    client: byOtherCa('client', false, { commonName: 'root', dns: [], ips: [] }),
  },
  'ca-not-a-ca': {
    description: t`m3’s server certificate was signed by a certificate that the client trusts but that is not a CA (CA:FALSE).`,
    server: byTrustedCa({ ca: false, commonName: 'No CA' }),
  },
  'intermediate-missing': {
    description: t`All server certificates come from an intermediate CA, but m3 omits it from its chain.`,
    inject: (cluster) => addIntermediate(cluster, (name, role) => name === 'm3' && role === 'server'),
  },
  'intermediate-missing:client': {
    description: t`All certificates come from an intermediate CA, but the client omits it from its chain.`,
    inject: (cluster) => addIntermediate(cluster, (_, role) => role === 'client'),
  },
  'intermediate-missing:another': {
    description: t`m3’s peer certificate comes from an intermediate CA, but m3 sends the wrong intermediate.`,
    settleSeconds: 6,
    peer: async ({ ca: { peer: issuer } }) =>
      withChain(
        await issueCertificate({ issuer: await issueCa({ commonName: 'Issuing CA 1', issuer }) }),
        await issueCa({ commonName: 'Issuing CA 2', issuer }),
      ),
  },
  'wrong-ca:exchanged': {
    description: t`m3’s client and peer CA files are swapped.`,
    settleSeconds: 6,
    files: ({ target: { trust }, ca }) => ({ [trust.client]: ca.peer.pem, [trust.peer]: ca.client.pem }),
  },
  'ca-not-a-ca:leaf': {
    description: t`m3’s client CA file contains its own server certificate.`,
    files: async ({ target }) => ({
      [target.trust.client]: await readUtf8(target.certificates.server.cert, MAX_BYTES.pem),
    }),
  },
  'client-without-ca': {
    description: t`The client connects without the cluster’s CA.`,
    dial: () => ({ cacert: undefined }),
  },
  'self-signed-server': {
    description: t`m3’s server certificate is self-signed.`,
    server: () => issueCertificate(),
  },
  'weak-signature': {
    description: t`m3’s server certificate is signed with SHA-1.`,
    server: byTrustedCa({ rsa: true }, { sha1: true }),
  },

  'certificate-expired': {
    description: t`m3’s server certificate has expired.`,
    server: EXPIRED,
  },
  'certificate-expired:peer': {
    description: t`m3’s peer certificate has expired.`,
    peer: EXPIRED,
  },
  'certificate-expired:client': {
    description: t`The client certificate has expired.`,
    client: EXPIRED,
  },
  'ca-expired': {
    description: t`The cluster’s CA has expired.`,
    settleSeconds: 6,
    async inject(cluster) {
      const issuer = await issueCa({ commonName: 'Expired CA', from: -400, until: -2 });
      await replaceAllCertificates(cluster, ['server', 'peer'], issuer, (commonName, role) =>
        issueCertificate({ issuer, commonName, ...(role === 'client' && { dns: [], ips: [] }) }),
      );
    },
  },
  'ca-expired:old-copy': {
    description: t`The peer CA was renewed with the same key, but m3 still has the expired certificate.`,
    settleSeconds: 6,
    files: async ({ target, ca: { peer } }) => {
      const old = await issueCertificate({ ca: true, subject: peer.subject, key: peer.key, from: -400, until: -2 });
      return { [target.trust.peer]: old.pem };
    },
  },
  'certificate-not-yet-valid': {
    description: t`m3’s server certificate is not valid until next month.`,
    server: FUTURE,
  },
  'certificate-not-yet-valid:peer': {
    description: t`m3’s peer certificate is not valid until next month.`,
    peer: FUTURE,
  },

  'server-without-client-auth': {
    description: t`m3’s server certificate is for server use only, but etcd’s JSON gateway uses it as a client.`,
    server: { usages: ['serverAuth'] },
  },
  'peer-without-client-auth': {
    description: t`m3’s peer certificate is for server use only.`,
    peer: { usages: ['serverAuth'] },
  },
  'peer-without-server-auth': {
    description: t`m3’s peer certificate is for client use only.`,
    peer: { usages: ['clientAuth'] },
    settleSeconds: 6,
  },
  'client-without-client-auth': {
    description: t`The client certificate is for server use only.`,
    client: { usages: ['serverAuth'] },
  },
  'path-length': {
    description: t`m3’s server certificate comes from an intermediate CA, but the parent CA allows no intermediates (path length 0).`,
    server: async ({ ca }) => {
      const issuer = await issueCa({ commonName: 'Intermediate', issuer: ca.client });
      return withChain(await issueCertificate({ issuer }), issuer);
    },
  },
  'name-constraint': {
    description: t`m3’s server certificate comes from a CA that may sign only names under home.example.`,
    server: byTrustedCa({ extensions: [buildNameConstraint('home.example')] }, { dns: ['m3.other'] }),
  },
};
