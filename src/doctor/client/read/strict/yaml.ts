/** Checks that a YAML file parses as a whole, and that its keys are ones that Prometheus, kubeadm or Patroni accept. */

import { t } from '../../../../base/language.ts';
import {
  checkSpelling,
  findMeant,
  noteGap,
  noteInvalidValue,
  noteLostSetting,
  noteMissing,
  noteNotAllowed,
  noteRefusal,
  noteUnknownName,
  rename,
  replace,
  toWords,
} from '../notes.ts';
import {
  findInText,
  getIndent,
  getOwnText,
  type Note,
  parseOnce,
  type Section,
  type Source,
  slice,
} from '../source.ts';
import { getChild, parseWhole, readYaml, type YamlNode } from '../yaml.ts';
import { checkLiteral } from './flags.ts';

export const describeInvalidYaml = (): string => t`This is not valid YAML. Check the indentation, quotes and brackets.`;

/** Reports a list item that is indented too far. That is valid YAML, but the item becomes part of the one above it. */
function checkListIndents(source: Source): Note[] {
  const items = readYaml(source).nodes.flatMap(({ values }) => values);
  return items.flatMap((item) => {
    // Matches an item of one word, such as "pi1:2379", that goes on with an indented "- " on the next line.
    const [, first, indent] = /^([\w/-]\S*\n)( +)- /.exec(slice(source, item)) ?? [];
    if (first === undefined || indent === undefined) return [];
    const start = item.start + first.length;
    const splices = replace({ start, end: start + indent.length + 1 }, `${getIndent(source, item.start)}-`);
    return noteRefusal(start, t`This line is indented too far.`, splices);
  });
}

