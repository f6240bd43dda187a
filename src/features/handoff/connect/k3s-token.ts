/**
 * Manages the token that all K3s servers share. It encrypts their CA keys in etcd, so a backup is useless without it. The wizard
 * finds the token that fits the data, or creates one, gives it to new servers, and keeps it on this computer for recovery kits.
 */
import { t } from '../../../base/language.ts';
import { parseJson } from '../../../base/objects.ts';
import { quoteAll } from '../../../base/quote.ts';
import { sha256 } from '../../../base/sha256.ts';
import { warn } from '../../../plan/finding.ts';
import { K3S_TOKEN } from '../../../state/clients.ts';
import { formatKitCommand } from '../../../state/last-pack.ts';
import { DROP_INS } from './k3s-checks.ts';
import { formatAsRoot, type ProgramHost, type SecretAccess, type SecretPlan } from './program.ts';

export const TOKEN_DROP_IN = `${DROP_INS}/10-etcd-wizard-token.yaml`;
export const BOOTSTRAP = '/bootstrap/';

/** A server stores the token as K10<CA hash>::<user>:<password>. Only the password counts. */
const getPassword = (token = ''): string => token.replace(/^K10[^:]*::[^:]*:/, '');

/** Whether the token decrypts K3s's data. K3s names its bootstrap key after a hash of the token (pkg/cluster/encrypt.go). */
const decryptsData = (keys: readonly string[], token: string): boolean =>
  keys.includes(`${BOOTSTRAP}${sha256(getPassword(token)).slice(0, 12)}`);

/**
 * Reads tokens from what k3s.sh printed on the hosts.
 * @param source `token`: a server has started with it. `configured`: it is in the user's files. `dropin`: it is in the
 * wizard's drop-in file.
 */
const listTokens = (hosts: readonly ProgramHost[], source: 'token' | 'configured' | 'dropin'): string[] =>
  hosts
    .flatMap(({ scriptOutput }) => scriptOutput.get(source) ?? [])
    .map((text) => (source === 'dropin' ? String(parseJson(text) ?? text) : text))
    // The text comes from a host, so only printable ASCII without spaces is accepted.
    .filter((token) => /^[\x21-\x7e]{1,300}$/.test(token));

/**
 * Whether the host needs the wizard's drop-in file written. That file overrides the user's settings, so it has to follow a
 * rotated token.
 */
function needsFile(host: ProgramHost, token: string | undefined): boolean {
  const [dropInToken] = listTokens([host], 'dropin');
  // "hastoken": the user's own configuration sets a token, which is not overridden.
  if (dropInToken === undefined && host.scriptOutput.has('hastoken')) return false;
  const currentToken = dropInToken ?? listTokens([host], 'token')[0];
  return currentToken === undefined ? host.isNew : getPassword(currentToken) !== getPassword(token);
}

/**
 * Chooses the token, and the hosts that get it. One that decrypts the data in etcd wins, then a host's, then this computer's.
 * Without any, a new one is created.
 */
