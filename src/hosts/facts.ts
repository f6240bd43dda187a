/** Gathers the facts of a host for plans and diagnoses, in one round trip and without writing anything. */

import { WizardError } from '../base/errors.ts';
import type { FactQuestions, HostFacts, Privilege } from '../base/facts.ts';
import { t } from '../base/language.ts';
import { splitContents } from './facts-contents.ts';
import { type FactRecord, parseClock, parseFactReport } from './facts-lines.ts';
import { parseFacts } from './facts-parse.ts';
import { prepareTls } from './prepare.ts';
import { createLostInputError, isInputLost } from './privilege.ts';
import BOOT from './scripts/boot.sh';
import { scriptThenInput } from './scripts/boot.ts';
import { FACTS_SCRIPT } from './scripts/facts.ts';
import FACTS_AS_ROOT_SCRIPT from './scripts/facts-as-root.sh';
import { withFixedPath } from './scripts/path.ts';
import type { ExecResult, Transport } from './transport.ts';

/** The script takes about a second, on slow hosts a few. Its name lookups give up after ten. */
const FACTS_TIMEOUT_MS = 30_000;

const NO_QUESTIONS: FactQuestions = {
  files: [],
  secrets: [],
  publicKeys: false,
  dataDirs: [],
  mounts: [],
  names: [],
  services: [],
};

interface GatherOptions {
  signal?: AbortSignal;
  /** Called when the host's output starts, well before it is complete. */
  onBegun?: () => void;
}

export interface HostReport {
  facts: HostFacts;
  /** The script's raw records. If `discover` was asked for, the doctor finds the host's etcd instances in them. */
  records: FactRecord[];
}

/** Lets the facts script share a sudo call with other scripts (see batch.ts). */
export const announceFacts = (transport: Transport): void =>
  transport.announce?.([{ script: BOOT, loadedScript: FACTS_SCRIPT }]);

export const gatherFacts = async (...parameters: Parameters<typeof inspectHost>): Promise<HostFacts> =>
  (await inspectHost(...parameters)).facts;

/**
 * Runs the facts script as root if possible, and sets `transport.privilege`. A sudo password takes a second round trip. If the
 * transport's privilege is already `none`, as for the `try` command, the script runs as the current user.
 * @param asked what to gather. `separately` reads the files one by one
 * @throws WizardError `remote` for an invalid answer, `privilege` if sudo refuses, and errors of `exec`
 */
export async function inspectHost(
  transport: Transport,
  asked: Partial<FactQuestions> & { separately?: true },
  { signal, onBegun }: GatherOptions = {},
): Promise<HostReport> {
  const { host } = transport;
  const questions = { ...NO_QUESTIONS, ...asked };
  // On standard input: a command has to fit into one SSH packet, of which servers need to accept only 35,000 bytes.
  const input = scriptThenInput(FACTS_SCRIPT, encodeQuestions(questions));
  const options = { input, signal, timeoutMs: FACTS_TIMEOUT_MS, label: STEP };
  const sentAt = Date.now();
  // The clock is the first line of the output. Its arrival ends the measured round trip.
  let clockArrivedAt: number | undefined;
  const onLine = (line: string) => {
    if (clockArrivedAt !== undefined || !line.startsWith('@etcd-wizard-clock ')) return;
    clockArrivedAt = Date.now();
    onBegun?.();
  };
  // The local transport has no prompt for a sudo password, so the facts of the current user have to do.
  const canAskPassword = transport.kind !== 'local';
  // The wrapper's modes: `plain` never becomes root. `auto` and `ask` do so if that needs no password. If sudo needs one,
  // `ask` skips the report, because the script runs again below.
  const elevation = canAskPassword ? 'ask' : 'auto';
  const mode = transport.privilege === 'none' ? 'plain' : elevation;
  // Node's slow TLS setup is done while the host runs the script.
  prepareTls();
  const firstResult = await transport.exec(FACTS_AS_ROOT_SCRIPT, {
    ...options,
    // BOOT is the short loader that reads the facts script from standard input. The second form is for sudo and doas.
    args: [mode, BOOT, withFixedPath(BOOT)],
    onLine,
  });
  const text = firstResult.stdout.toString();
  const report = parseFactReport(text);
  const clock = parseClock(text);
  if (report.uid === undefined || report.user === undefined || clock === undefined || !report.complete)
    throw createAnswerError(host, firstResult);
  const { uid, user } = report;
  const privilege = transport.privilege === 'none' && uid !== 0 ? 'none' : toPrivilege(report.privilege);
  transport.privilege = privilege;

  const returnedAt = clockArrivedAt ?? sentAt + firstResult.elapsedMs;
  const roundTripMiddle = (sentAt + returnedAt) / 2;
  const measuredClock = {
    skewMs: Math.round(clock.epochMs - roundTripMiddle),
    errorMs: Math.ceil((returnedAt - sentAt) / 2 + clock.resolutionMs),
  };
  const context = {
    host,
    questions,
    user,
    uid,
    privilege,
    clock: measuredClock,
    isThisComputer: transport.isThisComputer,
  };
  const toHostReport = async (rawRecords: readonly FactRecord[], hostNow: number): Promise<HostReport> => {
    const records = asked.separately ? [...rawRecords] : splitContents(rawRecords);
    // A file changed while the host read all files in one piece. The second attempt reads them one by one.
    if (records === undefined) return inspectHost(transport, { ...asked, separately: true }, { signal });
    const facts = parseFacts(records, { ...context, hostNow });
    // The address from which this computer connects is needed only for advice on firewall rules.
    if (facts.firewall) facts.sshClient = /^@etcd-wizard-client ([\da-f.:]+)$/m.exec(text)?.[1];
    transport.init = facts.init;
    return { facts, records };
  };
  if (privilege !== 'sudo-password' || !canAskPassword) return toHostReport(report.records, clock.epochMs);
  // sudo needs a password, so the script runs again as root. Announcing it lets it share the sudo call that checks the
  // password.
  announceFacts(transport);
  const rootResult = await transport.exec(BOOT, {
    ...options,
    privileged: true,
  });
  const rootReport = parseFactReport(rootResult.stdout.toString());
  if (rootReport.records.length === 0) throw createPrivilegeError(host, user, rootResult);
  if (!rootReport.complete) throw createAnswerError(host, rootResult);
  const hostNow = clock.epochMs + (Date.now() - returnedAt);
  return toHostReport(rootReport.records, hostNow);
}

