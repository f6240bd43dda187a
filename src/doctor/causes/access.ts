/** etcd’s own users and roles, allowed names, revocation, security modules. */

import { t } from '../../base/language.ts';
import { isValidForHost } from '../../pki/hostname.ts';
import type { CertificateInfo } from '../../pki/types.ts';
import type { Evidence, MemberEvidence } from '../evidence.ts';
import { ifText } from '../log/whole-text.ts';
import { CLIENT, findSetting, formatFile, formatSetting, memoize, splitList } from '../queries.ts';
import { ofMembers, type Rule } from '../rules/frame.ts';
import {
  type CertificateSource,
  getPeerClientCertificate,
  hasClientAuth,
  openCertificateFile,
} from '../rules/handshakes.ts';
import {
  CHANGED_USERS,
  detectCommonNameAtGateway,
  detectFormerlyFreeRequest,
  detectSingleKeyRole,
  ENDED_LOGIN,
  LOGIN_OF_V2,
  NAMED_PROXY,
  OWN_LOGIN,
  REFUSED_LOGINS,
  usesJwt,
} from '../rules/refused-requests.ts';
import { detectLimitingUnitLine } from '../rules/unit-lines.ts';
import { detectSystemdNetworkRules, detectSystemdPathRules, PORT_DENIED } from '../rules/unit-steps.ts';
import { DOWN, inFamily, likely, likelyInLine, states, statesInLine } from './family.ts';

interface Caller {
  acceptor: MemberEvidence;
  port: 'client' | 'peer';
  /** Member, or '' for this computer. */
  host: string;
  held: CertificateSource;
  leaf: CertificateInfo;
}

/** Certificates that one side presents to another, which verifies them. */
const listCallers = memoize((evidence: Evidence): Caller[] =>
  evidence.members.flatMap((acceptor) => {
    const others = evidence.members.filter((each) => each !== acceptor);
    const callers = [
      { port: 'client' as const, host: CLIENT, held: openCertificateFile(evidence.client?.certificate, CLIENT) },
      ...others.map((caller) => ({ port: 'peer' as const, host: caller.name, held: getPeerClientCertificate(caller) })),
    ];
    return callers.flatMap(({ port, host, held }): Caller[] => {
      const [leaf] = held?.certificates ?? [];
      return held && leaf && hasClientAuth(acceptor, port) ? [{ acceptor, port, host, held, leaf }] : [];
    });
  }),
);

/** @param find the rest of the sentence about the caller's certificate */
const ofCallers = (find: (caller: Caller) => readonly string[]) => (evidence: Evidence) =>
  listCallers(evidence).flatMap((caller) =>
    find(caller).map((text) => ({
      hosts: [caller.host],
      text: `${caller.held.label} ${text}.`,
      values: { file: caller.held.path ?? caller.held.label, host: caller.host },
    })),
  );

/** etcd compares only serials, of every presented certificate, and never checks the list's dates or issuer (checkCRL). */
const listRevokedCallers = ofCallers(({ acceptor, port, held }) => {
  const list = acceptor.files[port === 'peer' ? 'peer-crl' : 'client-crl'];
  const serials = new Set(list?.crl?.serials.map(normalizeSerial));
  const revoked = held.certificates.find(({ serial }) => serials.has(normalizeSerial(serial)));
  if (list === undefined || revoked === undefined) return [];
  return [
    t`has the serial ${revoked.serial} ("${revoked.subject}"); ${formatFile(list, acceptor.name)} lists it as revoked`,
  ];
});

/** This computer has no newer certificate to export if its own is on the list. */
const detectRevokedCertificate: Rule = (evidence) =>
  listRevokedCallers(evidence).map((sign) =>
    evidence.door === 'profile' && sign.hosts.includes(CLIENT)
      ? {
          ...sign,
          words: t`This computer’s certificate was revoked, probably from another computer. A replay issues a new one.`,
          commands: ['etcd-wizard replay PROFILE'],
        }
      : sign,
  );

const normalizeSerial = (serial: string): string => serial.replace(/^0+/, '').toUpperCase();

const detectNameNotAllowed = ofCallers(({ acceptor, port, leaf }) =>
  ['hostname', 'cn'].flatMap((kind) => {
    const setting = findSetting(acceptor, `${port}-cert-allowed-${kind}`);
    // A list since 3.5.14 and 3.6, a single value before. No value contains a comma.
    const allowed = splitList(setting?.value ?? '');
    const fits = (each: string) => (kind === 'cn' ? leaf.commonName === each : isValidForHost(leaf, each));
    if (setting === undefined || allowed.length === 0 || allowed.some(fits)) return [];
    const has =
      kind === 'cn'
        ? t`has the common name "${leaf.commonName ?? ''}"`
        : t`names ${[...leaf.dnsNames, ...leaf.ipAddresses].join(', ') || t`no host`}`;
    return t`${has}; ${acceptor.name} accepts only ${formatSetting(setting)}`;
  }),
);

