/** Rejected and expired logins, and requests that the user’s roles do not allow. */

import { t } from '../../../../base/language.ts';
import { compareVersions, getMinorVersion } from '../../../../etcd/versions.ts';
import { inPastedText } from '../../../checks/helpers.ts';
import { quoteLine } from '../../../engine/patterns.ts';
import type { LogLine } from '../../../evidence.ts';
import { detectManager } from '../../../log/manager.ts';
import { ifText, memoizeByLog } from '../../../log/whole-text.ts';
import type { Check, Pattern, Remedy } from '../../types.ts';
import { OWN_LOGIN } from '../shared.ts';

/** The first releases that require a login for cluster-level requests (CVE-2026-33413). */
const SINCE: Readonly<Record<string, string>> = { '3.4': '3.4.42', '3.5': '3.5.28', '3.6': '3.6.9' };
const VERSION = /\betcd\b[^\d\n]{0,24}(?<version>3\.\d{1,2}\.\d{1,3})\b/i;

/** Requests that needed no login before: member list, lease renewal, alarms. */
const WAS_FREE =
  /list of machines|\bmember[ _/]?list\b|\blist members|keep-?_?alive|refresh_lease|\balarm list\b|etcdctl .*--cluster\b/i;
const WITH_USER = /--user[= ]|ETCDCTL_USER/;
const WITHOUT_LOGIN =
  /user name is empty|InvalidArgument error: '(?:None|Request failed)?'|INVALID_ARGUMENT: ?$|\bcode = InvalidArgument desc = ?"?$/i;

/** Whether the release that the text names asks for a login; undefined if it names none. */
const isSecured = memoizeByLog((lines): boolean | undefined => {
  const versions = lines.flatMap(({ raw }) => VERSION.exec(raw)?.groups?.version ?? []);
  if (versions.length === 0) return undefined;
  return versions.some((version) => {
    const since = SINCE[getMinorVersion(version)];
    return since === undefined ? compareVersions(version, '3.7.0') >= 0 : compareVersions(version, since) >= 0;
  });
});

const OF_PATRONI: Remedy = {
  instructions: [
    t`Update Patroni to 4.1.1 or later: it logs in before it asks for the members or renews its lease. Its section etcd3 needs username and password.`,
    t`If that is not possible today, the release of etcd before still answers without a login: 3.4.41, 3.5.27 or 3.6.8. It has the security hole, so let only the members and clients reach port 2379.`,
  ],
  commands: ['patroni --version', 'etcd --version'],
};
const OF_CLIENT: Remedy = {
  instructions: [
    t`Let the client log in: give it a user of etcd and the password. etcdctl takes --user, also for "member list" and --cluster.`,
    t`If it has both and still asks without them, update the client.`,
  ],
  commands: ['etcdctl --user NAME member list', 'etcd --version'],
};

/** Requests that a newer release refuses without a login. */
export const detectFormerlyFreeRequest: Check = inPastedText(({ lines }) => {
  // If a user was given but etcd received none, the client is at fault.
  if (isSecured(lines) === false || lines.some(({ raw }) => WITH_USER.test(raw))) return [];
  const asked = lines.find(({ raw }) => WAS_FREE.test(raw));
  const isAbout = (line: LogLine): boolean => WAS_FREE.test(line.raw) || /\betcdctl\b/.test(asked?.raw ?? '');
  const refused = lines.filter((line) => WITHOUT_LOGIN.test(line.raw) && isAbout(line));
  const [first] = refused;
  if (asked === undefined || first === undefined) return [];
  return {
    title: t`etcd wants a login for this request since its releases 3.4.42, 3.5.28 and 3.6.9`,
    text: [
      t`The client asks for the members, or renews a lease, without a login. Since 3.4.42, 3.5.28 and 3.6.9 etcd refuses that where its users are switched on.`,
      quoteLine(first),
    ],
    lines: refused,
    ...(lines.some(({ raw }) => /\bpatroni/i.test(raw)) ? OF_PATRONI : OF_CLIENT),
  };
});

/** In the output of "role get", a range is in brackets and a single key is not. */
const SINGLE_KEY = /^(?<key>[^\s[\]:]+)$/;
const ASKED =
  /\betcdctl\b(?!.* (?:role|user) get ).*\s(?:get|put|del|watch)\s+(?:--\S+\s+)*["']?(?<key>[^\s"'-][^\s"']*)/;

