import { t } from '../../../base/language.ts';
import { anyOf } from '../../any-of.ts';
import { forEachMember } from '../../checks/helpers.ts';
import { checkPastedClients } from '../../checks/pasted-clients.ts';
import { ifText } from '../../log/whole-text.ts';
import { CLIENT } from '../../queries.ts';
import type { Cause } from '../types.ts';
import {
  CHANGED_USERS,
  detectCommonNameAtGateway,
  detectFormerlyFreeRequest,
  detectSingleKeyRole,
  ENDED_LOGIN,
  LOGIN_OF_V2,
  REFUSED_LOGINS,
  usesJwt,
} from './auth-permission-denied/logins.ts';
import { OWN_LOGIN } from './shared.ts';

const detectDenial = forEachMember(({ name, sample }) =>
  sample?.denied === undefined
    ? undefined
    : {
        hosts: [CLIENT],
        text: t`${name} accepts the client’s certificate, but then refuses the request: ${sample.denied}.`,
      },
);

export const authPermissionDenied: Cause = {
  id: 'auth-permission-denied',
  family: 'access',
  title: t`Authentication is on in etcd, and it does not accept the user, or not for this request`,
  explanation: t`TLS is fine here. etcd’s own users and roles are switched on (auth enable), so each request needs a user: with name and password, or, where --client-cert-auth is on, by the common name (CN) of the client’s certificate. "permission denied" means that the user does not exist or has no role for this key or request; the management of the cluster is for root. A login gives a token, which ends after five minutes without a request; some clients do not log in again.`,
  patterns: [
    {
      match: /etcdserver: user name (?:is empty|not found)|authentication is enabled but no user/,
      on: 'text',
      certainty: 'proved',
      blames: 'nobody',
    },
    {
      match:
        /(?:etcdserver|auth): permission denied|invalid access for (?:user|a guest role|unauthenticated user)|does not have the \S{1,80} role for|(?<!root user )does not have root role|requires user authentication/,
      on: 'text',
      blames: 'nobody',
    },
    // Cluster-level requests, which no role for keys allows.
    {
      match:
        /(?:list of machines|\/etcdserverpb\.(?:Cluster|Maintenance)\/|failed to (?:list members|get the status)).{0,600}permission denied/i,
      blames: 'nobody',
      instructions: [
        t`The user may have all its keys: this request is about the cluster itself. etcd 3.4.42, 3.5.28 and 3.6.9 keep the member list and the alarms for root. The next patch release gives them to every user again, so install that one.`,
        t`The status of members is for every user from 3.5.32 and 3.6.12 on. Before, use root, or give your user the role root for as long as it needs it.`,
      ],
      commands: ['etcd --version', 'etcdctl --user root user grant-role NAME root'],
    },
    {
      match: anyOf([
        'cannot find a user for permission check',
        /invalid user name \S{1,200} for permission checking/,
        'authentication failed, invalid user ID or password',
        'invalid auth management',
        'incorrect password',
        // etcdctl with API v2.
        /^Insufficient credentials$|The request requires user authentication/,
        /invalid authentication (?:request|was requested)/,
        /(?:failed to parse|invalid) (?:a )?JWT/,
        /claims from (?:a )?jwt token/,
        'request auth revision is less',
        'malformed basic auth',
        /Username (?:and|or) password not set, authentication is not possible/,
        // APISIX reports only the HTTP status.
        /insufficient credentials code: 401|etcd forbidden code: 403/,
      ]),
      on: 'text',
      blames: 'nobody',
      when: ({ raw }) => !OWN_LOGIN.test(raw),
    },
    ...REFUSED_LOGINS,
    CHANGED_USERS,
    ENDED_LOGIN,
    // A JWT key that differs between members, or an expired token.
    { match: /invalid auth token/i, blames: 'nobody', when: ifText(usesJwt) },
    // API v2 has its own users.
    {
      match: /EtcdInsufficientPermissions|"errorCode": ?110\b|\b110: The request requires user authentication/,
      blames: 'nobody',
      ...LOGIN_OF_V2,
    },
  ],
  checks: [checkPastedClients, detectDenial, detectFormerlyFreeRequest, detectCommonNameAtGateway, detectSingleKeyRole],
  instructions: [
    t`Pass a user with the right password, or create one named like the CN of the certificate, and grant it a role for the range of keys.`,
    t`With JWT the same keys belong on every member. Through the JSON gateway (Patroni, APISIX, curl) only a name and a password count, and a certificate with a common name (CN) is refused.`,
  ],
  commands: [
    'etcdctl --user root user list',
    'etcdctl --user root user get NAME --detail',
    'etcdctl --user root role grant-permission ROLE readwrite --prefix=true PREFIX',
  ],
  remedies: {
    pod: {
      instructions: [
        t`The volume keeps the users and passwords of its first installation, and that a login is needed, whatever a later one is given. So another password, or auth.rbac.create=false, locks the chart’s own probes out.`,
        t`To keep the data: install with auth.rbac.create=true, and the first password as auth.rbac.rootPassword.`,
        t`To go on without a login: switch it off once, as root with the first password ("auth disable"). After that auth.rbac.create=false is right.`,
        t`If nothing in it is needed, or the password is lost: install under another release name, which gets new volumes. The old ones stay.`,
        t`For another client: create its user, and give it a role for its keys.`,
      ],
      commands: ['kubectl get pvc', 'kubectl exec POD -- etcdctl --user root auth disable'],
    },
  },
};
