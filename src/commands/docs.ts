/** Renders the table in docs/commands.md from the command line's own definitions. */
import type { Argument, Command, Option } from 'commander';
import { AnswerOption, OPTION_GROUPS } from '../runner/cli-command.ts';
import { createProgram } from './program.ts';

/** What a command's definition does not say. */
interface Entry {
  /** The exit codes, as printed in the table. */
  codes: string;
  /** The page that explains it. */
  page?: string;
  /** Flags that change what the command does or how it exits. Each gets a row of its own. */
  modes?: Record<string, Omit<Entry, 'modes'>>;
}

const AS_REPLAY = 'Same as `replay`';
const AS_DOCTOR = 'Same as `doctor`';
const SKIPS_HOSTS = '0, 4 a member or a client’s host was missed';
const DRY_RUN_AS_PLAN = 'with `--dry-run`, same as `plan`';

const HANDOFF: Entry = {
  codes: '0, 1 installed but not working; with `--hosts` or `--disconnect`, same as `replay`',
  page: 'connect-clients.md',
};

const ENTRIES: Record<string, Entry> = {
  new: {
    codes: 'Same as `replay`; 4 also if the chosen renewal timer is not set up; 65 invalid answers',
    page: 'answers.md',
  },
  try: { codes: '0, 1', modes: { '--fault': { codes: '0, 1; with `--once` or `--fix`, same as `doctor`' } } },
  plan: { codes: '0 the profile is met, 2 it is not, 1 a replay would stop', page: 'replay.md' },
  replay: {
    codes: `0, 1 failed, 4 part of the work is not done, or waiting for an external CA; ${DRY_RUN_AS_PLAN}`,
    page: 'replay.md',
  },
  adopt: { codes: '0, 1 cannot be adopted', page: 'adopt.md' },
  health: { codes: '0 healthy, 3 degraded, 1 no quorum, 6 unknown', page: 'dashboard.md' },
  shell: { codes: 'that of the command or piped shell; 0 after a shell on a terminal' },
  keys: { codes: '0, 1 cannot be read, 65 no such key', page: 'keys.md' },
  doctor: {
    codes: '0 no findings, 5 findings, 3 backups, alerts or limits fail, 6 could not check',
    page: 'doctor.md',
    modes: {
      '--fix': {
        codes: '0 no findings left, 5 findings, 1 none left but the repair failed, 4 a restarted member has changed',
        page: 'repair.md',
      },
      '--undo': { codes: '0, 1 refused, 4 partly undone', page: 'repair.md#interrupt-or-undo' },
      '--client': {
        codes: '0, 5, 6 not fully checked (with `--strict`), 65 unusable file',
        page: 'diagnose-clients.md',
      },
      '--watch': { codes: AS_DOCTOR, page: 'diagnose-clients.md#watch-a-client' },
      '--explain': { codes: AS_DOCTOR, page: 'fix-tls.md' },
      '--explain-file': { codes: '0, 5, 65 unreadable file' },
      '--bundle': { codes: AS_DOCTOR },
    },
  },
  'certs list': {
    codes: '0 OK, 2 due or not yet revoked on every member, 1 expired or missing, 6 host unreachable',
    page: 'certificates.md',
  },
  'certs renew': {
    codes: SKIPS_HOSTS,
    page: 'certificates.md#renew-certificates',
    modes: {
      '--due': { codes: '0, 1 failed, 4 partly renewed, or waiting for an external CA' },
      '--timer': { codes: '0' },
    },
  },
  'certs requests': { codes: '0', page: 'certificates.md#use-an-external-ca' },
  'certs import': { codes: '0, 65 unusable file', page: 'certificates.md#use-an-external-ca' },
  'certs export': { codes: '0' },
  'certs revoke': { codes: AS_REPLAY, page: 'certificates.md#revoke-a-client' },
  'certs rotate-ca': {
    codes: `${SKIPS_HOSTS}, or a thief may still have a login or a member`,
    page: 'certificates.md#replace-the-ca',
  },
  'handoff etcdctl': HANDOFF,
  'handoff kubeadm': HANDOFF,
  'handoff k3s': HANDOFF,
  'handoff prometheus': HANDOFF,
  'handoff patroni': HANDOFF,
  'handoff dns': {
    codes: '0',
    modes: {
      '--install-hosts': {
        codes: '0, 1 a name resolves to another address',
        page: 'connect-clients.md#names-without-a-dns-server',
      },
    },
  },
  'handoff program': { codes: AS_REPLAY, page: 'own-program.md' },
  'handoff list': { codes: '0', page: 'connect-clients.md#list-limit-and-remove-programs' },
  'handoff limit': { codes: AS_REPLAY, page: 'connect-clients.md#list-limit-and-remove-programs' },
  'handoff remove': { codes: AS_REPLAY, page: 'connect-clients.md#list-limit-and-remove-programs' },
  'handoff ansible': { codes: '0, 1 unapplied changes', page: 'connect-clients.md#ansible' },
  'profile list': { codes: '0' },
  'profile show': { codes: '0' },
  'profile edit': { codes: '0, 65' },
  'profile validate': { codes: '0, 65' },
  'profile path': { codes: '0' },
  'profile delete': { codes: '0' },
  'profile recover': { codes: '0, 1 cannot be read', page: 'files.md#without-a-pack' },
  'profile pull': { codes: '0, 1', page: 'replay.md#catch-up' },
  'profile import': { codes: '0', page: 'security.md#the-sender-of-a-profile' },
  'profile export': { codes: '0', page: 'files.md#packs' },
  'vault check': { codes: '0 OK, 1 a check failed', page: 'certificates.md#with-vault' },
  'vault prepare': {
    codes: '0, 2 dry run with changes, 4 differing settings left',
    page: 'certificates.md#with-vault',
  },
  'member add': { codes: AS_REPLAY, page: 'members.md' },
  'member remove': { codes: AS_REPLAY, page: 'members.md' },
  'member replace': { codes: AS_REPLAY, page: 'members.md' },
  'member update': { codes: AS_REPLAY, page: 'members.md#new-ip-addresses' },
  'snapshot save': { codes: '0, 4 saved without quorum', page: 'snapshots.md#take-a-snapshot' },
  'snapshot schedule': { codes: AS_REPLAY, page: 'snapshots.md#scheduled-backups' },
  'snapshot list': { codes: '0, 6 host unreachable, 65 no schedule', page: 'snapshots.md#find-a-backup' },
  'snapshot show': { codes: '0, 65 not a snapshot', page: 'snapshots.md#browse-a-snapshot' },
  'snapshot restore': { codes: AS_REPLAY, page: 'snapshots.md#restore' },
  'snapshot restore-keys': {
    codes: `0, 1, 4 some keys not written; ${DRY_RUN_AS_PLAN}`,
    page: 'snapshots.md#restore-selected-keys',
  },
  rescue: { codes: AS_REPLAY, page: 'back-up-and-recover.md#most-hosts-are-gone' },
  notify: { codes: AS_REPLAY, page: 'notify.md' },
  drill: { codes: AS_REPLAY, page: 'drill.md' },
  defrag: { codes: `0, 1; ${DRY_RUN_AS_PLAN}`, page: 'space.md', modes: { '--usage': { codes: '0, 1' } } },
  restart: { codes: AS_REPLAY, page: 'reboot.md' },
  upgrade: { codes: AS_REPLAY, page: 'runtimes.md' },
  uninstall: { codes: AS_REPLAY, page: 'uninstall.md' },
  completion: { codes: '0' },
};

