/**
 * Provides the secrets that hosts need for off-site copies of their snapshots: restic's password, and an SSH key or an S3 key
 * for the destination. They are generated or asked for on this computer, and kept in its state folder.
 */
import { randomBytes } from 'node:crypto';
import { asWizardError, WizardError } from '../../../base/errors.ts';
import { t } from '../../../base/language.ts';
import { MAX_BYTES } from '../../../base/limits.ts';
import { readUtf8 } from '../../../base/regular-file.ts';
import { registerSecret } from '../../../base/secrets/known.ts';
import type { CopySecrets } from '../../../etcd/host-timers.ts';
import type { CommandIo } from '../../../frontends/io.ts';
import { readCopySecrets } from '../../../hosts/copy-secrets.ts';
import { coversName, dropReplaced, formatKnownHostsName, parseKnownHosts } from '../../../hosts/known-hosts.ts';
import { allowLoginKey, createLoginKeyPair, formatAuthorizedKey } from '../../../hosts/login-key.ts';
import { resolveTarget } from '../../../hosts/ssh-target.ts';
import type { RunContext } from '../../../plan/interaction.ts';
import { type CopyPlace, parseCopyPlace } from '../../../profile/copies-schema.ts';
import type { Profile } from '../../../profile/schema.ts';
import { type AccessOptions, buildConnectOptions, withTransports } from '../../../runner/connect-options.ts';
import { ClusterState } from '../../../state/cluster.ts';
import { readPrivateFile, readSecretFile } from '../../../state/secret-file.ts';

export interface CopyAccessOptions extends AccessOptions {
  copyPasswordFile?: string;
  copyLoginFile?: string;
}

interface Request {
  profile: Profile;
  /** The destination, as the profile has it. */
  to: string;
  /** The destination's name in the user's ~/.ssh/config, if it was typed that way. */
  alias?: string | undefined;
  /** True if the profile had scheduled backups before. */
  mayHostsHaveSecrets: boolean;
  options: CopyAccessOptions;
}

export interface CopyAccess {
  /** The secrets that the hosts get. */
  secrets: CopySecrets;
  /** Has restic's password on this computer, once `grantAccess` has run. */
  passwordFile: string;
  /**
   * Call it once the plan is accepted. Saves the secrets on this computer, and authorizes the hosts' key at an SSH destination.
   * @throws WizardError
   */
  grantAccess(): Promise<void>;
}

/**
 * Runs `work` with the secrets, reusing existing ones. The connection to an SSH destination stays open meanwhile, for `grantAccess`.
 * @throws WizardError
 */
export async function withCopyAccess<T>(
  io: CommandIo,
  request: Request,
  run: RunContext,
  work: (access: CopyAccess) => Promise<T>,
): Promise<T> {
  const { profile, to, mayHostsHaveSecrets, options } = request;
  const { copies } = new ClusterState(io.paths.state, profile.name);
  const existingSecrets =
    (await copies.read()) ?? (mayHostsHaveSecrets ? await readFromHosts(io, request, run) : undefined);
  const password = options.copyPasswordFile
    ? await readSecretFile(options.copyPasswordFile)
    : (existingSecrets?.password?.trim() ?? createPassword());
  registerSecret(password);
  const withPassword = { ...existingSecrets, password: `${password}\n` };
  const passwordFile = `${copies.folder}/password`;
  const destination = parseCopyPlace(to);
  if (destination?.kind === 'ssh')
    return withSshLogin(io, request, destination, existingSecrets, run, ({ secrets, allow: authorizeKey }) => {
      const allSecrets = { ...withPassword, ...secrets };
      const grantAccess = async () => {
        await copies.save(allSecrets);
        await authorizeKey();
      };
      return work({ secrets: allSecrets, passwordFile, grantAccess });
    });
  const needsKey =
    destination?.kind === 's3' && (existingSecrets?.s3 === undefined || options.copyLoginFile !== undefined);
  const secrets = needsKey ? { ...withPassword, s3: await askForS3Key(options, to, run) } : withPassword;
  return work({ secrets, passwordFile, grantAccess: () => copies.save(secrets) });
}

/** Five groups of five characters, 125 bits. The user may write it on paper, so it has no characters that look alike. */
const createPassword = (): string =>
  [...randomBytes(25)]
    .map((byte) => 'abcdefghijkmnpqrstuvwxyz23456789'[byte % 32])
    .join('')
    .replace(/(.{5})(?=.)/g, '$1-');

/**
 * Gets the existing secrets from the first host that has them. A new password could not open the existing copies.
 * @throws WizardError if no host has them and one could not be reached
 */
async function readFromHosts(
  io: CommandIo,
  { profile, options }: Request,
  { interaction, signal }: RunContext,
): Promise<CopySecrets | undefined> {
  return withTransports(
    profile.hosts,
    buildConnectOptions(io, interaction, signal, options),
    async (transportsOrErrors) => {
      for (const transport of transportsOrErrors.values()) {
        if (transport instanceof WizardError) continue;
        const secrets = await readCopySecrets(transport, { signal });
        if (secrets !== undefined) return secrets;
      }
      const unreachable = [...transportsOrErrors.values()].find((each) => each instanceof WizardError);
      if (unreachable instanceof WizardError) throw unreachable;
      return undefined;
    },
  );
}