const PATH_QUESTIONS = [
  'files',
  'secrets',
  'paths',
  'programs',
  'replaced',
  'dataDirs',
  'configurations',
  'mounts',
  'manifests',
];

/**
 * Writes one line `KIND<tab>VALUE` for each value, such as "files<tab>/etc/hosts". A true switch has the value "yes".
 * @throws WizardError `bad-input` for values that do not fit into a line
 */
function encodeQuestions(questions: FactQuestions): Buffer {
  const { files, secrets } = questions;
  const all = { ...questions, files: files.filter((path) => !secrets.includes(path)) };
  const lines = Object.entries(all).flatMap(([kind, asked]: [string, boolean | string[]]) => {
    const values = Array.isArray(asked) ? [...new Set(asked)] : asked ? ['yes'] : [];
    const pattern = PATH_QUESTIONS.includes(kind) ? /^\/[^\p{Cc}\\]*$/u : /^[A-Za-z0-9_:][A-Za-z0-9_.@:-]*$/;
    const invalid = values.find((value) => !pattern.test(value));
    if (invalid !== undefined) throw new WizardError('bad-input', t`Cannot query ${JSON.stringify(invalid)} (${kind})`);
    return values.map((value) => `${kind}\t${value}\n`);
  });
  return Buffer.from(`${lines.join('')}end\t\n`);
}

function toPrivilege(text: string | undefined): Privilege {
  return text === 'root' || text === 'sudo' || text === 'sudo-password' || text === 'doas' ? text : 'none';
}

const STEP = t`gather facts`;

function createPrivilegeError(host: string, user: string, { code, stderr }: ExecResult): WizardError {
  if (isInputLost(code, stderr.toString())) return createLostInputError(host, user);
  return new WizardError('privilege', t`${user} is not allowed to run commands as root on this host`, {
    host,
    step: STEP,
    why: stderr.toString().trim().split('\n').at(-1),
    next: [t`Allow ${user} to use sudo, or set a different user for this host in the profile (ssh.user).`],
  });
}

function createAnswerError(host: string, { stdout, stderr, code }: ExecResult): WizardError {
  const lines = (buffer: Buffer) =>
    buffer
      .toString()
      .split('\n')
      .filter((line) => line.trim() !== '')
      .slice(-5);
  return new WizardError('remote', t`The host does not appear to be a Linux host with a POSIX shell.`, {
    host,
    step: STEP,
    why:
      code === null || code === undefined
        ? t`The fact-gathering script ended early with no exit status.`
        : t`The fact-gathering script exited early with status ${code}.`,
    next: [t`Log in manually and check that "sh -c id" prints the user ID.`],
    evidence: [...lines(stderr), ...lines(stdout)],
  });
}
