import { MAX_READ } from '../../../base/limits.ts';
import { readCommands } from './manifests.ts';
import type { Source } from './source.ts';
import { isScript, isShellFile } from './strict/script.ts';
import { readUnit } from './unit.ts';

/** Records the limits that the shell reader has reached. It tries every text, so only scripts and their kin count. */
export function recordShellLimits(source: Source): void {
  const isEnvironmentFile = source.currentFile.path?.endsWith('.env');
  if (!isScript(source) && !isShellFile(source) && !isEnvironmentFile && readUnit(source) === undefined) return;
  const { exceeded } = source;
  const { commands, variables, outline } = readCommands(source);
  const sourcing = outline.statements.filter(({ words }) => words[0] === '.' || words[0] === 'source');
  if (outline.isTooDeep) exceeded.add('shellLevels');
  if (variables.length > MAX_READ.shellVariables) exceeded.add('shellVariables');
  if (commands.some(({ words }) => words.length >= MAX_READ.shellWords)) exceeded.add('shellWords');
  if (sourcing.length > MAX_READ.sourcedFiles) exceeded.add('sourcedFiles');
}
