/** Asks the doctor about a case through its command line, scores the answer, and carries out the fix. */
import { copyFile, mkdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { PassThrough, Readable } from 'node:stream';
import { text } from 'node:stream/consumers';
import { runCommandLine } from '../../../src/cli.ts';
import type { Finding } from '../../../src/doctor/types.ts';
import { run } from '../../setup/process.ts';
import { applyEdits } from '../client/apply-edits.ts';
import { addSpareFiles, type Case, type ClientRun } from './cases.ts';
import { PASSPHRASE } from './certificates.ts';
import { PATH } from './client.ts';
import { LIBRARIES } from './libraries.ts';

/** One command at a time: the working directory belongs to the process. */
let previous: Promise<unknown> = Promise.resolve();

/** Runs in this process, because starting the command thousands of times would take most of the run. */
function runDoctor(args: string[], { settings: { folder } }: Case, input = '') {
  const running = previous.then(async () => {
    const [stdout, stderr] = [new PassThrough(), new PassThrough()];
    const outputs = Promise.all([text(stdout), text(stderr)]);
    const streams = { stdin: Readable.from([input]) as never, stdout: stdout as never, stderr: stderr as never };
    const environment = { PATH, HOME: folder, LANG: 'C.UTF-8' };
    const cwd = process.cwd();
    process.chdir(folder);
    const { signal } = new AbortController();
    const code = await runCommandLine({ argv: ['doctor', ...args], environment, signal, ...streams }).finally(() =>
      process.chdir(cwd),
    );
    stdout.end();
    stderr.end();
    const [out, err] = await outputs;
    return { code, out, err };
  });
  previous = running.catch(() => undefined);
  return running;
}

export async function diagnose(args: string[], subject: Case, input?: string) {
  const { code, out, err } = await runDoctor([...args, '--json'], subject, input);
  const document: {
    findings?: Finding[];
    repairCommand?: string;
    client?: { verdict?: string; isGuessed?: boolean };
    gaps?: string[];
    verdict?: { isServed: boolean };
  } = code === 0 || code === 5 || code === 65 ? JSON.parse(out) : {};
  const { findings = [] } = document;
  const listed = findings.map(({ id, certainty }) => `${id} (${certainty})`).join(', ');
  const got = listed || (code === 0 ? 'nothing' : `exit ${code} ${(err || out).trim().slice(0, 200)}`);
  // A library is never said to work, because the doctor does not run it. "✓ These settings connect" is an all-clear.
  const connects = document.client?.isGuessed && document.verdict?.isServed && document.gaps?.length === 0;
  const verdict = connects ? 'works' : document.client?.verdict;
  return { code, findings, verdict, repairCommand: document.repairCommand, got };
}

const isRight = ({ member: { fault }, client }: Case, { id }: Finding): boolean =>
  id === fault.cause || id === client.otherCauses?.[fault.id];

export interface Score<Grade extends string> {
  grade: Grade;
  got: string;
}

/** `undecided`: the true cause is among the possible ones. `missed`: only other causes are possible. */
export type Grade = 'right' | 'undecided' | 'missed' | 'unknown' | 'wrong';

function grade(subject: Case, findings: Finding[]): Grade {
  const [first] = findings;
  if (first === undefined) return 'unknown';
  if (first.certainty !== 'possible') return isRight(subject, first) ? 'right' : 'wrong';
  return findings.some((finding) => isRight(subject, finding)) ? 'undecided' : 'missed';
}

export async function scoreConfiguration(subject: Case): Promise<Score<Grade>> {
  const { code, findings, got } = await diagnose(['--client', subject.file], subject);
  return { grade: code === 5 ? grade(subject, findings) : 'unknown', got };
}

export async function scoreControl(subject: Case): Promise<Score<'clean' | 'finding'>> {
  const { code, findings, got } = await diagnose(['--client', subject.file], subject);
  return { grade: code === 0 && findings.length === 0 ? 'clean' : 'finding', got };
}

export interface TextScore extends Score<Grade> {
  /** The answer offers exactly one command of the doctor, the same as in its JSON, and that checks the failing host. */
  hasNextStep: boolean;
}

export async function scoreText(subject: Case, pasted: string): Promise<TextScore> {
  const { findings, repairCommand, got } = await diagnose(['--explain', '-'], subject, pasted);
  const { out } = await runDoctor(['--explain', '-'], subject, pasted);
  const offered = out.match(/etcd-wizard doctor.*/g) ?? [];
  const hasNextStep = offered.length === 1 && offered[0] === repairCommand && / --ssh \S+ --fix$/.test(offered[0]);
  return { grade: grade(subject, findings), got: `${got}; next: ${offered.join(' | ')}`, hasNextStep };
}

export interface FixScore extends Score<'works' | 'fails' | 'words'> {
  /** The doctor's default output. */
  shown: string;
  /** It has at most 8 lines, and every command and edit. */
  isShownInFull: boolean;
}

/** @param rerun runs the client again, after these commands */
export async function scoreFix(subject: Case, rerun: (commands: string) => Promise<ClientRun>): Promise<FixScore> {
  await addSpareFiles(subject);
  const { findings, got } = await diagnose(['--client', subject.file], subject);
  const { out: shown } = await runDoctor(['--client', subject.file], subject);
  const { commands = [], edits = [], words = [] } = findings[0]?.fix ?? {};
  const steps = [...commands, ...edits.map(({ text, old = '' }) => text.trim() || old.trim())];
  const isShownInFull = shown.trimEnd().split('\n').length <= 8 && steps.every((step) => shown.includes(step));
  const conclude = (grade: FixScore['grade'], got: string): FixScore => ({ grade, got, shown, isShownInFull });
  if (findings.length === 0) return conclude('fails', got);
  // No case has the CA's key, so the user would have to fill in its path.
  const needsCaKey = commands.some((each) => each.includes('-CAkey CAKEY'));
  if (steps.length === 0 || needsCaKey) return conclude('words', words.join(' '));
  const change = JSON.stringify({ commands, edits });
  for (const command of commands) {
    // Without a terminal, openssl reads the passphrase from standard input.
    const options = { cwd: subject.settings.folder, input: `${PASSPHRASE}\n` };
    const { code, stderr } = await run('setsid', ['--wait', 'sh', '-c', command], options);
    if (code !== 0) return conclude('fails', `${command}: exit ${code}\n${stderr}`);
  }
  try {
    await writeFile(subject.file, applyEdits(await readFile(subject.file, 'utf8'), edits));
  } catch (error) {
    return conclude('fails', `${change}: ${error}`);
  }
  const { works, output } = await rerun(commands.join('\n'));
  return works ? conclude('works', change) : conclude('fails', `${change}\n${output}`);
}

/** `out-of-reach`: source code has to change. */
export type RepairScore = Score<'works' | 'fails' | 'out-of-reach'>;

export async function runRepair({ member, ...subject }: Case): Promise<string> {
  const { certificates } = member;
  // As openssl and cfssl leave them: the CA's key beside its certificate.
  const folder = `${subject.settings.folder}-ca`;
  await mkdir(folder, { recursive: true });
  await copyFile(await certificates.findCa('root'), join(folder, 'ca.pem'));
  await copyFile(await certificates.findRootKey(), join(folder, 'ca-key.pem'));
  const args = ['--client', subject.file, '--fix', '--yes', '--ca-key', join(folder, 'ca-key.pem')];
  const first = await runDoctor(args, { member, ...subject });
  // The owner knows this client, and agrees to the identity that the doctor asks about.
  const [, asked] = /To agree:\s+etcd-wizard .* --replace (\S+)/.exec(first.out) ?? [];
  const { code, out, err } = asked ? await runDoctor([...args, '--replace', asked], { member, ...subject }) : first;
  return `exit ${code}\n${err}${out}`;
}

/** `doctor --client … --fix` without a profile, with the CA's key and no spare files, and with the owner's answers. */
export async function scoreRepair(subject: Case, rerun: () => Promise<ClientRun>): Promise<RepairScore> {
  const got = await runRepair(subject);
  const { works, output } = await rerun();
  if (works) return { grade: 'works', got };
  const isInCode = LIBRARIES.includes(subject.client) && /does not edit source code/.test(got);
  return { grade: isInCode ? 'out-of-reach' : 'fails', got: `${got}\n${output}` };
}
