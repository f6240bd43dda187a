/** Snapshots of clusters that are well, in the shapes that people have. */

import type { DialEvidence, Evidence, FileEvidence, FileRole, MemberEvidence } from '../../../src/doctor/evidence.ts';
import { buildFileEvidence } from '../../../src/doctor/files/parse.ts';
import type { EffectiveSetting } from '../../../src/etcd/effective-settings.ts';
import { inspectCertificates } from '../../../src/pki/certificate.ts';
import {
  basicConstraints,
  type Extension,
  extendedKeyUsage,
  keyUsage,
  subjectAltName,
} from '../../../src/pki/extension-builder.ts';
import { OID } from '../../../src/pki/oids.ts';
import {
  type CertificateShape,
  caExtensions,
  DAY,
  makeCertificate,
  NOW,
  type TestCertificate,
} from '../../pki/certificates.ts';

export { DAY, NOW };
export const HOUR = 3_600_000;

export interface Shape {
  name: string;
  /** Peers have a CA of their own. */
  separateCas?: boolean;
  /** An intermediate signs, and stands behind each leaf. */
  intermediate?: boolean;
  addresses?: 'ipv4' | 'ipv6' | 'names';
  layout?: 'own' | 'hand' | 'kubeadm';
  /** Without SSH: only what the network shows. */
  network?: boolean;
}

export const SHAPES: readonly Shape[] = [
  { name: 'self-made' },
  { name: 'made by hand', layout: 'hand' },
  { name: 'kubeadm layout', layout: 'kubeadm' },
  { name: 'separate client and peer CAs', separateCas: true },
  { name: 'intermediate chains', intermediate: true, separateCas: true },
  { name: 'DNS-only names', addresses: 'names' },
  { name: 'IPv6', addresses: 'ipv6' },
  { name: 'without SSH', network: true },
  { name: 'without SSH, separate CAs, names', network: true, separateCas: true, addresses: 'names' },
];

export interface Bench {
  evidence: Evidence;
  /** What signs the leaves of clients and servers, and those of peers. */
  signer: TestCertificate;
  peerSigner: TestCertificate;
  root: TestCertificate;
  /** Issued as the healthy ones are, but for the changes. */
  issue(changes: Issue): Promise<Issued>;
}

export interface Issue extends Partial<CertificateShape> {
  dns?: string[];
  ips?: string[];
  usages?: string[];
  /** Further extensions instead of the usual ones. */
  extensions?: Extension[];
}
export interface Issued extends TestCertificate {
  keyPem: string;
  /** With the chain behind it. */
  chainPem: string;
}

export const MEMBERS = ['pi1', 'pi2', 'pi3'] as const;

const addressOf = (index: number, addresses: Shape['addresses']): string =>
  addresses === 'ipv6' ? `fd00:77::${index + 1}` : `10.0.20.${11 + index}`;

const pemOf = ({ key }: TestCertificate): string => key.export({ type: 'pkcs8', format: 'pem' }).toString();

const PATHS: Record<NonNullable<Shape['layout']>, (role: FileRole) => string> = {
  own: (role) => `/etc/etcd/tls/current/${NAMES[role]}.pem`,
  hand: (role) => `/etc/ssl/etcd/${NAMES[role]}.pem`,
  kubeadm: (role) => `/etc/kubernetes/pki/etcd/${NAMES[role].replace('-ca', '-ca-of')}.crt`,
};
const NAMES: Record<FileRole, string> = {
  'server-cert': 'server',
  'server-key': 'server-key',
  'client-ca': 'ca',
  'peer-cert': 'peer',
  'peer-key': 'peer-key',
  'peer-ca': 'peer-ca',
  'client-crl': 'client-crl',
  'peer-crl': 'peer-crl',
  'client-cert-of-server': 'client',
};

export const fileOf = (path: string, content: string | Buffer, more: Partial<FileEvidence> = {}): FileEvidence =>
  buildFileEvidence(Buffer.from(content), {
    path,
    mode: 0o640,
    owner: 'etcd',
    group: 'etcd',
    modifiedAt: NOW - 10 * DAY,
    ...more,
  });

const makeRoot = (name: string) =>
  makeCertificate({ name, extensions: caExtensions(), notBefore: NOW - 100 * DAY, notAfter: NOW + 3000 * DAY });
const cas = { root: makeRoot('etcd-ca'), peers: makeRoot('etcd-peer-ca') };
const below = async (issuer: Promise<TestCertificate>, name: string): Promise<TestCertificate> =>
  makeCertificate({
    name,
    issuer: await issuer,
    extensions: caExtensions(0),
    notBefore: NOW - 90 * DAY,
    notAfter: NOW + 1000 * DAY,
  });
const intermediates = { root: below(cas.root, 'etcd issuing ca'), peers: below(cas.peers, 'etcd peer issuing ca') };

const made = new Map<string, Promise<Bench>>();

