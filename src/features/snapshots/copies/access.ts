/** What the hosts need to copy snapshots elsewhere: made or asked for here, and kept in the state folder. */
import { randomBytes } from 'node:crypto';
import { readFile } from 'node:fs/promises';
import { asWizardError, WizardError } from '../../../base/errors.ts';
import { t } from '../../../base/language.ts';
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
  to: string;
  /** Its name in ~/.ssh/config. */
  alias?: string | undefined;
  /** The hosts may have been set up for copies before. */
  isKnown: boolean;
  options: CopyAccessOptions;
}

export interface CopyAccess {
  /** For the hosts. */
  secrets: CopySecrets;
  /** Has the password. */
  file: string;
  /** Once the plan is accepted: keeps the secrets here, and lets the hosts log in. @throws WizardError */
  grant(): Promise<void>;
}

/** A connection to the place stays open meanwhile. @throws WizardError */
export async function withCopyAccess<T>(
  io: CommandIo,
  request: Request,
  run: RunContext,
  work: (access: CopyAccess) => Promise<T>,
): Promise<T> {
  const { profile, to, isKnown, options } = request;
  const { copies } = new ClusterState(io.paths.state, profile.name);
  const before = (await copies.read()) ?? (isKnown ? await readFromHosts(io, request, run) : undefined);
  const password = options.copyPasswordFile
    ? await readSecretFile(options.copyPasswordFile)
    : (before?.password?.trim() ?? createPassword());
  registerSecret(password);
  const known = { ...before, password: `${password}\n` };
  const file = `${copies.folder}/password`;
  const place = parseCopyPlace(to);
  if (place?.kind === 'ssh')
    return withLogin(io, request, place, before, run, ({ secrets, allow }) => {
      const all = { ...known, ...secrets };
      const grant = async () => {
        await copies.save(all);
        await allow();
      };
      return work({ secrets: all, file, grant });
    });
  const needsKey = place?.kind === 's3' && (before?.s3 === undefined || options.copyLoginFile !== undefined);
  const secrets = needsKey ? { ...known, s3: await askForKey(options, to, run) } : known;
  return work({ secrets, file, grant: () => copies.save(secrets) });
}

/** To be written on paper: without letters that look alike. 125 bits. */
const createPassword = (): string =>
  [...randomBytes(25)]
    .map((byte) => 'abcdefghijkmnpqrstuvwxyz23456789'[byte % 32])
    .join('')
    .replace(/(.{5})(?=.)/g, '$1-');

/** A new password would lock the copies that are there already. */
async function readFromHosts(
  io: CommandIo,
  { profile, options }: Request,
  { interaction, signal }: RunContext,
): Promise<CopySecrets | undefined> {
  return withTransports(profile.hosts, buildConnectOptions(io, interaction, signal, options), async (opened) => {
    for (const transport of opened.values()) {
      if (transport instanceof WizardError) continue;
      const secrets = await readCopySecrets(transport, { signal });
      if (secrets !== undefined) return secrets;
    }
    const missing = [...opened.values()].find((each) => each instanceof WizardError);
    if (missing instanceof WizardError) throw missing;
    return undefined;
  });
}

/** Makes a key of its own for the hosts, which is limited to SFTP. */
async function withLogin<T>(
  io: CommandIo,
  { profile, alias, options }: Request,
  { user, host, port }: Extract<CopyPlace, { kind: 'ssh' }>,
  before: CopySecrets | undefined,
  { interaction, emit, signal }: RunContext,
  work: (login: { secrets: CopySecrets; allow: () => Promise<void> }) => Promise<T>,
): Promise<T> {
  const comment = `${profile.name}@etcd-wizard`;
  const pair = before?.['ssh-key'] === undefined ? await createLoginKeyPair(comment) : undefined;
  const privateKey = pair?.private ?? before?.['ssh-key'] ?? '';
  registerSecret(privateKey);
  const publicKey = `restrict,command="internal-sftp" ${pair?.public ?? (await formatAuthorizedKey(privateKey, comment))}`;
  const ssh = { host: alias ?? host, user, port };
  const connect = buildConnectOptions(io, interaction, signal, options);
  return withTransports([{ name: ssh.host, address: host, ssh }], connect, async (opened) => {
    const [transport] = opened.values();
    if (transport === undefined || transport instanceof WizardError) throw transport;
    emit({
      type: 'note',
      text: t`The hosts’ key can read and modify all files of ${user} on ${host}, including its SSH keys. Do not use that account for anything else, and confine it with sshd’s ChrootDirectory.`,
    });
    const allow = () =>
      allowLoginKey(transport, { publicKey }, signal).catch((thrown: unknown) => {
        const note = [t`Add this line to authorized_keys on that server, then run the same command again:`, publicKey];
        // The user may have done so.
        if (pair === undefined) return emit({ type: 'note', text: note.join(' ') });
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

/** Keys that the user has accepted, under the name by which the hosts know it. */
async function listHostKeys(
  io: CommandIo,
  ssh: { host: string; user: string; port: number },
  { host, port }: { host: string; port: number },
): Promise<string> {
  const target = await resolveTarget(ssh.host, ssh.host, ssh, { environment: io.environment });
  const names = [target.knownHostsPort, 22].map((each) => formatKnownHostsName(target.knownHostsHost, each));
  const files = [...target.knownHostsFiles, io.paths.knownHosts];
  const texts = await Promise.all(files.map((file) => readFile(file, 'utf8').catch(() => '')));
  const entries = texts.flatMap((text, index) => parseKnownHosts(text, files[index] ?? ''));
  const mine = dropReplaced(entries, formatKnownHostsName(target.knownHostsHost, target.knownHostsPort)).filter(
    (entry) => entry.marker === undefined && names.some((name) => coversName(entry.names, name)),
  );
  const lines = mine.map(({ type, key }) => `${formatKnownHostsName(host, port)} ${type} ${key.toString('base64')}\n`);
  return [...new Set(lines)].join('');
}

async function askForKey(
  { copyLoginFile }: CopyAccessOptions,
  to: string,
  { interaction }: RunContext,
): Promise<string> {
  if (copyLoginFile !== undefined) {
    const [id = '', key = ''] = (await readPrivateFile(copyLoginFile)).split(/\r?\n/);
    registerSecret(key);
    return checkKey(id.trim(), key.trim());
  }
  const ask = async (id: string, prompt: string) => {
    const typed = await interaction.secret({ id: `${id}:${to}`, kind: 'copy-login', prompt, retry: false });
    if (typed === undefined) throw new WizardError('interrupted', t`Nothing was changed.`);
    registerSecret(typed);
    return typed.trim();
  };
  return checkKey(await ask('s3-id', t`Access key ID for ${to}`), await ask('s3-key', t`Secret access key`));
}

function checkKey(id: string, key: string): string {
  if (![id, key].every((each) => /^[\x21-\x7e]{1,300}$/.test(each)))
    throw new WizardError('usage', t`This is not a valid S3 access key.`, {
      why: t`It consists of an ID and a secret, without spaces; in a file, put each on its own line. The values are hidden.`,
    });
  return `${id}\n${key}\n`;
}