const WITH_PREFIX: Remedy = {
  instructions: t`Grant the role all keys that begin with {prefix}: with --prefix. In "role get" they are then shown as a range.`,
  commands: ['etcdctl --user root role grant-permission ROLE readwrite --prefix=true {prefix}'],
};

/** The role allows one key, but the client requests the keys below it. */
export const detectSingleKeyRole: Check = inPastedText(({ lines }) => {
  const start = lines.findIndex(({ raw }) => /^KV (?:Read|Write):$/.test(raw));
  const denied = lines.filter(({ raw }) => /permission denied/i.test(raw));
  if (start < 0 || denied.length === 0) return [];
  const granted = lines.slice(start + 1).flatMap(({ raw }) => SINGLE_KEY.exec(raw)?.groups?.key ?? []);
  const asked = lines.flatMap(({ raw }) => ASKED.exec(raw)?.groups?.key ?? []);
  const pair = granted.flatMap((key) => {
    const below = asked.find((each) => each !== key && each.startsWith(key));
    return below === undefined ? [] : { key, below };
  })[0];
  const [key] = granted;
  // Programs use the configured key as a prefix.
  if (pair === undefined && asked.length === 0 && key !== undefined)
    return {
      title: t`The role allows the key {prefix} alone, and no key below it`,
      text: [t`The role has ${key} without a range, so it is one key.`, ...denied.map(quoteLine)],
      lines: denied,
      values: { prefix: key },
      ...WITH_PREFIX,
    };
  if (pair === undefined) return [];
  return {
    title: t`The role allows the key {key} alone, and not {below}`,
    text: [t`The role has ${pair.key} without a range, so it is one key.`, ...denied.map(quoteLine)],
    lines: denied,
    values: { ...pair, prefix: pair.key },
    ...WITH_PREFIX,
  };
});

/** Messages of etcd, and of APISIX, which uses the gateway. */
const COMMON_NAME_AT_GATEWAY =
  /CommonName of client sending a request against gateway|client-cert-auth"? cannot be used with gRPC-gateway/;
/** etcd's log line for it, which is harmless if the request has a login. */
const IGNORED = /ignoring common name in gRPC-gateway proxy request/;
const PREFIX = /^\s*["']?prefix["']?\s*[:=]\s*["']?(?<prefix>\/[\w./-]+)/;

const ISSUE_WITHOUT_COMMON_NAME =
  'openssl req -newkey rsa:2048 -nodes -keyout no-cn.key -subj /O=NAME | openssl x509 -req -CA CA-FILE -CAkey CAKEY -CAcreateserial -days 365 -out no-cn.pem';

/** The gateway ignores the common name, because it forwards all requests with its own certificate. */
export const detectCommonNameAtGateway: Check = ({ lines }) => {
  const isRefused = lines.some(({ raw }) => /user name is empty|insufficient credentials|code:? ?40[13]/i.test(raw));
  const refused = lines.filter(({ raw }) => COMMON_NAME_AT_GATEWAY.test(raw) || (isRefused && IGNORED.test(raw)));
  const prefix = lines.flatMap(({ raw }) => PREFIX.exec(raw)?.groups?.prefix ?? [])[0];
  if (refused.length === 0) return [];
  const hasCommonName = refused.some(({ raw }) => COMMON_NAME_AT_GATEWAY.test(raw));
  return {
    title: hasCommonName
      ? t`With authentication on, etcd’s JSON gateway refuses client certificates that have a Common Name`
      : t`etcd’s gateway takes no user from a certificate: this client needs a name and a password`,
    text: refused.map(quoteLine).slice(0, 2),
    lines: refused,
    ...(prefix !== undefined && { values: { prefix } }),
    instructions: [
      hasCommonName
        ? t`Give the client a certificate without a Common Name (CN), and an etcd user name and password.`
        : t`Give the client an etcd user name and password.`,
      t`In their etcd sections, Patroni takes "username" and "password", and APISIX "user" and "password".`,
    ],
    commands: [
      ...(hasCommonName ? [ISSUE_WITHOUT_COMMON_NAME] : []),
      'etcdctl --user root user add NAME',
      'etcdctl --user root role add NAME',
      'etcdctl --user root role grant-permission NAME readwrite --prefix=true {prefix}',
      'etcdctl --user root user grant-role NAME NAME',
    ],
  };
};

export const usesJwt = (lines: readonly LogLine[]): boolean => lines.some(({ raw }) => /\bjwt\b/i.test(raw));

