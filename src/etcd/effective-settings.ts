/**
 * Resolves etcd's effective settings and their sources in etcd's order (etcdmain/config.go, pkg/flags): a configuration
 * file overrides flags and variables; without one, a flag overrides its variable, although etcd refuses to start with
 * both. Empty variables are ignored.
 */

import { isMap, isScalar, isSeq, LineCounter, type Node, parseDocument } from 'yaml';
import { t } from '../base/language.ts';
import { isNestedTooDeeply } from '../base/yaml-limits.ts';
import { isBooleanFlag, isConfigKey, isKnownFlag, listDefaults, SECTION_PREFIXES, toFlagName } from './known-flags.ts';
import { toFlagOfVariable, toVariableName } from './setting.ts';

/** Effective value of one etcd setting. */
export interface EffectiveSetting {
  /** etcd's flag name without dashes: `trusted-ca-file`. */
  flag: string;
  value: string;
  /** Source: "/etc/etcd/etcd.conf:12", "/etc/systemd/system/etcd.service.d/10.conf:3", "command line". */
  from: string;
  kind: 'flag' | 'environment' | 'config-file' | 'default';
  /** Overridden values, highest precedence first: a flag overrides a variable, --config-file overrides both. */
  hidden?: { value: string; from: string; kind: EffectiveSetting['kind'] }[];
  /** Value in the source now, if it changed after the process started. */
  onDisk?: { value: string; from: string };
}

/** A value and its source: "/etc/etcd/etcd.conf:12", "command line". */
export interface SourcedValue {
  value: string;
  from: string;
}

interface ConfigFile {
  path: string;
  text: string;
  modifiedAt?: number;
  /** For a part of a longer text, whose line numbers are reported. */
  rowsBefore?: number;
}

export interface LaunchInput {
  /** Arguments after the program name. */
  args: readonly SourcedValue[];
  /** ETCD_ variables. The last one of a name counts. */
  environment: readonly (SourcedValue & { name: string })[];
  /** Reads the configuration file named by a flag or variable; undefined if it is missing or unreadable. */
  configFile(path: string): ConfigFile | undefined;
  /** etcd's version, if known. */
  version?: string;
}

export interface EffectiveSettings {
  settings: EffectiveSetting[];
  /** Flags, variables and configuration keys that this etcd does not know. */
  unknown: { name: string; from: string }[];
  /** Set if a configuration file is named. `broken`: why etcd cannot read it. */
  configFile?: SourcedValue & { broken?: string; modifiedAt?: number };
  /** The first argument that is no flag. etcd refuses it. */
  strayArgument?: SourcedValue;
}

type SettingValue = Pick<EffectiveSetting, 'value' | 'from' | 'kind'>;

/**
 * Variables that are no settings, but are not reported as unknown: etcd or its launcher reads them, or Kubernetes sets
 * them for a service named etcd (ETCD_PORT, ETCD_SERVICE_HOST).
 */
const IGNORED_VARIABLES =
  /^ETCD_(UNSUPPORTED_ARCH|VERIFY|WIZARD_\w+|PORT(_\w+)?|SERVICE_(HOST|PORT)(_\w+)?|\w*PASSWORD\w*)$/;

/** Returns all given settings in their order, then the relevant defaults. */
export function resolveSettings(input: LaunchInput): EffectiveSettings {
  const { version } = input;
  const flags = parseFlags(input.args, version);
  const variables = parseVariables(input.environment, version);
  // The process sees the last variable of a name. An empty one is ignored, but still conflicts with its flag.
  for (const [flag, values] of variables.values)
    if (values.at(-1)?.value === '' && !flags.values.has(flag)) variables.values.delete(flag);
  const configPath = flags.values.get('config-file')?.at(-1) ?? variables.values.get('config-file')?.at(-1);
  const file = configPath === undefined ? undefined : input.configFile(configPath.value);
  const fileLayer = file === undefined ? undefined : parseConfigFile(file, version);
  // The layers are in order of precedence, lowest first.
  const layers = [variables.values, flags.values, fileLayer?.values];
  const names = new Set(layers.flatMap((layer) => [...(layer?.keys() ?? [])]));
  const settings = [...names].flatMap((flag): EffectiveSetting[] => {
    const candidates = layers.flatMap((layer) => layer?.get(flag) ?? []).toReversed();
    // A configuration file replaces all flags and variables, except the one that names it.
    const winner =
      configPath === undefined || flag === 'config-file' ? candidates[0] : fileLayer?.values.get(flag)?.at(-1);
    const hidden = candidates.filter((each) => each !== winner);
    return winner === undefined ? [] : [{ flag, ...winner, ...(hidden.length > 0 && { hidden }) }];
  });
  const givenValues = new Map(settings.map(({ flag, value }) => [flag, value]));
  const getValue = (flag: string) => givenValues.get(flag);
  const listValuesByPrecedence = (flag: string) => layers.flatMap((layer) => layer?.get(flag) ?? []).toReversed();
  const defaults = new Map(listDefaults(getValue, version, configPath !== undefined));
  // A flag or variable that the configuration file cancels without setting it is listed too, with its default or ''.
  // Such settings often surprise users.
  for (const flag of names) if (getValue(flag) === undefined && !defaults.has(flag)) defaults.set(flag, '');
  for (const [flag, value] of defaults) {
    if (getValue(flag) !== undefined) continue;
    const hidden = listValuesByPrecedence(flag);
    settings.push({ flag, value, from: t`etcd’s default`, kind: 'default', ...(hidden.length > 0 && { hidden }) });
  }
  return {
    settings,
    unknown: [...flags.unknown, ...(configPath === undefined ? variables.unknown : []), ...(fileLayer?.unknown ?? [])],
    configFile: configPath && {
      value: configPath.value,
      from: configPath.from,
      broken: file === undefined ? t`it is missing or unreadable` : fileLayer?.broken,
      modifiedAt: file?.modifiedAt,
    },
    ...(flags.stray && { strayArgument: flags.stray }),
  };
}

