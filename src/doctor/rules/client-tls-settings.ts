/** What a text shows of a client's certificate: that it is withheld, which fault is usual, and that etcd answered. Pure. */
import { t } from '../../base/language.ts';
import { findSupport } from '../context/support.ts';
import { quoteLine } from '../engine/patterns.ts';
import type { Evidence, LogLine } from '../evidence.ts';
import { listSurroundings } from '../fix/platform.ts';
import { recognizeClient } from '../log/client-program.ts';
import { readTypedCommands } from '../log/typed-command.ts';
import type { Observation } from '../types.ts';
import type { Rule } from './frame.ts';

export const CERTIFICATE_REQUIRED = /remote error: tls: certificate required/;
export const NONE_PROVIDED = /tls: client didn't provide a certificate/;

/** Java, GnuTLS and Go's default send a certificate only if it is from a CA that the server asks for. */
const WITHHOLDING: readonly (string | undefined)[] = ['coredns', 'jetcd', 'wget'];

export const mayWithholdCertificate = (lines: readonly LogLine[]): boolean =>
  WITHHOLDING.includes(recognizeClient(lines)?.id);

export const detectWithheldCertificate: Rule = ({ lines, program, clientSettings }) => {
  if (clientSettings?.certificate === undefined || !WITHHOLDING.includes(program?.id)) return [];
  const refused = lines.filter(
    ({ error, port }) => port !== 'peer' && (CERTIFICATE_REQUIRED.test(error) || NONE_PROVIDED.test(error)),
  );
  if (refused.length === 0) return [];
  return {
    title: t`${program?.name} withholds its certificate, because it is not from a CA that etcd trusts`,
    text: [
      t`${clientSettings.certificate} is configured, but etcd received no certificate.`,
      ...refused.slice(0, 2).map(quoteLine),
    ],
    lines: refused,
    words: t`Reissue the client certificate from the CA in etcd’s --trusted-ca-file.`,
  };
};