/** A wrong user name or password has another message, so this client was logged in. */
export const ENDED_LOGIN: Pattern = {
  match: /invalid auth token/i,
  blames: 'nobody',
  when: ifText((lines) => !usesJwt(lines)),
  title: t`The client’s login at etcd has ended, and the client does not log in again`,
  instructions: [
    t`Restart the client, and let it log in again on this error (code 16, Unauthenticated): make a new client object, or call Authenticate again. etcdctl and the client for Go do that by themselves, and so do newer releases of some others.`,
    t`User, password and roles are right: the client was logged in. etcd forgets a login after five minutes without a request at the same member, at its restart, and when users or roles change.`,
    t`A longer life helps clients that are idle for long: --auth-token-ttl=86400 (seconds) on all members, in etcd 3.5 and later and the last releases of 3.3 and 3.4. With --auth-token=jwt,… a login also holds at all members and after restarts.`,
  ],
  commands: ['etcdctl --user NAME get --prefix --limit=1 /'],
};

export const LOGIN_OF_V2: Remedy = {
  instructions: [
    t`This client uses API 2 of etcd, which has users of its own: one that was made with ETCDCTL_API=3 does not exist there. Give the client a name and a password, and make that user with API 2.`,
    t`Better let the client use API 3, which etcd 3.6 alone has: in Patroni that is the section etcd3 in the place of etcd, with username and password.`,
  ],
  commands: ['ETCDCTL_API=2 etcdctl --username root user list', 'ETCDCTL_API=2 etcdctl --username root user add NAME'],
};

/** In a pod, the login is usually that of the chart's probes, which has its own remedy. */
const notInPod: Pattern['when'] = ({ raw }, _match, lines) =>
  !OWN_LOGIN.test(raw) && detectManager(lines)?.kind !== 'pod';
/** Commands that require the root role. */
const OF_ROOT = /\betcdctl\b.* (?:snapshot save|defrag|move-leader|(?:member|user|role|alarm|auth) [a-z]+)\b/;

export const REFUSED_LOGINS: readonly Pattern[] = [
  {
    match: /authentication failed, invalid user ID or password|^auth: incorrect password/,
    on: 'text',
    blames: 'nobody',
    when: notInPod,
    title: t`The name or the password of the login at etcd is wrong`,
    instructions: [
      t`Log in with --user and the name alone: etcdctl then asks for the password, and the shell changes none of its characters. Other clients take it from their settings.`,
      t`If the password is lost, a user with the role root sets a new one. With --client-cert-auth that is also whoever has a certificate with the common name (CN) "root", without a password: have one issued by the CA of etcd’s clients.`,
    ],
    commands: [
      'etcdctl --user NAME get --prefix --limit=1 /',
      'etcdctl --cacert CA --cert CERTIFICATE-OF-ROOT --key KEY-OF-ROOT user passwd NAME',
    ],
  },
  {
    match: /(?:etcdserver|auth): permission denied/,
    on: 'text',
    blames: 'nobody',
    when: (line, _match, lines) => {
      const typed = lines.filter(({ raw }) => /\betcdctl\b.* [a-z]/.test(raw) && !/permission denied/.test(raw));
      return !OWN_LOGIN.test(line.raw) && typed.length > 0 && typed.every(({ raw }) => OF_ROOT.test(raw));
    },
    title: t`This request is only for users with the role root`,
    instructions: t`Snapshots, the members, users and roles are managed by users who have the role root; a role for all keys is not enough. Log in as root, or give this user that role: it then may do everything.`,
    commands: ['etcdctl --user root user grant-role NAME root'],
  },
  {
    match: /(?:etcdserver|auth): permission denied/,
    on: 'text',
    blames: 'nobody',
    when: notInPod,
    title: t`The client is logged in at etcd, but no role of its user allows this request`,
  },
  {
    match: /etcdserver: user name is empty/,
    on: 'text',
    blames: 'nobody',
    when: notInPod,
    title: t`The client does not log in, and this etcd wants a user`,
  },
];

/** Each change of users or roles increments the auth revision, which requests carry. */
export const CHANGED_USERS: Pattern = {
  match: /revision of auth store is old|request auth revision is less/,
  on: 'text',
  blames: 'nobody',
  title: t`Users or roles were changed after the client’s login, so etcd refuses this request once`,
  instructions: [
    t`Let the client log in again and repeat the request. The client for Go does that by itself since 3.5, and in the last releases of 3.4: update an older one.`,
    t`If it comes without a change of users, another program changes them again and again: a job that sets the same password or role at each run counts, too.`,
  ],
  commands: ['etcdctl --user root auth status', 'etcdctl version'],
};
