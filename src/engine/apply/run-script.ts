/** Runs a constant script on one host, logs its output and explains its failure. */

import { type ErrorDetails, WizardError } from '../../base/errors.ts';
import { t } from '../../base/language.ts';
import type { ExecInput } from '../../hosts/transport.ts';
import type { ApplyContext } from '../options.ts';
import { getTransport } from './context.ts';
import { splitLines } from './script-output.ts';

const EVIDENCE_LINES = 12;

/** @throws WizardError with `code` and `what` if the exit status is not 0 */
export async function runScript(
  context: ApplyContext,
  host: string,
  script: string,
  {
    args = [],
    input,
    onData,
    timeoutMs = 60_000,
    step,
    code = 'remote',
    what,
    explain,
    isProgress,
    next = [],
  }: {
    args?: readonly string[];
    input?: ExecInput;
    /** Gets standard output, which is then neither logged nor shown in an error. */
    onData?: (bytes: Buffer) => void;
    timeoutMs?: number;
    /** Names the step in logs and errors. */
    step: string;
    code?: 'install' | 'remote';
    /** What failed, as a clause for the error message. */
    what: string;
    /** Explains the failure from all output, in one sentence or with details that replace the general ones. */
    explain?: (output: string) => string | (ErrorDetails & { what: string }) | undefined;
    /** Reports the progress that a line shows. @returns true if the log needs no such line */
    isProgress?: (line: string) => boolean;
    /** Advice and commands for the user after a failure. */
    next?: string[];
  },
): Promise<void> {
  // From here on the host counts as changed, even if the script fails.
  context.touched.add(host);
  const result = await getTransport(context, host).exec(script, {
    args,
    input,
    onData,
    // An embedded cluster runs on this computer, as the user.
    privileged: context.embedded === undefined,
    timeoutMs,
    signal: context.signal,
    label: step,
    onLine: (line, stream) => {
      if (isProgress?.(line) || (onData && stream === 'stdout')) return;
      // Package managers redraw their progress on one line. As on a terminal, only its last state is shown.
      const text = line.trimEnd();
      context.emit({ type: 'log', host, stream, line: text.slice(text.lastIndexOf('\r') + 1) });
    },
  });
  if (result.code === 0) return;
  context.emit({ type: 'log', host, stream: 'stderr', line: t`(exit status ${result.code})` });
  const output = `${result.stdout.toString('utf8')}\n${result.stderr.toString('utf8')}`;
  // Lines that begin with @ are meant for `explain` and `isProgress`, not for the user.
  const lines = [...splitLines(result.stdout), ...splitLines(result.stderr)];
  const evidence = lines.filter((line) => !line.startsWith('@')).slice(-EVIDENCE_LINES);
  const explained = explain?.(output);
  const details = typeof explained === 'object' ? explained : { what, why: explained };
  throw new WizardError(code, `${host}: ${details.what}.`, { host, step, evidence, next, ...details });
}
