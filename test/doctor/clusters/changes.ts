/** Building blocks for the cases of inspected clusters. Unless it says otherwise, each one changes the member pi2. */
import type { DialEvidence, MemberEvidence } from '../../../src/doctor/evidence.ts';
import { parseLine } from '../../../src/doctor/log/read.ts';
import type { EffectiveSetting } from '../../../src/etcd/effective-settings.ts';
import { selectDirectives } from '../../../src/hosts/discovery/directives.ts';
import type { Directive } from '../../../src/hosts/discovery/types.ts';
import { type CertificateShape, caExtensions, makeCertificate, type TestCertificate } from '../../pki/certificates.ts';
import { type Break, down, loseQuorum, redial, relist, replaceCertificate, set, withFacts } from './break.ts';
import { DAY, type Issue, NOW, type Shape } from './healthy.ts';

export type ClusterCase = [verdict: string, title: string, change: Break, shape?: Omit<Shape, 'name'>];

/** `undefined` removes a field. */
export type Fields<T> = { [Key in keyof T]?: T[Key] | undefined };

export const WITHOUT_SSH = { network: true };
export const NAMES = { addresses: 'names' } as const;
export const SANS = { dns: ['pi2.lan', 'localhost'], ips: ['10.0.20.12', '127.0.0.1'] };

export const assign = (target: object | undefined, more: object): void => void Object.assign(target ?? {}, more);

export const makeCa = (name: string, more: Partial<CertificateShape> = {}) =>
  makeCertificate({ name, extensions: caExtensions(), notAfter: NOW + 900 * DAY, ...more });

export const all =
  (...changes: Break[]): Break =>
  async (bench) => {
    for (const change of changes) await change(bench);
  };

const OTHER: Readonly<Record<string, string>> = { 2: '3', 3: '2' };
const swapMembers = (text: string): string =>
  text.replace(/\b(?:pi|10\.0\.20\.1)[23]\b/g, (each) => each.replace(/\d$/, (last) => OTHER[last] ?? last));

/** Applies a change to pi2 and to pi3. */
export const onTwoMembers =
  (change: Break): Break =>
  async (bench) => {
    await change(bench);
    const issue = ({ name, dns, ips, ...rest }: Issue) =>
      bench.issue({
        ...rest,
        ...(name !== undefined && { name: swapMembers(name) }),
        ...(dns && { dns: dns.map(swapMembers) }),
        ...(ips && { ips: ips.map(swapMembers) }),
      });
    await change({ ...bench, issue, pi2: bench.pi3, pi3: bench.pi2 });
    loseQuorum(bench.evidence);
  };

export const stopped: Break = ({ evidence, pi2 }) => down(evidence, pi2);
export const crashed: Break = ({ evidence, pi2 }) => down(evidence, pi2, 1);

export const has =
  (more: Fields<MemberEvidence>): Break =>
  ({ pi2 }) =>
    assign(pi2, structuredClone(more));
export const hasPart =
  (part: 'dataDir' | 'sample' | 'notRunning' | 'process', more: object): Break =>
  ({ pi2 }) =>
    assign(pi2[part], more);
export const hasFacts =
  (facts: object): Break =>
  ({ pi2 }) =>
    withFacts(pi2, facts);

/** The data directory is below /mnt/ssd. */
export const onSsd = (
  mountPoints: { mounted: string[]; inFstab: string[]; units?: object },
  files: object = {},
): Break => all(hasPart('dataDir', { realPaths: ['/mnt/ssd/etcd'] }), hasFacts({ mountPoints, mounts: [], files }));

const DROP_IN = '/etc/systemd/system/etcd.service.d/10.conf';

/** @param lines of a systemd drop-in */
export const hasUnit = (...lines: string[]): Break =>
  has({
    directives: selectDirectives(
      lines.map((line, index) => {
        const [key = '', ...value] = line.split('=');
        return { key, value: value.join('='), from: `${DROP_IN}:${index + 1}` };
      }),
    ),
  });

export const sets =
  (flag: string, value: string, more: Partial<EffectiveSetting> = {}): Break =>
  ({ pi2 }) =>
    set(pi2, flag, value, more);