/** Of each shape one is made; whoever asks has a snapshot of its own. */
export async function healthy(shape: Shape = { name: 'self-made' }): Promise<Bench> {
  const key = JSON.stringify({ ...shape, name: '' });
  const bench = made.get(key) ?? build(shape);
  made.set(key, bench);
  const { evidence, ...rest } = await bench;
  return { ...rest, evidence: structuredClone(evidence) };
}

async function build(shape: Shape): Promise<Bench> {
  const { layout = 'own', addresses = 'ipv4' } = shape;
  const root = await cas.root;
  const peerRoot = shape.separateCas ? await cas.peers : root;
  const signer = shape.intermediate ? await intermediates.root : root;
  const peerSigner = shape.intermediate ? await intermediates[shape.separateCas ? 'peers' : 'root'] : peerRoot;
  const issue = async ({
    dns = [],
    ips = [],
    usages = [OID.serverAuth, OID.clientAuth],
    extensions,
    ...rest
  }: Issue): Promise<Issued> => {
    const issuer = 'issuer' in rest ? rest.issuer : signer;
    const made = await makeCertificate({
      name: 'leaf',
      notBefore: NOW - 10 * DAY,
      notAfter: NOW + 355 * DAY,
      ...rest,
      issuer,
      extensions: extensions ?? [
        basicConstraints(false),
        keyUsage('digitalSignature'),
        ...(usages.length > 0 ? [extendedKeyUsage(...usages)] : []),
        ...(dns.length + ips.length > 0 ? [subjectAltName(dns, ips)] : []),
      ],
    });
    const link = shape.intermediate && (issuer === signer || issuer === peerSigner) ? (issuer?.pem ?? '') : '';
    return { ...made, keyPem: pemOf(made), chainPem: made.pem + link };
  };

  const urlOf = (index: number, port: number): string => {
    const address = addressOf(index, addresses);
    const host = addresses === 'names' ? `${MEMBERS[index]}.lan` : addresses === 'ipv6' ? `[${address}]` : address;
    return `https://${host}:${port}`;
  };
  const memberList = MEMBERS.map((name, index) => ({
    id: `${index + 1}a`,
    name,
    peerUrls: [urlOf(index, 2380)],
    clientUrls: [urlOf(index, 2379)],
    isLearner: false,
  }));
  const made = await Promise.all(
    MEMBERS.map(async (name, index) => {
      const address = addressOf(index, addresses);
      const sans =
        addresses === 'names'
          ? { dns: [`${name}.lan`] }
          : { dns: [`${name}.lan`, 'localhost'], ips: [address, '127.0.0.1'] };
      const server = await issue({ name, ...sans });
      const peer = await issue({ name, ...sans, issuer: peerSigner });
      const user = layout === 'kubeadm' ? 'root' : 'etcd';
      const path = PATHS[layout];
      const contents = {
        'server-cert': server.chainPem,
        'server-key': server.keyPem,
        'client-ca': root.pem,
        'peer-cert': peer.chainPem,
        'peer-key': peer.keyPem,
        'peer-ca': peerRoot.pem,
      };
      const seen: Pick<MemberEvidence, 'name' | 'clientUrl' | 'peerUrl' | 'unknownSettings' | 'memberList' | 'sample'> =
        {
          name,
          clientUrl: urlOf(index, 2379),
          peerUrl: urlOf(index, 2380),
          unknownSettings: [],
          sample: sampleOf(name, urlOf(index, 2379), index, server),
          memberList: structuredClone(memberList),
        };
      const member: MemberEvidence = shape.network
        ? { ...seen, settings: [], files: {}, addresses: [] }
        : {
            ...seen,
            host: `pi@${address}`,
            manager: { kind: 'systemd', name: 'etcd' },
            process: {
              pid: 700 + index,
              user,
              startedAt: NOW - 5 * DAY,
              version: '3.5.16',
              manager: 'systemd: etcd.service',
            },
            settings: settingsOf(address, layout, {
              name,
              'advertise-client-urls': urlOf(index, 2379),
              'initial-advertise-peer-urls': urlOf(index, 2380),
              'initial-cluster': MEMBERS.map((each, at) => `${each}=${urlOf(at, 2380)}`).join(','),
            }),
            files: Object.fromEntries(
              Object.entries(contents).map(([role, pem]) => [role, fileOf(path(role as FileRole), pem)]),
            ),
            dataDir: { path: '/var/lib/etcd', exists: true, hasWal: true, owner: user, mode: 0o700, freeBytes: 20e9 },
            addresses: [address, '127.0.0.1'],
            clock: { skewMs: index * 20 - 10, errorMs: 30, synchronised: true },
          };
      return { member, dials: dialsOf(member, { server, peer, root, peerRoot }) };
    }),
  );
  const client = await issue({ name: 'root', usages: [OID.clientAuth] });
  const evidence: Evidence = {
    source: shape.network ? 'endpoints' : 'profile',
    at: NOW,
    client: { ca: fileOf('/home/me/ca.pem', root.pem), environment: {} },
    members: made.map(({ member }) => member),
    dials: made.flatMap(({ dials }) => dials),
    lookups: (shape.network ? [] : MEMBERS).flatMap((from) =>
      MEMBERS.map((name, index) => ({ from, name: `${name}.lan`, addresses: [addressOf(index, addresses)] })),
    ),
    lines: [],
    gaps: [],
  };
  equip(evidence, { leaf: client });
  return { root, signer, peerSigner, issue, evidence };
}

