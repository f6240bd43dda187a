/** Cause: etcd requires a client certificate, and the client presents none. */

import { t } from '../../../base/language.ts';
import { anyCaseOf } from '../../any-of.ts';
import {
  CERTIFICATE_REQUIRED,
  isScraping,
  listRefusedClients,
  mayWithholdCertificate,
  NONE_PROVIDED,
} from '../../checks/client-tls.ts';
import { hasClientAuth, isFromController } from '../../checks/handshakes.ts';
import { checkPastedClients } from '../../checks/pasted-clients.ts';
import { quoteLine } from '../../engine/patterns.ts';
import type { Evidence, LogLine } from '../../evidence.ts';
import { findClientFiles, formatClientFlags } from '../../fix/client-files.ts';
import { lacksCertificate, readTypedCommands } from '../../log/typed-command.ts';
import { ifText } from '../../log/whole-text.ts';
import { CLIENT, findMember } from '../../queries.ts';
import type { Cause, Check, Observation, Suspicion } from '../types.ts';

/** What etcdctl prints if etcd closes the connection, or if it does not trust etcd. */
const ETCDCTL_FAILURE = anyCaseOf([
  'context deadline exceeded',
  /connection(?: error)?:? (?:desc = )?"?(?:connection )?closed/,
  'transport is closing',
  'malformed HTTP response',
  'bad certificate',
  'certificate required',
  'server preface',
  'etcd cluster is unavailable',
  'http: server gave HTTP',
  /EOF$/,
]);
const NOT_REACHED = /connection refused|no such host|no route to host|i\/o timeout/;
/** An etcdctl command in a paste, with its shell prompt, any wrapper such as sudo, and its arguments (`rest`). */
const ETCDCTL_COMMAND =
  /(?:^|(?<prompt>[$#]) ?)(?<command>(?:(?:sudo|kubectl|oc|docker|crictl|k3s|minikube|ETCDCTL_API=3) ?[^$#|&;<>`]*)?\betcdctl(?<rest>(?: [^|&;<>`$]*)?))/;
/** Signs that etcdctl gets its certificates from the environment. */
const CERTIFICATES_IN_ENVIRONMENT = /ETCDCTL_(?:CERT|CA)|\/etc\/etcd\.env/;
/** An etcd that was started with Docker or by hand usually has no TLS. */
const SIGN_OF_PLAIN_HTTP = /http:\/\/|\bdocker (?:run|exec)(?!.{0,80}k8s_)/;

const isClientLine = ({ program, side, port }: LogLine): boolean =>
  program !== 'etcd' && side !== 'acceptor' && port !== 'peer';

/** etcdctl was run without certificates against an etcd whose installer always requires them. */
function detectBareEtcdctl(evidence: Evidence): Observation | [] {
  const { lines } = evidence;
  const files = findClientFiles(evidence);
  if (files === undefined || !readTypedCommands(lines).lacksCertificate) return [];
  const outputLines = lines.filter(({ isProse }) => isProse !== true);
  const failures = outputLines.filter(
    (line) => isClientLine(line) && ETCDCTL_FAILURE.test(line.raw) && !NOT_REACHED.test(line.raw),
  );
  const commands = outputLines.flatMap(({ raw }): Partial<Record<string, string>>[] => {
    const groups = ETCDCTL_COMMAND.exec(raw)?.groups;
    return groups === undefined ? [] : [groups];
  });
  // Prefers a line with a shell prompt. Otherwise a line with a colon is skipped, since it may be an error message.
  const typedCommand =
    commands.find(({ prompt }) => prompt !== undefined) ?? commands.find(({ rest = '' }) => !rest.includes(':'));
  if (
    typedCommand === undefined ||
    failures.length === 0 ||
    outputLines.some(({ raw }) => CERTIFICATES_IN_ENVIRONMENT.test(raw) || SIGN_OF_PLAIN_HTTP.test(raw))
  )
    return [];
  // Inserts the missing flags between "etcdctl" and its arguments.
  const { command = '', rest = '' } = typedCommand;
  const flags = [/--endpoints/.test(rest) ? '' : ' --endpoints=https://127.0.0.1:2379', ` ${formatClientFlags(files)}`];
  const correctedCommand = `${command.slice(0, command.length - rest.length)}${flags.join('')}${rest || ' endpoint health'}`;
  return {
    title: t`etcdctl was run without certificates, but the etcd of ${files.owner} requires them`,
    text: [
      t`The command is missing --cacert, --cert and --key.`,
      ...failures.slice(0, 2).map((line) => quoteLine(line)),
    ],
    lines: failures,
    instructions: [
      t`Rerun the command with the files from ${files.owner}: --cacert, --cert and --key.`,
      t`They are in the etcd pod and on its host, where only root can read them.`,
    ],
    commands: [correctedCommand.replace(/ +/g, ' ').trim()],
  };
}

const detectClientWithoutCertificate: Check = (evidence) => {
  const dialNeedingCertificate = evidence.dials.find((dial) => {
    if (!isFromController(dial) || dial.port !== 'client' || dial.answered === true || /^http:/i.test(dial.url))
      return false;
    const member = findMember(evidence, dial.to);
    return dial.asksCertificate === true || (member !== undefined && hasClientAuth(member, 'client'));
  });
  if (
    evidence.client === undefined ||
    evidence.client.certificate !== undefined ||
    dialNeedingCertificate === undefined
  )
    return [];
  return {
    hosts: [CLIENT],
    text: t`${dialNeedingCertificate.url} requires a client certificate, but the client has none.`,
  };
};

const SCRAPER_SUSPICION: Suspicion = {
  title: t`The metrics scraper does not present a certificate that etcd accepts`,
  evidence: t`/metrics on the client port needs a client certificate, like any other request.`,
  remedy: {
    instructions: [
      t`Scrape etcd’s metrics port, which needs no certificate: --listen-metrics-urls=http://ADDRESS:2381. kubeadm already enables it, but only on 127.0.0.1: change that in /etc/kubernetes/manifests/etcd.yaml, and change the port in the Prometheus settings (kubeEtcd.service in its chart).`,
      t`Or give the Prometheus job a certificate: ca_file, cert_file and key_file in its tls_config.`,
    ],
    commands: ['curl -s http://127.0.0.1:2381/metrics | head -n 3'],
  },
};

const suspectScraper = (evidence: Evidence): Suspicion | undefined =>
  listRefusedClients(evidence).some(isScraping) ? SCRAPER_SUSPICION : undefined;

export const clientWithoutCertificate: Cause = {
  id: 'client-without-certificate',
  family: 'client',
  title: t`The client presents no certificate, but the server requires one`,
  explanation: t`With --client-cert-auth, or even just --trusted-ca-file, etcd accepts only clients that present a certificate. This client does not: it may be a health check, Prometheus, a browser or etcdctl without --cert and --key. --insecure-skip-tls-verify does not help, because it only skips server verification.`,
  confusedWith: {
    'wrong-ca': t`If etcd logs "unknown authority", the client does present a certificate, but its CA is not trusted.`,
    'routine-warnings': t`If etcd logs "EOF", the client closed the connection before the handshake.`,
  },
  patterns: [
    {
      match: NONE_PROVIDED,
      searchIn: 'message-and-error',
      certainty: 'proved',
      blames: 'other-end',
      when: ifText(lacksCertificate),
    },
    // etcd cannot tell why no certificate came.
    {
      match: NONE_PROVIDED,
      searchIn: 'message-and-error',
      certainty: 'likely',
      blames: 'other-end',
      title: t`The client sends no certificate: it has none, or withholds one from another CA`,
    },
    {
      match: CERTIFICATE_REQUIRED,
      searchIn: 'message-and-error',
      certainty: 'proved',
      when: ifText((lines) => !mayWithholdCertificate(lines)),
    },
    // These errors are vague, and count only if a pasted command shows that no certificate was given.
    {
      match: anyCaseOf([
        /^curl: \(\d+\).{0,200}(?:alert handshake failure|reset by peer)/,
        'bad certificate',
        'malformed version message: ""',
        /etcd cluster is unavailable or misconfigured$/,
        'non-zero return code',
      ]),
      blames: 'unknown',
      when: ({ side, port }, _match, lines) => side !== 'acceptor' && port !== 'peer' && lacksCertificate(lines),
    },
    {
      match: anyCaseOf([
        /No client certificate (?:sent|provided)/,
        'ERR_BAD_SSL_CLIENT_AUTH_CERT',
        /(?<!\(58\) NSS: )client certificate not found/,
        'peer did not return a certificate',
      ]),
      blames: 'other-end',
    },
  ],
  checks: [detectBareEtcdctl, checkPastedClients, detectClientWithoutCertificate],
  blocksRequests: true,
  suggestedByClient: suspectScraper,
  instructions: [
    t`Give the client a certificate and key from the CA that etcd trusts. Some clients do not send certificates from other CAs.`,
    t`Health checks can use the plaintext --listen-metrics-urls listener instead.`,
  ],
  commands: [
    'export ETCDCTL_CACERT=CA ETCDCTL_CERT=CERTIFICATE ETCDCTL_KEY=KEY',
    'etcd-wizard certs export PROFILE --client root --out .',
  ],
};