const detectDenial = ofMembers(({ name, sample }) =>
  sample?.denied === undefined
    ? undefined
    : {
        hosts: [CLIENT],
        text: t`${name} accepts the client’s certificate, but then refuses the request: ${sample.denied}.`,
      },
);

const SEVERAL_CLUSTERS =
  /\b(?:two|2|both|several|another|second|other|different) (?:\w+ )?clusters?\b|\bclusters\b.{0,80}\b(?:shar|same)/i;

export const ACCESS = inFamily('access', [
  {
    id: 'auth-permission-denied',
    title: t`Authentication is on in etcd, and it does not accept the user, or not for this request`,
    explanation: t`TLS is fine here. etcd’s own users and roles are switched on (auth enable), so each request needs a user: with name and password, or, where --client-cert-auth is on, by the common name (CN) of the client’s certificate. "permission denied" means that the user does not exist or has no role for this key or request; the management of the cluster is for root. A login gives a token, which ends after five minutes without a request; some clients do not log in again.`,
    lineRules: [
      states(/etcdserver: user name (?:is empty|not found)|authentication is enabled but no user/, {
        blames: 'nobody',
      }),
      likely(
        /(?:etcdserver|auth): permission denied|invalid access for (?:user|a guest role|unauthenticated user)|does not have the \S{1,80} role for|(?<!root user )does not have root role|requires user authentication/,
        { blames: 'nobody' },
      ),
      // Requests about the cluster: no role for keys allows them.
      likelyInLine(
        /(?:list of machines|\/etcdserverpb\.(?:Cluster|Maintenance)\/|failed to (?:list members|get the status)).{0,600}permission denied/i,
        {
          blames: 'nobody',
          words: [
            t`The user may have all its keys: this request is about the cluster itself. etcd 3.4.42, 3.5.28 and 3.6.9 keep the member list and the alarms for root. The next patch release gives them to every user again, so install that one.`,
            t`The status of members is for every user from 3.5.32 and 3.6.12 on. Before, use root, or give your user the role root for as long as it needs it.`,
          ],
          commands: ['etcd --version', 'etcdctl --user root user grant-role NAME root'],
        },
      ),
      likely(
        [
          'cannot find a user for permission check',
          /invalid user name \S{1,200} for permission checking/,
          'authentication failed, invalid user ID or password',
          'invalid auth management',
          'incorrect password',
          // The etcdctl of API 2.
          /^Insufficient credentials$|The request requires user authentication/,
          /invalid authentication (?:request|was requested)/,
          /(?:failed to parse|invalid) (?:a )?JWT/,
          /claims from (?:a )?jwt token/,
          'request auth revision is less',
          'malformed basic auth',
          /Username (?:and|or) password not set, authentication is not possible/,
          // APISIX gives the status of HTTP alone.
          /insufficient credentials code: 401|etcd forbidden code: 403/,
        ],
        { blames: 'nobody', when: ({ raw }) => !OWN_LOGIN.test(raw) },
      ),
      ...REFUSED_LOGINS,
      CHANGED_USERS,
      likelyInLine(/invalid auth token/i, ENDED_LOGIN),
      // A key that differs between members, or an end of its own.
      likelyInLine(/invalid auth token/i, { blames: 'nobody', when: ifText(usesJwt) }),
      // Users of API 2 are others than those of API 3.
      likelyInLine(/EtcdInsufficientPermissions|"errorCode": ?110\b|\b110: The request requires user authentication/, {
        blames: 'nobody',
        ...LOGIN_OF_V2,
      }),
    ],
    observe: [detectDenial, detectFormerlyFreeRequest, detectCommonNameAtGateway, detectSingleKeyRole],
    words: [
      t`Pass a user with the right password, or create one named like the CN of the certificate, and grant it a role for the range of keys.`,
      t`With JWT the same keys belong on every member. Through the JSON gateway (Patroni, APISIX, curl) only a name and a password count, and a certificate with a common name (CN) is refused.`,
    ],
    commands: [
      'etcdctl --user root user list',
      'etcdctl --user root user get NAME --detail',
      'etcdctl --user root role grant-permission ROLE readwrite --prefix=true PREFIX',
    ],
  },
  {
    id: 'client-name-not-allowed',
    title: t`The certificate is valid, but etcd does not accept its name`,
    explanation: t`--client-cert-allowed-hostname, --peer-cert-allowed-cn and --peer-cert-allowed-hostname limit which certificate names etcd accepts. The presented certificate has another name. etcd’s gateway presents the server certificate, so it can be refused as well.`,
    lineRules: [
      NAMED_PROXY,
      states(
        /client certificate authentication failed|cert has non empty Common Name|remote certificate (?:CN|hostname).{0,60}not allowed/,
        { blames: 'other' },
      ),
    ],
    observe: detectNameNotAllowed,
    words: t`Issue the certificate with the demanded name, or correct or drop the setting.`,
    commands: [
      'openssl x509 -in {file} -noout -subject -ext subjectAltName',
      ({ settings }) => settings && `${settings} | grep allowed`,
    ],
    fixedBy: 'replay',
  },
  {
    id: 'certificate-revoked',
    title: t`The certificate is revoked`,
    explanation: t`Its serial number is in the list of --client-crl-file or --peer-crl-file. etcd closes the connection after the handshake, without an alert.`,
    lineRules: statesInLine(
      /certificate serial (?<serial>\S{1,80}) revoked|alert certificate revoked|certificate revoked|CERT_REVOKED|remote error: tls: revoked certificate/i,
      { blames: 'other' },
    ),
    observe: detectRevokedCertificate,
    words: t`If the client or member is still authorized, it needs a new certificate. If etcd-wizard manages the cluster, run a replay so that this computer has the new one, then export it with "etcd-wizard certs export".`,
    commands: ['openssl x509 -in {file} -noout -serial'],
    fixedBy: 'renew',
  },
  {
    id: 'k3s-token-differs',
    title: t`K3s cannot use the certificates and keys that it keeps in its datastore`,
    explanation: t`K3s and RKE2 keep their CAs and keys in the datastore, for all servers, encrypted with the token of the first one. A server with another token cannot decrypt them. And if a file on a server is newer than its copy there, because it was changed manually or written while the clock was wrong, K3s does not start: it cannot know which of the two is right.`,
    lineRules: [
      likelyInLine(/bootstrap data already found and encrypted with different token/, {
        blames: 'nobody',
        when: ifText((lines) => lines.some(({ raw }) => SEVERAL_CLUSTERS.test(raw))),
        words: t`K3s clusters cannot share a datastore, also not under different prefixes: give each its own. Do not start a server of one cluster with the token of the other: that would mix them.`,
      }),
      likelyInLine(/bootstrap data already found and encrypted with different token/, {
        blames: 'nobody',
        when: ifText((lines) => lines.some(({ raw }) => /--cluster-reset-restore-path|\brestor(?:e|ing)\b/i.test(raw))),
        title: t`The snapshot belongs to a cluster with another token`,
        words: [
          t`K3s and RKE2 encrypt the cluster’s certificates in etcd with the server token. Start the restore with the token that the old cluster had: --token, or "token:" in config.yaml. On an old server it is in the file server/token.`,
          t`Without that token the snapshot cannot be used on a new server. Look for it in backups, in the join commands of agents and in your automation.`,
        ],
      }),
      statesInLine(
        /bootstrap data already found and encrypted with different token|failed to (?:decrypt|normalize) .{0,20}token|token CA hash does not match/i,
        { blames: 'nobody', summary: t`HOST was started with another token than the first server.` },
      ),
      statesInLine(/newer than datastore and could cause/),
    ],
    leadsTo: DOWN,
    words: [
      t`First make sure that this server belongs to the cluster of that datastore: every K3s cluster needs one of its own, and the token of another cluster would mix them.`,
      t`If it does, start it with the token of the first server, which is stored there in /var/lib/rancher/k3s/server/token (RKE2: rke2 instead of k3s).`,
      t`A newer file that was not changed on purpose: move it away and start K3s again, which restores it from the datastore. To install new CAs, run "k3s certificate rotate-ca".`,
    ],
    commands: ['sudo cat /var/lib/rancher/k3s/server/token', 'date -u'],
  },
  {
    id: 'apparmor-denied',
    title: t`SELinux, AppArmor, seccomp or systemd’s sandbox denies the access`,
    explanation: t`File modes and owners may be right, but a security module, or a hardening option of the unit (ProtectHome, ProtectSystem, ReadOnlyPaths), blocks etcd from that path or system call. SELinux looks at labels: files that were copied from a home directory, or a folder of the host in a container, have the wrong one.`,
    lineRules: statesInLine([
      /avc: +denied|SELinux is preventing|audit2allow|restorecon|apparmor="DENIED"|audit: type=1326|SECCOMP.{0,80}etcd|seccomp.{0,40}denied/,
      PORT_DENIED,
    ]),
    observe: [detectSystemdPathRules, detectSystemdNetworkRules, detectLimitingUnitLine],
    leadsTo: [
      ...DOWN,
      'name-unknown',
      'peer-unreachable',
      'listens-elsewhere',
      'address-not-local',
      'file-unreadable',
      'file-missing',
      'data-dir-not-writable',
      'disk-error',
      'wrong-binary',
      'service-environment',
    ],
    words: [
      t`Add the path to the profile or to ReadWritePaths of the unit. Remove the options of the unit that block its network.`,
      t`SELinux: give the files the label that belongs to their place (restorecon); for a folder of the host in a container use the mount option :Z. Switching SELinux off is no fix.`,
    ],
    commands: [
      'sudo dmesg | grep -i denied',
      ({ settings }) => settings,
      'sudo restorecon -Rv /etc/etcd /var/lib/etcd /usr/local/bin/etcd',
    ],
    fixedBy: 'replay',
  },
]);
