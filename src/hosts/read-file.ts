/** Reads one small file, without the cost of gathering facts. */
import { WizardError } from '../base/errors.ts';
import { t } from '../base/language.ts';
import type { ExecOptions, Transport } from './transport.ts';

const MISSING = 1;
const SCRIPT = `[ -f "$1" ] || exit ${MISSING}; cat -- "$1" || exit 2`;

/** @returns undefined if there is no such file @throws WizardError */
export async function readHostFile(
  transport: Transport,
  path: string,
  options: Omit<ExecOptions, 'args'>,
): Promise<string | undefined> {
  const { code, stdout, stderr } = await transport.exec(SCRIPT, { timeoutMs: 30_000, ...options, args: [path] });
  if (code === 0) return stdout.toString();
  if (code === MISSING) return undefined;
  throw new WizardError('remote', t`Could not inspect ${transport.host}.`, { why: `${stderr}` });
}
