/** Inspected clusters: certificate usages. */
import type { MemberEvidence } from '../../../src/doctor/evidence.ts';
import { extendedKeyUsage } from '../../../src/pki/extension-builder.ts';
import { OID } from '../../../src/pki/oids.ts';
import { caExtensions } from '../../pki/certificates.ts';
import { type Break, redial, replaceCertificate } from './break.ts';
import { type ClusterCase, presents, SANS, serves, servesBelow } from './changes.ts';
import { equip } from './healthy.ts';

const FOR_SERVERS = { ...SANS, usages: [OID.serverAuth] };
const withGateway =
  (code: number, usages: string[], more?: (member: MemberEvidence) => void): Break =>
  async (bench) => {
    await serves({ usages })(bench);
    redial(bench.evidence, { to: 'pi2', answered: true }, { etcd: { gateway: { status: 503, code } } });
    more?.(bench.pi2);
  };
const FOR_CLIENTS = { ...SANS, usages: [OID.clientAuth] };

export const USAGE: ClusterCase[] = [
  [
    'proved server-without-client-auth',
    'the gateway cannot reach its own port',
    async ({ evidence, pi2, issue }) => {
      replaceCertificate(evidence, pi2, 'server', await issue({ name: 'pi2', ...FOR_SERVERS }));
      const dial = evidence.dials.find(({ to, etcd }) => to === 'pi2' && etcd !== undefined);
      if (dial?.etcd) dial.etcd.gateway = { status: 503, code: 14 };
    },
  ],
  ['proved server-without-client-auth', 'a gateway that its own port refuses', withGateway(14, [OID.serverAuth])],
  ['proved peer-without-client-auth', 'a peer certificate with serverAuth only', presents('peer', FOR_SERVERS)],
  ['proved peer-without-client-auth', 'a peer certificate with clientAuth only', presents('peer', FOR_CLIENTS)],
  ['proved peer-without-client-auth', 'a server certificate with clientAuth only', presents('server', FOR_CLIENTS)],
  [
    'proved ca-usage-limited',
    'an intermediate CA for clients only',
    servesBelow({ extensions: [...caExtensions(), extendedKeyUsage(OID.clientAuth)] }),
  ],
  [
    'proved client-without-client-auth',
    'a server’s certificate for the client',
    async ({ evidence, issue }) => equip(evidence, { leaf: await issue({ name: 'root', usages: [OID.serverAuth] }) }),
  ],
];