export async function planToken(hosts: readonly ProgramHost[], access: SecretAccess): Promise<SecretPlan> {
  const { clients } = access.state;
  // The bootstrap keys are undefined if the cluster cannot be asked.
  const [storedTokens, keys] = await Promise.all([clients.listPasswords(K3S_TOKEN), access.listKeys(BOOTSTRAP)]);
  const hostTokens = (['token', 'dropin', 'configured'] as const).flatMap((source) => listTokens(hosts, source));
  const emptyPlan = { path: TOKEN_DROP_IN, hosts: [], findings: [], save: async () => ({ lines: [] }) };
  const verifiedToken = [...hostTokens, ...storedTokens].find((each) => decryptsData(keys ?? [], each));
  // K3s has data in etcd, but no known token decrypts it.
  if (keys?.length && verifiedToken === undefined) return { ...emptyPlan, findings: warnOfUnknownToken(hosts, access) };
  // The user keeps the token in a file that k3s.sh does not read, and no server has started yet.
  if (
    verifiedToken === undefined &&
    hostTokens.length === 0 &&
    hosts.some(({ scriptOutput }) => scriptOutput.has('hastoken'))
  ) {
    const lines = hosts.every(({ scriptOutput }) => scriptOutput.has('hastoken'))
      ? []
      : [t`Give all K3s servers the same token.`];
    return { ...emptyPlan, save: async () => ({ lines }) };
  }
  const token = verifiedToken ?? hostTokens[0] ?? storedTokens[0];
  // A connected server's token is replaced only by a verified one, because only etcd can say which of two servers is right.
  const receivers = hosts.filter((each) => (each.isNew || verifiedToken !== undefined) && needsFile(each, token));
  return {
    ...emptyPlan,
    hosts: receivers.map(({ host }) => host.name),
    async save() {
      const isChanged = token !== undefined && getPassword(token) !== getPassword(storedTokens[0]);
      if (isChanged) await clients.replacePassword(K3S_TOKEN, token);
      const lines = isChanged
        ? [t`Saved the token that K3s uses. Save a new recovery kit:`, `  ${formatKitCommand(access.profileArg)}`]
        : [];
      if (receivers.length === 0) return { lines };
      const content = Buffer.from(`token: ${JSON.stringify(token ?? (await clients.ensurePassword(K3S_TOKEN)))}\n`);
      return { lines, file: { path: TOKEN_DROP_IN, content, mode: 0o600, owner: 'root', group: 'root' } };
    },
  };
}

/**
 * After a restore from before a token rotation, the user has to move cred/passwd aside. `k3s token rotate` has rewritten it, and
 * K3s does not start with a file that is newer than its copy in etcd.
 */
export function listStepsForOlderToken(hosts: readonly ProgramHost[], keys: readonly string[]): string[] {
  if (!keys.some((key) => key.startsWith(BOOTSTRAP))) return [];
  const commands = hosts.flatMap((host) => {
    const [token] = listTokens([host], 'token');
    const [path] = host.scriptOutput.get('passwd') ?? [];
    if (token === undefined || !path?.startsWith('/') || decryptsData(keys, token)) return [];
    return `  ${formatAsRoot(host, quoteAll(['mv', path, `${path}.before-restore`]))}`;
  });
  if (commands.length === 0) return [];
  return [t`The snapshot has another K3s token. Before you start K3s, move its password file aside:`, ...commands];
}

const formatExport = ({ profileArg }: SecretAccess): string =>
  `  etcd-wizard profile export ${profileArg} --with-state`;

const warnOfUnknownToken = (hosts: readonly ProgramHost[], { profileArg }: SecretAccess) =>
  warn(
    'k3s-token-unknown',
    hosts.map(({ host }) => host),
    {
      what: t`No token on this computer or these hosts opens the data of K3s.`,
      why: t`K3s does not start with another token, so none is written.`,
      remedy: [
        t`Take it from /var/lib/rancher/k3s/server/token of a server that used this data. Set it as "token:" in /etc/rancher/k3s/config.yaml on each server, then run:`,
        `etcd-wizard replay ${profileArg}`,
      ],
    },
  );

/**
 * For an export of the state.
 * @returns warnings if this computer lacks the token that opens K3s's data
 */
export async function checkToken(access: SecretAccess): Promise<string[]> {
  const [stored, keys] = await Promise.all([access.state.clients.listPasswords(K3S_TOKEN), access.listKeys(BOOTSTRAP)]);
  if (keys === undefined)
    return [`▲ ${t`The cluster did not respond, so the K3s token in this export was not checked.`}`];
  if (keys.length === 0 || stored.some((token) => decryptsData(keys, token))) return [];
  return [
    `▲ ${t`This export lacks the token that K3s uses, so K3s could not use a restored backup. To add it:`}`,
    `  etcd-wizard replay ${access.profileArg}`,
    formatExport(access),
  ];
}
