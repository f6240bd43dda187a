/**
 * Finds a client's faults in a pasted text: results that change between runs, Kubernetes' CA instead of etcd's, and an
 * etcdctl that uses the v2 API.
 */

import { groupBy } from '../../base/group.ts';
import { t } from '../../base/language.ts';
import { anyOf } from '../any-of.ts';
import type { CauseId } from '../causes/ids.ts';
import type { Remedy, Verdict } from '../causes/types.ts';
import { quoteLine } from '../engine/patterns.ts';
import type { Evidence, LogLine } from '../evidence.ts';
import { listTyped } from '../log/typed-command.ts';
import type { Printed } from '../printed/types.ts';
import { memoize } from '../queries.ts';
import { checkPlannedCertificates } from './printed-certificates.ts';

type Outcome = NonNullable<Printed['outcome']>;

const ASK_EACH = t`Run the same command against each member, one endpoint at a time, to find the one that differs.`;

const CAUSE_BY_OUTCOME: Readonly<Record<Exclude<Outcome, 'answered'>, { id: CauseId; title: string } & Remedy>> = {
  denied: {
    id: 'auth-permission-denied',
    title: t`Members disagree on users and permissions: the same request is denied intermittently`,
    instructions: [
      ASK_EACH,
      t`The username, password and role are correct, since some members accept them. Restart the member that denies the request so that it reloads its users.`,
      t`Before etcd 3.4.22 and 3.5.6, auth data can get out of sync between members. Upgrade all members to the latest patch release.`,
    ],
    commands: ['etcdctl --endpoints=ENDPOINT member list', 'etcd --version'],
  },
  empty: {
    id: 'endpoints-of-several-clusters',
    title: t`The endpoints return different results for the same request`,
    instructions: [
      ASK_EACH,
      t`An endpoint with a different member list belongs to another cluster: remove it from the endpoints. If the lists match, compare revisions: a member that stays behind has a separate problem.`,
    ],
    commands: ['etcdctl --endpoints=ENDPOINT member list', 'etcdctl endpoint status --cluster -w table'],
  },
  failed: {
    id: 'member-down',
    title: t`One endpoint is not responding: the same request fails intermittently`,
    instructions: [ASK_EACH, t`On that member’s host, check the end of etcd’s log for the reason.`],
    commands: ['etcdctl endpoint health --cluster', ({ log }) => log()],
  },
};

/** Whether the outcome changes more than once. A single change may be a repair or a new fault. */
const changesBack = (outcomes: readonly Outcome[]): boolean =>
  outcomes.filter((each, index) => index > 0 && each !== outcomes[index - 1]).length > 1;

/** Detects a repeated command whose outcome keeps changing, which shows that it reaches another member each time. */
function detectChangingAnswers({ printed = [], lines }: Evidence): Verdict | [] {
  const asked = printed.filter(({ outcome }) => outcome !== undefined);
  const groups = groupBy(asked, ({ command, host = '' }) => `${host} ${command}`);
  for (const runs of groups.values()) {
    const outcomes = runs.flatMap(({ outcome }) => outcome ?? []);
    const badOutcome = outcomes.find((each) => each !== 'answered');
    if (badOutcome === undefined || !outcomes.includes('answered') || !changesBack(outcomes)) continue;
    const found = CAUSE_BY_OUTCOME[badOutcome];
    const command = runs[0]?.command ?? '';
    const answeredCount = outcomes.filter((each) => each === 'answered').length;
    return {
      ...found,
      text: [t`"${command}" got a response in ${answeredCount} of ${outcomes.length} runs.`],
      lines: lines.filter(({ raw }) => /denied|credentials|^Error\b/i.test(raw)),
    };
  }
  return [];
}