/** Connects to the SSH destination, and creates a key for the hosts unless they have one. That key is limited to SFTP. */
async function withSshLogin<T>(
  io: CommandIo,
  { profile, alias, options }: Request,
  { user, host, port }: Extract<CopyPlace, { kind: 'ssh' }>,
  existingSecrets: CopySecrets | undefined,
  { interaction, emit, signal }: RunContext,
  work: (login: { secrets: CopySecrets; allow: () => Promise<void> }) => Promise<T>,
): Promise<T> {
  const comment = `${profile.name}@etcd-wizard`;
  const newPair = existingSecrets?.['ssh-key'] === undefined ? await createLoginKeyPair(comment) : undefined;
  const privateKey = newPair?.private ?? existingSecrets?.['ssh-key'] ?? '';
  registerSecret(privateKey);
  const publicKey = `restrict,command="internal-sftp" ${newPair?.public ?? (await formatAuthorizedKey(privateKey, comment))}`;
  const ssh = { host: alias ?? host, user, port };
  const connect = buildConnectOptions(io, interaction, signal, options);
  return withTransports([{ name: ssh.host, address: host, ssh }], connect, async (transportsOrErrors) => {
    const [transport] = transportsOrErrors.values();
    if (transport === undefined || transport instanceof WizardError) throw transport;
    emit({
      type: 'note',
      text: t`The hosts’ key can read and modify all files of ${user} on ${host}, including its SSH keys. Do not use that account for anything else, and confine it with sshd’s ChrootDirectory.`,
    });
    const allow = () =>
      allowLoginKey(transport, { publicKey }, signal).catch((thrown: unknown) => {
        const note = [t`Add this line to authorized_keys on that server, then run the same command again:`, publicKey];
        // The key is from an earlier run, so the user may already have added it by hand.
        if (newPair === undefined) return emit({ type: 'note', text: note.join(' ') });
        const { message, why } = asWizardError(thrown);
        throw new WizardError('state', t`The authorized keys on ${host} cannot be changed from this computer.`, {
          why: why ?? message,
          next: note,
        });
      });
    return work({
      secrets: { 'ssh-key': privateKey, known_hosts: await listHostKeys(io, ssh, { host, port }) },
      allow,
    });
  });
}

/**
 * Builds the hosts' known_hosts file: the destination's host keys that the user has accepted on this computer, under the name by
 * which the hosts reach it.
 */
async function listHostKeys(
  io: CommandIo,
  ssh: { host: string; user: string; port: number },
  { host, port }: { host: string; port: number },
): Promise<string> {
  const target = await resolveTarget(ssh.host, ssh.host, ssh, { environment: io.environment });
  // A key that is stored without a port counts, too.
  const names = [target.knownHostsPort, 22].map((each) => formatKnownHostsName(target.knownHostsHost, each));
  const files = [...target.knownHostsFiles, io.paths.knownHosts];
  const texts = await Promise.all(files.map((file) => readUtf8(file, MAX_BYTES.settings).catch(() => '')));
  const entries = texts.flatMap((text, index) => parseKnownHosts(text, files[index] ?? ''));
  // Entries with a marker (@revoked, @cert-authority) are not host keys to trust.
  const acceptedKeys = dropReplaced(entries, formatKnownHostsName(target.knownHostsHost, target.knownHostsPort)).filter(
    (entry) => entry.marker === undefined && names.some((name) => coversName(entry.names, name)),
  );
  const lines = acceptedKeys.map(
    ({ type, key }) => `${formatKnownHostsName(host, port)} ${type} ${key.toString('base64')}\n`,
  );
  return [...new Set(lines)].join('');
}

/** @returns the S3 access key as two lines: its ID and its secret */
async function askForS3Key(
  { copyLoginFile }: CopyAccessOptions,
  to: string,
  { interaction }: RunContext,
): Promise<string> {
  if (copyLoginFile !== undefined) {
    const [id = '', key = ''] = (await readPrivateFile(copyLoginFile)).split(/\r?\n/);
    registerSecret(key);
    return checkS3Key(id.trim(), key.trim());
  }
  const ask = async (id: string, prompt: string) => {
    const typed = await interaction.secret({ id: `${id}:${to}`, kind: 'copy-login', prompt, retry: false });
    if (typed === undefined) throw new WizardError('interrupted', t`Nothing was changed.`);
    registerSecret(typed);
    return typed.trim();
  };
  return checkS3Key(await ask('s3-id', t`Access key ID for ${to}`), await ask('s3-key', t`Secret access key`));
}

function checkS3Key(id: string, key: string): string {
  if (![id, key].every((each) => /^[\x21-\x7e]{1,300}$/.test(each)))
    throw new WizardError('usage', t`This is not a valid S3 access key.`, {
      why: t`It consists of an ID and a secret, without spaces; in a file, put each on its own line. The values are hidden.`,
    });
  return `${id}\n${key}\n`;
}