interface SettingsLayer {
  /** Values by flag, the last one counts. */
  values: Map<string, SettingValue[]>;
  unknown: EffectiveSettings['unknown'];
}

const createLayer = (): SettingsLayer => ({ values: new Map(), unknown: [] });
const addValue = ({ values }: SettingsLayer, flag: string, value: SettingValue): void =>
  void values.getOrInsert(flag, []).push(value);

/** Parses like Go's flag package: the first argument that is not a flag ends the flags. */
function parseFlags(
  args: readonly SourcedValue[],
  version: string | undefined,
): SettingsLayer & { stray?: SourcedValue } {
  const layer = createLayer();
  for (let at = 0; at < args.length; at++) {
    const word = args[at];
    const [, name, equals, inline = ''] = /^--?([^-=][^=]*)(=)?([\s\S]*)$/.exec(word?.value ?? '') ?? [];
    if (word === undefined || name === undefined) return { ...layer, stray: word };
    if (!isKnownFlag(name, version)) layer.unknown.push({ name: `--${name}`, from: word.from });
    let value = inline;
    // Without "=", a boolean flag means true, and any other flag takes the next argument.
    if (equals === undefined) value = isBooleanFlag(name) ? 'true' : (args[++at]?.value ?? '');
    addValue(layer, name, { value, from: word.from, kind: 'flag' });
  }
  return layer;
}

function parseVariables(environment: LaunchInput['environment'], version: string | undefined): SettingsLayer {
  const layer = createLayer();
  for (const { name, value, from } of environment) {
    if (!name.startsWith('ETCD_') || IGNORED_VARIABLES.test(name)) continue;
    const flag = toFlagOfVariable(name);
    if (toVariableName(flag) !== name || !isKnownFlag(flag, version)) layer.unknown.push({ name, from });
    else addValue(layer, flag, { value, from, kind: 'environment' });
  }
  return layer;
}

function parseConfigFile(
  { text, path: filePath, rowsBefore = 0 }: ConfigFile,
  version: string | undefined,
): SettingsLayer & { broken?: string } {
  if (isNestedTooDeeply(text)) return { ...createLayer(), broken: t`it is nested too deeply` };
  const lines = new LineCounter();
  const document = parseDocument(text, { lineCounter: lines, uniqueKeys: false, prettyErrors: false });
  const getLine = (offset: number) => rowsBefore + lines.linePos(offset).line;
  const problem = document.errors[0];
  if (problem !== undefined) return { ...createLayer(), broken: t`line ${getLine(problem.pos[0])}: ${problem.code}` };
  if (document.contents === null) return createLayer();
  if (!isMap(document.contents)) return { ...createLayer(), broken: t`it contains no "key: value" pairs` };
  const layer = createLayer();
  const visit = (node: unknown, parents: string[]): void => {
    if (!isMap(node)) return;
    const isTopLevel = parents.length === 0;
    for (const { key, value } of node.items) {
      const { name, fileOffset } = readYamlKey(key);
      const keyPath = [...parents, name];
      const from = `${filePath}:${getLine(fileOffset)}`;
      const [topKey = ''] = keyPath.map((each) => each.toLowerCase());
      const flag = isTopLevel ? topKey : toFlagName(topKey, name.toLowerCase());
      if (!isConfigKey(keyPath, version)) layer.unknown.push({ name: keyPath.join('.'), from });
      else if (isTopLevel && topKey in SECTION_PREFIXES) visit(value, keyPath);
      else if (isSettingValue(value))
        addValue(layer, flag, { value: formatYamlValue(value), from, kind: 'config-file' });
    }
  };
  visit(document.contents, []);
  return layer;
}

const readYamlKey = (key: unknown): { name: string; fileOffset: number } =>
  isScalar(key) ? { name: String(key.value), fileOffset: key.range?.[0] ?? 0 } : { name: '', fileOffset: 0 };

const isSettingValue = (node: unknown): node is Node | null => isScalar(node) || isSeq(node) || node === null;

function formatYamlValue(node: Node | null): string {
  if (isSeq(node)) return node.items.map((each) => (isScalar(each) ? String(each.value ?? '') : '')).join(',');
  return isScalar(node) ? String(node.value ?? '') : '';
}
