/** Inspects what a login to Vault may do, and whether its roles sign the certificates that are due. */

import { cleanLine } from '../../base/clean.ts';
import { formatCount, formatDuration, formatList } from '../../base/format.ts';
import { groupBy } from '../../base/group.ts';
import { t } from '../../base/language.ts';
import { isObject } from '../../base/objects.ts';
import { flattenFindings, type PreflightFinding, stop } from '../../plan/finding.ts';
import type { AuthorityFacts } from '../../plan/input.ts';
import { getRolePath, getSignPath, listLeafHosts, type RoleAssignment } from './assignments.ts';
import type { VaultClient } from './client.ts';
import { createUnknownRoleError, formatNamespaceFlag, formatPolicyRule, VaultError } from './errors.ts';
import { evaluateRole } from './evaluate-role.ts';
import { toFinding } from './findings.ts';
import { readHealth } from './health.ts';
import type { VaultIdentity } from './identity.ts';
import { readIssuer } from './issuer.ts';
import { API_NAME, buildPath } from './path.ts';
import { getNumber } from './response.ts';
import { VaultRole } from './role.ts';
import type { TokenInfo, VaultSession } from './session.ts';

/** Vault’s default for default_lease_ttl and max_lease_ttl: 768 hours. */
const DEFAULT_LEASE_SECONDS = 2_764_800;

/**
 * @param assignments certificates that this login is to have signed
 * @param roles gets the roles that could be read, by path
 * @param now epoch milliseconds
 * @returns one report on the login, then one for each role
 * @throws VaultError, WizardError `interrupted`
 */
export async function inspectLogin(
  identity: VaultIdentity,
  session: VaultSession,
  assignments: readonly RoleAssignment[],
  roles: Map<string, VaultRole>,
  now: number,
): Promise<Partial<AuthorityFacts>[]> {
  const byRole = [...groupBy(assignments, getRolePath)];
  const signPaths = [...new Set(assignments.map(getSignPath))];
  const [token, capabilities] = await Promise.all([
    session.lookup(),
    session.capabilities([...signPaths, ...byRole.map(([path]) => path)]),
  ]);
  // If Vault did not report a path's capabilities, the request is assumed to be allowed.
  const isAllowed = (path: string, capability: string): boolean =>
    capabilities.get(path)?.some((each) => each === capability || each === 'root') ?? true;
  const forbiddenPaths = signPaths.filter((path) => !isAllowed(path, 'update'));
  if (forbiddenPaths.length > 0) await requireMounts(session.client, assignments);
  const findings = evaluateLogin(identity, session, token, {
    hosts: listLeafHosts(assignments),
    forbiddenPaths,
    // One request for the capabilities, one for each role, and one for each certificate.
    neededRequests: 1 + byRole.length + assignments.length,
  });
  const reports = byRole.map(async ([path, roleAssignments]): Promise<Partial<AuthorityFacts>> => {
    try {
      const role = isAllowed(path, 'read') ? await readRole(session, roleAssignments) : undefined;
      if (role === undefined)
        return { checks: [t`Cannot read role ${cleanLine(path)}: any problems will show up only when it signs.`] };
      roles.set(path, role);
      // A max_ttl of 0 leaves the limit to the mount.
      const maxLease = role.number('max_ttl') || (await readMaxLease(session, role.mount));
      const { namespace } = session.client;
      const { version } = await readHealth(session.client);
      return evaluateRole(
        role,
        roleAssignments.map(({ leaf }) => leaf),
        { maxLease, now, namespace, version },
      );
    } catch (thrown) {
      return { findings: [toFinding(thrown, listLeafHosts(roleAssignments))] };
    }
  });
  return [{ checks: [formatLogin(session, token)], findings }, ...(await Promise.all(reports))];
}

/**
 * Vault answers "permission denied" for missing mounts too, where no policy would help.
 * @throws VaultError `mount` for the first missing one
 */
export async function requireMounts(client: VaultClient, assignments: readonly RoleAssignment[]): Promise<void> {
  for (const mount of new Set(assignments.map((each) => each.mount)))
    await readIssuer(client, mount, 'default').catch((thrown: unknown) => {
      // The evaluation of the issuers reports other errors.
      if (thrown instanceof VaultError && thrown.kind === 'mount') throw thrown;
    });
}