const SOURCES: Record<NonNullable<Shape['layout']>, Pick<EffectiveSetting, 'kind' | 'from'>> = {
  own: { kind: 'environment', from: '/etc/etcd/etcd.conf:1' },
  hand: { kind: 'flag', from: 'command line' },
  kubeadm: { kind: 'flag', from: '/etc/kubernetes/manifests/etcd.yaml' },
};

function settingsOf(
  address: string,
  layout: NonNullable<Shape['layout']>,
  own: Record<string, string>,
): EffectiveSetting[] {
  const listen = (port: number) => `https://${address.includes(':') ? `[${address}]` : address}:${port}`;
  const path = PATHS[layout];
  const values: Record<string, string> = {
    ...own,
    'data-dir': '/var/lib/etcd',
    'listen-client-urls': `${listen(2379)},https://127.0.0.1:2379`,
    'listen-peer-urls': listen(2380),
    'initial-cluster-token': 'home',
    'initial-cluster-state': 'new',
    'cert-file': path('server-cert'),
    'key-file': path('server-key'),
    'trusted-ca-file': path('client-ca'),
    'client-cert-auth': 'true',
    'peer-cert-file': path('peer-cert'),
    'peer-key-file': path('peer-key'),
    'peer-trusted-ca-file': path('peer-ca'),
    'peer-client-cert-auth': 'true',
    ...(layout === 'kubeadm' && { 'listen-metrics-urls': 'http://127.0.0.1:2381' }),
  };
  const defaults = { 'heartbeat-interval': '100', 'election-timeout': '1000' };
  return [
    ...Object.entries(values).map(([flag, value]): EffectiveSetting => ({ flag, value, ...SOURCES[layout] })),
    ...Object.entries(defaults).map(
      ([flag, value]): EffectiveSetting => ({ flag, value, from: 'etcd’s default', kind: 'default' }),
    ),
  ];
}

const sampleOf = (name: string, url: string, index: number, server: Issued): NonNullable<MemberEvidence['sample']> => ({
  endpoint: { name, url },
  at: NOW,
  reachable: true,
  tls: 'verified',
  healthy: true,
  version: '3.5.16',
  clusterId: '193',
  memberId: `${index + 1}a`,
  leaderId: '1a',
  isLearner: false,
  term: 3,
  raftIndex: 100,
  raftAppliedIndex: 100,
  dbBytes: 20_000,
  alarms: [],
  quorumRead: true,
  chain: inspectCertificates(server.chainPem),
});

/** As a healthy member answers: asked with the client’s certificate, without one, on its peer port, and from its peers. */
function dialsOf(
  { name: to, host, clientUrl = '', peerUrl = '' }: MemberEvidence,
  { server, peer, root, peerRoot }: Record<'server' | 'peer', Issued> & Record<'root' | 'peerRoot', TestCertificate>,
): DialEvidence[] {
  const seen = (issued: Issued, ca: TestCertificate) => ({
    plain: 'tls' as const,
    chain: inspectCertificates(issued.chainPem),
    chainPem: issued.chainPem,
    asksCertificate: true,
    acceptableCas: inspectCertificates(ca.pem).map(({ subject }) => subject),
    protocol: 'TLSv1.3',
  });
  // Without a certificate it refuses, which is right.
  const refused = { to, certificate: 'none', stage: 'after-handshake', alert: 116 } as const;
  const peers = host === undefined ? [] : MEMBERS.filter((other) => other !== to);
  return [
    {
      from: 'controller',
      to,
      port: 'client',
      url: clientUrl,
      certificate: 'client',
      stage: 'ok',
      answered: true,
      httpStatus: 200,
      serverDate: NOW,
      etcd: { version: '3.5.16', health: { status: 200, healthy: true }, gateway: { status: 200 } },
      ...seen(server, root),
    },
    { ...refused, from: 'controller', port: 'client', url: clientUrl, ...seen(server, root) },
    ...['controller', ...peers].map(
      (from): DialEvidence => ({ ...refused, from, port: 'peer', url: peerUrl, ...seen(peer, peerRoot) }),
    ),
  ];
}

/** The client dials with this certificate, or trusts this CA. */
export function equip({ client }: Evidence, { leaf, ca }: { leaf?: Issued; ca?: TestCertificate }): void {
  if (client && leaf) {
    client.certificate = fileOf('/home/me/client.pem', leaf.chainPem);
    client.key = fileOf('/home/me/client-key.pem', leaf.keyPem);
  }
  if (client && ca) client.ca = fileOf('/home/me/ca.pem', ca.pem);
}