/** Causes for which no request would get an answer. */
const WITHOUT_ANSWER: ReadonlySet<string> = new Set([
  'client-without-certificate',
  'client-without-client-auth',
  'client-without-ca',
  'wrong-ca',
  'ca-same-name-other-key',
  'self-signed-server',
  'server-san-missing',
  'certificate-expired',
  'http-to-tls-port',
  'tls-to-http-port',
  'no-common-version',
  'client-dials-peer-port',
  'listens-elsewhere',
  'proxy-in-environment',
  'proxy-without-http2',
]);
export const ANSWER =
  /\betcdserver: \w|"(?:GET|POST|PUT|DELETE) \/\S{1,400} HTTP\/1\.[01]" [24]\d\d\b|^\{"(?:etcdserver|health|header|action|errorCode)":/;
/** Lines that name the fault themselves are no matter of candidates. */
const IS_SPECIFIC = /x509|\btls\b|certificate|HTTP response|refused|proxy/i;
/** Before the failure. What was long ago may have ended since, like a certificate. */
const MAX_ROWS_BEFORE = 30;

/** An answer of etcd shows that the client's address, its certificates and the way there are fine, whatever else fails. */
export function findAnswer({ id, lines = [] }: Observation, evidence: Evidence): string | undefined {
  if (evidence.door !== 'lines' || !WITHOUT_ANSWER.has(id) || lines.length === 0) return undefined;
  if (lines.some(({ raw, program }) => program === 'etcd' || IS_SPECIFIC.test(raw))) return undefined;
  // curl has the CA that this client lacks.
  if (id === 'client-without-ca' && readTypedCommands(evidence.lines).isReachedWithCa) return undefined;
  const last = lines.reduce((newest, { row = 0 }) => Math.max(newest, row), 0);
  const [dialled, ...others] = new Set(lines.flatMap(({ remote }) => remote ?? []));
  const isSameHost = ({ remote = dialled }: LogLine): boolean =>
    others.length === 0 && (dialled === undefined || remote === dialled);
  const answer = evidence.lines.find(
    (line) =>
      line.program !== 'etcd' && ANSWER.test(line.raw) && (line.row ?? 0) >= last - MAX_ROWS_BEFORE && isSameHost(line),
  );
  return answer && t`etcd answered this client: ${quoteLine(answer)}`;
}

const REFUSED = /remote error: tls: (?:bad|unknown|expired) certificate(?! authority)/;
const API_SERVER = /\b(?:kube-?)?api-?server\b|\/registry \[https:|--etcd-servers\b/i;
const SCRAPES = /:\d{2,5}\/metrics\b/;

type Suspicion = Pick<Observation, 'title' | 'steps'> & { evidence: string };

const PKI = '/etc/kubernetes/pki';

/** Set up by hand, it has its files elsewhere; and in a new cluster none has expired. */
const IS_OTHER =
  /--etcd-certfile[= ](?!\/etc\/kubernetes\/pki\/)|\/var\/lib\/kubernetes\/|\bthe hard way\b|\b(?:kubeadm init|first install|new cluster|fresh|setting up|set up|trying to install)\b/i;

/** kubeadm makes this certificate for a year. Other tools keep it elsewhere. */
const isOfKubeadm = (evidence: Evidence): boolean =>
  (evidence.manager === undefined || evidence.manager.kind === 'static-pod') &&
  listSurroundings(evidence).length === 0 &&
  !evidence.lines.some(({ raw }) => IS_OTHER.test(raw));

const OF_API_SERVER: Suspicion = {
  title: t`The API server’s client certificate for etcd has expired`,
  evidence: t`The API server is a client of etcd. kubeadm makes its certificate for a year.`,
  steps: {
    words: [
      t`Renew it and restart the API server, on each control-plane host.`,
      t`To restart it, move kube-apiserver.yaml out of /etc/kubernetes/manifests for 20 seconds, and back.`,
    ],
    commands: [
      `sudo openssl x509 -in ${PKI}/apiserver-etcd-client.crt -noout -dates -issuer`,
      'sudo kubeadm certs renew apiserver-etcd-client',
    ],
  },
};

const OF_METRICS: Suspicion = {
  title: t`The program that reads etcd’s metrics presents no certificate that etcd accepts`,
  evidence: t`/metrics on the client port needs a client certificate, like any other request.`,
  steps: {
    words: [
      t`Let it ask etcd’s port for metrics, which needs no certificate: --listen-metrics-urls=http://ADDRESS:2381. With kubeadm it is there already, for 127.0.0.1 alone: change it in /etc/kubernetes/manifests/etcd.yaml, and the port in the settings of Prometheus (kubeEtcd.service in its chart).`,
      t`Or give the job of Prometheus a certificate: ca_file, cert_file and key_file in its tls_config.`,
    ],
    commands: ['curl -s http://127.0.0.1:2381/metrics | head -n 3'],
  },
};

/** @returns what is known of this cause, if the text names a client that usually has it. That is no proof. */
export function suspectClient(id: string, evidence: Evidence): Suspicion | undefined {
  const { lines } = evidence;
  const refused = lines.filter(
    ({ raw, program, port }: LogLine) => program !== 'etcd' && port !== 'peer' && REFUSED.test(raw),
  );
  if (refused.length === 0) return undefined;
  const scrapes = refused.some(({ raw }) => SCRAPES.test(raw));
  if (id === 'client-without-certificate') return scrapes ? OF_METRICS : undefined;
  if (id !== 'certificate-expired' || scrapes || !isOfKubeadm(evidence)) return undefined;
  // Another CA is likelier after a change of certificates.
  if (findSupport('wrong-ca', evidence) !== undefined || !lines.some(({ raw }) => API_SERVER.test(raw)))
    return undefined;
  return OF_API_SERVER;
}