const runNothing = async (): Promise<void> => undefined;

/** The page lists the options for logins once, outside the table. */
const isInTable = (option: Option): boolean =>
  !(option instanceof AnswerOption) && option.helpGroupHeading !== OPTION_GROUPS.access;

/** @throws Error if a command has no entry, or an entry names a flag that its command lacks */
export function renderCommandsTable(): string {
  const program = createProgram('', runNothing);
  const rows = program.commands.flatMap((command) => renderCommand(command, command.name()));
  return ['| Command | Description | Flags | Exit codes |', '|---|---|---|---|', ...rows].join('\n');
}

function renderCommand(command: Command, name: string): string[] {
  if (command.commands.length > 0)
    return command.commands.flatMap((each) => renderCommand(each, `${name} ${each.name()}`));
  const entry = ENTRIES[name];
  if (entry === undefined) throw new Error(`Add the exit codes of "${name}" to src/commands/docs.ts.`);
  const { modes = {} } = entry;

  const options = command.options.filter(isInTable);
  const required = options.filter(({ mandatory }) => mandatory);
  const optional = options.filter(({ mandatory, long = '' }) => !mandatory && !(long in modes));
  const usage = [name, ...command.registeredArguments.map(formatArgument), ...required.map(formatOption)].join(' ');

  const modeRows = Object.entries(modes).map(([flag, mode]) => {
    const option = options.find(({ long }) => long === flag);
    if (option === undefined) throw new Error(`"${name}" has no ${flag}. Correct src/commands/docs.ts.`);
    return renderRow(`${name} … ${formatOption(option)}`, option.description, [], mode);
  });
  return [renderRow(usage, command.summary(), optional, entry), ...modeRows];
}

function renderRow(usage: string, description: string, options: Option[], { codes, page }: Entry): string {
  const link = page === undefined ? '' : ` ([details](${page}))`;
  const flags = options.map((option) => `\`${formatOption(option)}\``).join(', ');
  return `| \`${usage}\` | ${description}${link} | ${flags} | ${codes} |`;
}

function formatArgument(argument: Argument): string {
  const word = `${argument.name().toUpperCase()}${argument.variadic ? ' …' : ''}`;
  return argument.required ? word : `[${word}]`;
}

/** `--out <file>` becomes `--out FILE`. */
function formatOption({ flags }: Option): string {
  const [flag, value] = flags.split(' ');
  if (value === undefined) return flags;
  return `${flag} ${value.replace(/[<>]/g, '').replace('...', ' …').toUpperCase()}`;
}