export const setsAll = (settings: Record<string, string>): Break =>
  all(...Object.entries(settings).map(([flag, value]) => sets(flag, value)));
export const crashesWith = (settings: Record<string, string>): Break => all(crashed, setsAll(settings));

export const logs =
  (text: string, host = 'pi2'): Break =>
  ({ evidence }) =>
    void evidence.lines.push(...[parseLine(text, { host, program: 'etcd' }) ?? []].flat());

export const isListedWith =
  (more: object): Break =>
  ({ evidence }) =>
    relist(evidence, 'pi2', more);

export const presents =
  (role: 'server' | 'peer', certificate: Issue): Break =>
  async ({ evidence, pi2, issue, signer, peerSigner }) => {
    const issuer = role === 'peer' ? peerSigner : signer;
    replaceCertificate(evidence, pi2, role, await issue({ name: 'pi2', issuer, ...certificate }));
  };

/** @param having selects the dials; by default those of the client port */
export const answers =
  (more: Fields<DialEvidence>, having: Partial<DialEvidence> = { port: 'client' }): Break =>
  ({ evidence }) =>
    redial(evidence, { to: 'pi2', ...having }, more);
export const fails = (more: Fields<DialEvidence>, having?: Partial<DialEvidence>): Break =>
  answers({ chain: [], answered: false, etcd: undefined, alert: undefined, plain: undefined, ...more }, having);

/** pi2 presents a certificate like this to clients, and these CAs after it. */
export const serves =
  (certificate: Issue, ...chain: TestCertificate[]): Break =>
  async ({ evidence, pi2, issue }) => {
    const issued = await issue({ name: 'pi2', ...SANS, ...certificate });
    const chainPem = issued.pem + chain.map(({ pem }) => pem).join('');
    replaceCertificate(evidence, pi2, 'server', { ...issued, chainPem });
  };

export const REFUSED = { stage: 'after-handshake', alert: 48, answered: false };
export const TO_PI2: Partial<DialEvidence> = { to: 'pi2', port: 'client' };
/** Nothing was sent by the server. */
export const NOTHING = { chain: [], chainPem: undefined, answered: false, asksCertificate: undefined, etcd: undefined };
export const PLAIN = { ...NOTHING, stage: 'plain', plain: 'http', code: 'NOT_TLS' };

/** pi2 presents a certificate that is issued by an intermediate CA like this. */
export const servesBelow =
  (ca: Partial<CertificateShape>): Break =>
  async (bench) => {
    const issuer = await makeCa('team ca', { issuer: bench.root, ...ca });
    await serves({ issuer }, issuer)(bench);
  };

export const CRL_FILE = { path: '/etc/etcd/crl.pem', exists: true, form: 'pem', certificates: [] } as const;
export const OLD_CRL = { version: 2, issuer: 'CN=etcd-ca', thisUpdate: NOW - 900 * DAY, nextUpdate: NOW - 800 * DAY };
export const crashedAsEtcd = all(crashed, hasUnit('User=etcd'));

type Network = NonNullable<NonNullable<MemberEvidence['container']>['network']>;
/** pi2 runs in a container with a network of its own. */
export const inNetwork = (ports: Network['ports'], addresses = ['172.18.0.2']) => ({
  name: 'kv',
  tool: 'docker',
  network: { addresses, ports },
});
export const SILENT = { ...NOTHING, stage: 'tls', code: 'ETIMEDOUT', plain: 'silent' };

export const cannotReadWal = (version: string): Break =>
  all(
    crashed,
    has({ sample: undefined }),
    hasFacts({ etcd: { path: '/usr/bin/etcd', version } }),
    logs('{"level":"fatal","msg":"discovery failed","error":"walpb: crc mismatch"}'),
  );
export const directive = (key: string, value: string): Directive => ({ key, value, from: `${DROP_IN}:2` });
export const isEmpty = all(crashedAsEtcd, hasPart('dataDir', { hasWal: false }));
export const crashesWithDataDir = (more: object): Break =>
  all(crashed, hasPart('dataDir', more), hasPart('notRunning', { user: 'etcd' }));
