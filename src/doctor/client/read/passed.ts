/**
 * For a program that is not in the table of clients, narrows the literals of its file down to those that really reach
 * it: a variable may be set again later, or never be exported. guess.ts reads the result.
 */
import { groupBy } from '../../../base/group.ts';
import { memoizeWeakly } from '../../../base/memoize.ts';
import { listContainers } from './containers.ts';
import { ADDRESS, CERTIFICATE_FILE, type Literal, listLiterals, PATH, SECRET, WORD_SETTING } from './literals.ts';
import { readCommands } from './manifests.ts';
import { indexRanges } from './range-index.ts';
import { guessRole, splitName } from './roles.ts';
import { readAssignments, readFlags } from './shell-syntax.ts';
import { contains, type Field, isInline, parseOnce, type Source, UNRESOLVED } from './source.ts';
import { isShellFile } from './strict/script.ts';
import { readUnit } from './unit.ts';

/** Matches the settings of an etcd server or its gRPC proxy, which must not be read as a client's. */
export const ETCD_SERVER =
  /(?:listen|advertise)[-_](?:client|peer)[-_]urls|initial[-_]cluster\b|ETCD_DATA_DIR|grpc-proxy/i;

/** `$NAME`, `${NAME}` or `$(NAME)`. Only Kubernetes allows dots and hyphens in a name. */
const REFERENCE = /\$(?<=(?:(?<assigned>[\w.-]+)(?:: |=)"?)?\$)(?:\((?<dotted>[\w.-]+)|\{?(?<plain>\w+))/g;

const listExpanded = parseOnce(({ text }) => {
  const names = new Set<string | undefined>();
  for (const { groups: { assigned, dotted, plain = dotted } = {} } of text.matchAll(REFERENCE))
    if (plain !== assigned) names.add(plain);
  return names;
});

/** Whether the text uses the variable, other than in NAME=$NAME. It then probably passes the value on as an argument. */
const isExpanded = (source: Source, { key }: Field): boolean => listExpanded(source).has(key);

/**
 * The literals (address-like and path-like values) of this file and of the variables that it loads, without those that
 * a later line replaces.
 */
export function listEffective(source: Source): Literal[] {
  // Pasted text may be an excerpt, so it does not show which lines take effect.
  if (!source.isVerbatimFile) return listLiterals(source);
  const { commands, variables, replaced: replacedRanges } = readCommands(source);
  const unit = readUnit(source);
  const isShell = unit !== undefined || isShellFile(source) || source.currentFile.path?.endsWith('.env');
  const launches = [...listContainers(source), ...commands.filter(({ container }) => container)];
  const loadedVariables = [...new Set([variables, ...new Set(launches.map((each) => each.variables))].flat())];
  const listVariablesAt = indexRanges(loadedVariables, (each) => [each]);
  const listReplacedAt = indexRanges(replacedRanges, (each) => [each]);
  return listLiterals(source).flatMap((literal) => {
    const lastOffset = literal.end - 1;
    const [variable] = listVariablesAt(lastOffset);
    if (variable === undefined) {
      // The source's text also has the files that this one loads. Of those, only the loaded variables count.
      const isInOwnFile = (unit?.files ?? [source]).some(({ currentFile }) => contains(currentFile, lastOffset));
      return isInOwnFile && !(isShell && listReplacedAt(lastOffset).length > 0) ? literal : [];
    }
    // The variable's note, such as a missing "export", matters only if the program has to get it from the environment.
    return { ...literal, note: isShell && !isExpanded(source, variable) ? variable.note : undefined };
  });
}

/** Whether a setting is named like etcd's address, and has a variable whose value is not known. */
export const isUnknownEndpoint = ({ name, text }: Literal): boolean =>
  UNRESOLVED.test(text) && /etcd.*(?:endpoint|url|host|server|addr)/i.test(name);

/** Keeps a flag or variable if it may be an etcd setting. Secrets and Docker's own options are dropped. */
const toLiteral = memoizeWeakly((field: Field): Literal | [] => {
  const text = field.values[0]?.text ?? '';
  if (SECRET.test(field.name) || /^(?:-[veuwp]|--(?:volume|mount|env|env-file|publish|user))$/.test(field.key))
    return [];
  // The name suggests a TLS file, but the value is no usable path: it is inline data, or has an unknown variable.
  const isUnusablePath = guessRole(field.name) !== undefined && (isInline(text) || UNRESOLVED.test(text));
  // A flag or variable has no enclosing blocks.
  const literal = { ...field, text, enclosingNames: '', isUnusablePath };
  const hasShape = [ADDRESS, CERTIFICATE_FILE, PATH].some((shape) => shape.test(text));
  return hasShape || isUnusablePath || isUnknownEndpoint(literal) || WORD_SETTING.test(splitName(field.name))
    ? literal
    : [];
});

/** Matches no flag: it is not known which flags of an unknown program take no value. */
const NO_SWITCHES = /^$/;

/** For each command or container that is given an address of etcd: its flags and variables, with their final values. */
export function listPassed(source: Source): Literal[][] {
  if (!source.isVerbatimFile) return [];
  const isShell = readUnit(source) !== undefined || isShellFile(source);
  const { commands } = readCommands(source);
  const withFlags = commands.filter(({ words }) => words.some(({ text }) => /^--?\w/.test(text)));
  const byContainer = groupBy(withFlags, ({ container }) => container);
  const containers = listContainers(source).map(({ variables, container }) => ({
    variables,
    words: byContainer.get(container)?.flatMap(({ words }) => words) ?? [],
  }));
  const byAddress = new Map<number, Literal[]>();
  for (const { variables, words } of isShell ? commands : containers) {
    const fields = [...readFlags(source, words, NO_SWITCHES), ...readAssignments(source, words)];
    if ([...fields, ...variables].some(({ key }) => ETCD_SERVER.test(key))) continue;
    // The last value of each variable, unless the command sets that variable itself.
    const last = new Map(variables.map((each) => [each.key, each]));
    for (const { key } of fields) last.delete(key);
    // A variable that the text expands probably reaches the program as an argument, and is among `fields` then.
    const inherited = [...last.values()].flatMap(toLiteral).filter((each) => !isExpanded(source, each));
    const literals = [...fields.flatMap(toLiteral), ...inherited];
    const address = literals.find(
      (each) => isUnknownEndpoint(each) || (ADDRESS.test(each.text) && /etcd|:2379\b/i.test(each.name + each.text)),
    );
    // Several commands may get the same address from one variable. The one with the most settings is kept.
    if (address && literals.length >= (byAddress.get(address.start)?.length ?? 0))
      byAddress.set(address.start, literals);
  }
  return [...byAddress.values()];
}