/** The path of Kubernetes' CA, and that of etcd's CA in the same installation. */
const KUBERNETES_CAS: readonly (readonly [given: RegExp, own: (folder: string) => string])[] = [
  [/(?<folder>\/\S*\/kubernetes\/pki)\/ca\.(?:crt|pem)/, (folder) => `${folder}/etcd/ca.crt`],
  [/(?<folder>\/var\/lib\/minikube\/certs)\/ca\.crt/, (folder) => `${folder}/etcd/ca.crt`],
  [
    /(?<folder>\/var\/lib\/rancher\/(?:k3s|rke2)\/server\/tls)\/(?:server|client)-ca\.crt/,
    (folder) => `${folder}/etcd/server-ca.crt`,
  ],
  [/(?<folder>\/var\/lib\/k0s\/pki)\/ca\.crt/, (folder) => `${folder}/etcd/ca.crt`],
];
/** A flag, variable or key that names a client's CA file, with its path. */
const GIVES_CA =
  /(?:--(?:etcd-)?ca-?(?:cert|file)|ETCDCTL_CA(?:CERT|_FILE)|\bcacert|etcd_?ca\w*)["']?[= :]+["']?(?<path>\/\S+)/i;
const UNKNOWN_AUTHORITY =
  /certificate signed by unknown authority|unable to get local issuer|certificate verify failed/;

/** The client was given the CA of the Kubernetes API instead of etcd's. */
function detectForeignCa({ source, lines }: Evidence): Verdict | [] {
  // Port 6443 is the Kubernetes API server, for which the Kubernetes CA is the right one.
  const refused = lines.filter(
    ({ raw, side, program }) =>
      program !== 'etcd' && side !== 'acceptor' && UNKNOWN_AUTHORITY.test(raw) && !/:6443\b/.test(raw),
  );
  const given = lines.flatMap((line) => {
    const path = line.isProse === true ? undefined : GIVES_CA.exec(line.raw)?.groups?.path?.replace(/["',]+$/, '');
    return path === undefined ? [] : { line, path };
  });
  for (const { line, path } of given)
    for (const [pattern, own] of KUBERNETES_CAS) {
      const folder = pattern.exec(path)?.groups?.folder;
      if (folder === undefined || refused.length === 0 || source !== 'lines') continue;
      return {
        id: 'wrong-ca',
        title: t`The client is using the Kubernetes CA, but etcd has a different CA`,
        text: [quoteLine(line), ...refused.slice(0, 2).map(quoteLine)],
        lines: refused,
        values: { given: path, own: own(folder) },
        instructions: [
          t`{given} is the Kubernetes API’s CA. etcd has its own CA: point the client to {own} instead.`,
          t`For an external etcd, use the CA file from its hosts (--trusted-ca-file). The client certificate must come from that CA too.`,
        ],
        commands: ['openssl x509 -in {own} -noout -subject -fingerprint -sha256'],
      };
    }
  return [];
}

/** Only etcdctl with API v2 prints these. */
const V2_TLS_ERROR = anyOf([
  // The client does not trust the server. "(possibly because of …" would show that it has a CA of that name.
  /(?:client: etcd cluster is unavailable or misconfigured|cluster may be unhealthy|error #\d+: |failed to check the health of member).*?(?<unknown>x509: certificate signed by unknown authority(?! \(p))/,
  // The server rejects the client.
  /(?:client: etcd cluster|error #\d+: |failed to check the health of member).*?(?<refused>remote error: tls: (?:bad certificate|certificate required))/,
]);
const V2_CA_FLAG = /--ca-file\b|ETCDCTL_CA_FILE=/;
const V2_CERTIFICATE_FLAG = /--cert-file\b|ETCDCTL_CERT_FILE=/;
/** Flags of API v3, which that etcdctl ignores. */
const V3_FLAGS = /--cacert\b|ETCDCTL_CACERT=|ETCDCTL_CERT=/;

/** etcdctl with API v2 has different flags and variables for its TLS files. */
function detectOldEtcdctl({ source, lines }: Evidence): Verdict | [] {
  const find = (kind: 'unknown' | 'refused'): LogLine[] =>
    lines.filter(({ raw, program }) => program !== 'etcd' && V2_TLS_ERROR.exec(raw)?.groups?.[kind] !== undefined);
  const typed = lines.filter(({ isProse }) => isProse !== true);
  const has = (pattern: RegExp): boolean => typed.some(({ raw }) => pattern.test(raw));
  // With a CA file, the client certificate may be missing. Without one, the CA file itself is.
  const [id, errorLines, isFileGiven] = has(V2_CA_FLAG)
    ? (['client-without-certificate', find('refused'), has(V2_CERTIFICATE_FLAG)] as const)
    : (['client-without-ca', find('unknown'), false] as const);
  if (source !== 'lines' || errorLines.length === 0 || isFileGiven) return [];
  const hasV3Flags = has(V3_FLAGS);
  return {
    id,
    title:
      id === 'client-without-ca'
        ? t`etcdctl was run without the cluster’s CA`
        : t`etcdctl was run without a certificate, but etcd requires one`,
    text: [
      ...(hasV3Flags ? [t`This etcdctl uses the v2 API and ignores --cacert and ETCDCTL_CACERT.`] : []),
      ...errorLines.slice(0, 2).map(quoteLine),
    ],
    // If the paste lacks the command line, etcdctl may have been given a wrong file instead of none. The error
    // lines are then not claimed as explained, so that other causes can match them.
    ...(listTyped(typed).length > 0 ? { lines: errorLines } : { certainty: 'possible' as const }),
    instructions: [
      t`This etcdctl uses the v2 API, so give it --ca-file, --cert-file and --key-file, or ETCDCTL_CA_FILE, ETCDCTL_CERT_FILE and ETCDCTL_KEY_FILE. The cluster itself may be fine.`,
      t`Prefer the v3 API, where current applications store their keys: with ETCDCTL_API=3, the flags are --cacert, --cert and --key.`,
    ],
    commands: [
      'etcdctl --ca-file=CA --cert-file=CERTIFICATE --key-file=KEY cluster-health',
      'ETCDCTL_API=3 etcdctl --cacert=CA --cert=CERTIFICATE --key=KEY endpoint health',
    ],
  };
}

/** Most specific first. Only the first check that finds something counts. */
const CHECKS: readonly ((evidence: Evidence) => Verdict | Verdict[])[] = [
  detectChangingAnswers,
  detectForeignCa,
  detectOldEtcdctl,
  checkPlannedCertificates,
];

/** Runs the checks if the evidence is only a pasted text (the source 'lines'). */
export const checkPastedClients = memoize((evidence): Verdict[] =>
  evidence.source === 'lines'
    ? (CHECKS.map((rule) => [rule(evidence)].flat()).find(({ length }) => length > 0) ?? [])
    : [],
);