/** Reads the role that these assignments share. Undefined if the login may not read it. */
async function readRole(
  session: VaultSession,
  [assignment]: readonly RoleAssignment[],
): Promise<VaultRole | undefined> {
  if (assignment === undefined) return undefined;
  const { mount, role, leaf, subject } = assignment;
  const field = `ca.vault.roles.${leaf.role}`;
  if (!API_NAME.test(role))
    throw new VaultError('unknown-role', t`${cleanLine(role)} is not a valid Vault role name.`, {
      why: t`Role names can contain only letters, digits, "_", "." and "-". ${cleanLine(leaf.id)} needs this role (${field}).`,
      next: [t`Remove {host} from ${field}, or rename ${cleanLine(subject)}.`],
    });
  const request = { method: 'GET', path: buildPath(mount, 'roles', role) } as const;
  const response = await session.read({ ...request, accept: [403, 404] });
  if (response.status < 400) return new VaultRole(mount, role, response.data);
  if (response.status === 403) return undefined;
  // A 404 without messages means that the role is missing; one with messages has another cause, such as a missing
  // mount.
  if (response.errors.length > 0) throw session.createError(response, request);
  throw createUnknownRoleError(session.client, mount, role, {
    why: t`It is needed to sign ${leaf.role} certificates (${field}).`,
  });
}

/** Longest validity that a mount allows, seconds. @throws VaultError, WizardError `interrupted` */
async function readMaxLease(session: VaultSession, mount: string): Promise<number> {
  // Vault’s user interface uses this path too: every token with rights in the mount may read it.
  const path = `sys/internal/ui/mounts/${buildPath(mount)}`;
  const { data } = await session.read({ method: 'GET', path, accept: [400, 403, 404] });
  return (isObject(data.config) && getNumber(data.config, 'max_lease_ttl')) || DEFAULT_LEASE_SECONDS;
}

const formatPolicies = ({ policies }: TokenInfo): string => formatList(policies.map(cleanLine));

/**
 * Reports missing permissions to sign, and a token with too few uses left. `neededRequests` counts the requests after
 * the token lookup.
 */
function evaluateLogin(
  identity: VaultIdentity,
  session: VaultSession,
  token: TokenInfo | undefined,
  {
    hosts,
    forbiddenPaths,
    neededRequests,
  }: { hosts: readonly string[]; forbiddenPaths: readonly string[]; neededRequests: number },
): PreflightFinding[] {
  // A token without a use limit always has enough.
  const { usesLeft = neededRequests } = token ?? {};
  const path = `auth/${identity.mount}/${identity.auth === 'approle' ? 'role/ROLE' : 'users/USER'}`;
  return flattenFindings([
    forbiddenPaths.length > 0 &&
      stop('vault-permission', hosts, {
        what: t`${session.label} is not allowed to sign at ${formatList(forbiddenPaths.map(cleanLine))}.`,
        why:
          token === undefined
            ? t`None of its policies allow this.`
            : t`None of its policies (${formatPolicies(token)}) allow this.`,
        remedy: [
          t`Add this to one of them with "vault policy write":`,
          ...forbiddenPaths.map((each) => formatPolicyRule(each, 'update')),
        ],
      }),
    usesLeft < neededRequests &&
      stop('vault-token-uses', hosts, {
        what: t`${session.label} has a token that allows ${formatCount(usesLeft, 'more request')}, but ${neededRequests} are needed.`,
        why: t`The token has a use limit (token_num_uses).`,
        remedy: [
          t`Raise the limit, or remove it (0):`,
          `vault write${formatNamespaceFlag(session.client.namespace)} ${path} token_num_uses=0`,
        ],
      }),
  ]);
}

function formatLogin({ label }: VaultSession, token: TokenInfo | undefined): string {
  if (token === undefined) return t`${label} is logged in.`;
  const name = token.displayName === undefined ? '' : t` as ${cleanLine(token.displayName)}`;
  const policies =
    token.policies.length === 1 ? t`policy ${formatPolicies(token)}` : t`policies ${formatPolicies(token)}`;
  const ttl = token.ttl === undefined ? '' : t`; its token is valid for ${formatDuration(token.ttl * 1000)}`;
  return t`${label} is logged in${name} (${policies})${ttl}.`;
}