/** Whether as many brackets close as open, and no line has exactly one quotation mark. */
const isBalanced = (text: string): boolean =>
  text.split(/[[{]/).length === text.split(/[\]}]/).length && !/^[^#'"\n]*['"][^'"\n]*$/m.test(text);

export const checkYaml = parseOnce((source): Note[] => {
  const [text, { start }] = [getOwnText(source), source.currentFile];
  const noBreakSpaces = [...text.matchAll(/^[ \u00a0-]{0,99}[\w.-]{1,99}:[ \u00a0]*/gm)].filter(([textBeforeValue]) =>
    textBeforeValue.includes('\u00a0'),
  );
  const error = parseWhole(source).flatMap(({ errors }) => errors)[0];
  if (noBreakSpaces.length > 0)
    return noBreakSpaces.map(({ 0: lead, index }) => {
      const range = { start: start + index, end: start + index + lead.length };
      const fact = t`This line has a no-break space instead of an ordinary one.`;
      const note = noteRefusal(range.start, fact, replace(range, lead.replaceAll('\u00a0', ' ')));
      return { ...note, words: t`Delete that space and type it again.` };
    });
  if (error === undefined) return checkListIndents(source);
  const at = start + Math.min(error.pos[0], text.trimEnd().length - 1);
  // The error is uncertain in a template, which is filled in first, or if other parsers accept the indentation.
  const isTemplate = /\{[{%]|^#!/.test(text);
  const isUncertain = isTemplate || (error.message.includes('sufficiently indented') && isBalanced(text));
  return [isUncertain ? noteGap(at, describeInvalidYaml()) : noteRefusal(at, describeInvalidYaml())];
});

/** The keys of each map, by its path. `[]` marks a list of such maps, or of plain values if it has no keys. */
type Schema = Record<string, string[]>;

/**
 * Checks a map and the maps below it. An unknown key is a fault if it is a typo or belongs elsewhere. Any other is only
 * reported as unchecked.
 */
function checkKeys(source: Source, map: YamlNode, path: string, schema: Schema): Note[] {
  const known = schema[path] ?? [];
  const repeated = map.repeated ? [noteRefusal(map.repeated.start, t`${map.repeated.name} is set twice.`)] : [];
  const notes = map.children.flatMap((child): Note | Note[] => {
    // The schema covers neither YAML's merge key nor Prometheus's many kinds of service discovery.
    if (child.key === '<<' || child.key.endsWith('_sd_configs')) return [];
    if (!known.includes(child.key)) {
      const isMisplaced = Object.values(schema).some((keys) => keys.includes(child.key));
      return checkSpelling(source, child, known) ?? (isMisplaced ? noteNotAllowed(child) : noteUnknownName(child));
    }
    const inner = `${path}/${child.key}`;
    // A key without a value is accepted in place of a map or a list.
    if (child.kind === 'scalar' && child.values[0]?.text === '') return [];
    if (inner in schema)
      return child.kind === 'map' ? checkKeys(source, child, inner, schema) : noteInvalidValue(child);
    if (!(`${inner}[]` in schema)) return [];
    if (child.kind !== 'list') return noteInvalidValue(child);
    return child.children.flatMap((item) => checkKeys(source, item, `${inner}[]`, schema));
  });
  return [...repeated, ...notes];
}

/** The keys that Prometheus accepts both in `global` and in a job. */
const SCRAPE = `scrape_interval scrape_timeout scrape_protocols body_size_limit sample_limit label_limit target_limit
  label_name_length_limit label_value_length_limit keep_dropped_targets metric_name_validation_scheme`;
const PROMETHEUS: Schema = {
  '': toWords(
    'global runtime rule_files scrape_config_files scrape_configs alerting remote_write remote_read otlp storage tracing',
  ),
  '/global': toWords(`${SCRAPE} evaluation_interval external_labels query_log_file rule_query_offset`),
  '/scrape_configs[]': toWords(`${SCRAPE} job_name metrics_path honor_labels honor_timestamps scheme params
    basic_auth authorization oauth2 bearer_token bearer_token_file follow_redirects enable_http2 enable_compression
    tls_config proxy_url no_proxy proxy_from_environment http_headers static_configs file_sd_configs relabel_configs
    metric_relabel_configs track_timestamps_staleness fallback_scrape_protocol`),
  '/scrape_configs[]/tls_config': toWords(`ca cert key ca_file cert_file key_file ca_ref cert_ref key_ref server_name
    insecure_skip_verify min_version max_version`),
  '/scrape_configs[]/static_configs[]': ['targets', 'labels'],
  '/scrape_configs[]/static_configs[]/targets[]': [],
};

export const checkPrometheus = parseOnce((source): Note[] => {
  const [root] = readYaml(source).roots;
  if (root?.kind === 'list')
    return root.children.flatMap((job) => checkKeys(source, job, '/scrape_configs[]', PROMETHEUS));
  // Only Prometheus's own file is checked. Jobs also occur in ConfigMaps, Helm values and the files of other agents.
  // The file is also its own if scrape_configs is misspelled, or indented below `global` by mistake.
  const isOwn =
    getChild(root, 'global.scrape_configs') ||
    root?.children.some(({ key }) => key === 'scrape_configs' || findMeant(key, ['scrape_configs']));
  return root && isOwn ? checkKeys(source, root, '', PROMETHEUS) : [];
});

const KUBEADM: Schema = {
  '': ['local', 'external'],
  '/external': toWords('endpoints httpEndpoints caFile certFile keyFile'),
};

export const checkKubeadm = parseOnce((source): Note[] =>
  readYaml(source).nodes.flatMap((map) => (map.key === 'etcd' ? checkKeys(source, map, '', KUBEADM) : [])),
);

/** Patroni ignores unknown keys, but does not start without these. */
const PATRONI_REQUIRED = toWords('scope name restapi postgresql');

const findEtcdSection = parseOnce((source) =>
  readYaml(source)
    .nodes.flatMap(({ children }) => children)
    .find(({ key }) => /^etcd3?$/.test(key)),
);

export function checkPatroni(source: Source, section: Section): Note[] {
  const [root] = readYaml(source).roots;
  if (root === undefined || section.style !== 'key') return [];
  const notes: Note[] = [];
  const has = (key: string) => section.fields.some((field) => field.key === key) || getChild(root, key) !== undefined;
  // Patroni uses the first store in alphabetical order, so these two win over etcd3.
  const other = has('etcd3') ? section.fields.find(({ key }) => key === 'consul' || key === 'etcd') : undefined;
  if (other !== undefined) {
    const note = noteLostSetting(other.start, t`Patroni uses the ${other.key} section and ignores etcd3.`);
    notes.push({ ...note, settingName: `${other.key}:`, words: t`Remove the ${other.key} section.` });
  }
  const isPatronisOwnFile = root.children.some(({ key }) => /^(?:scope|restapi|bootstrap)$/.test(key));
  const nested = findEtcdSection(source);
  if (isPatronisOwnFile && nested && !getChild(root, 'etcd3') && !getChild(root, 'etcd')) {
    const note = noteLostSetting(nested.start, t`${nested.key} is indented, so it belongs to the section above it.`);
    notes.push({ ...note, settingName: `${nested.key}:`, words: t`Move the section to the top level.` });
  }
  const addresses = section.fields.filter(({ key }) =>
    /^(?:restapi|postgresql)\.(?:listen|connect_address)$/.test(key),
  );
  // Reports stray quotes or a backslash that would become part of an address.
  notes.push(...addresses.flatMap((field) => checkLiteral(field, field.values[0])));
  // Missing sections are reported only for a file that looks complete. Otherwise other files or variables may supply
  // them.
  const isComplete =
    findInText(source, /^ +data_dir:/m) && findInText(source, /^ +connect_address:/m) && !source.launch;
  for (const name of isComplete ? ['restapi', 'postgresql'] : [])
    if (has(name) && !has(`${name}.listen`))
      notes.push({ ...noteMissing(root.start, `${name}.listen`), kind: 'unseen' });
  for (const name of ['etcd3', ...PATRONI_REQUIRED].filter((each) => !has(each))) {
    const typo = root.children.find(({ key }) => findMeant(key, [name]));
    if (typo) notes.push(rename(source, typo, name));
    else if (isComplete && name !== 'etcd3') notes.push({ ...noteMissing(root.start, name), kind: 'unseen' });
  }
  return notes;
}
