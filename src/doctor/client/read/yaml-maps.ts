/**
 * The format for programs that are configured in YAML: a matching map is one connection, and the keys below it are its
 * fields.
 */

import { MAX_READ } from '../../../base/limits.ts';
import type { Field, Format, Section, SettingPair, Source } from './source.ts';
import type { YamlNode } from './yaml.ts';
import { readYaml } from './yaml.ts';
import { addYaml, overrideYaml } from './yaml-edit.ts';

/** How many levels below a map's own keys are read. */
const MAX_DEPTH = 3;

/** Lists the nodes below a map as fields with dotted keys, such as "etcd3.cacert". Items of lists have the key of their list. */
function flatten(node: YamlNode, prefix: string, depth: number, budget: { left: number }): Field[] {
  return node.children.flatMap((child) => {
    if (--budget.left < 0 || depth < 0 || (node.kind === 'list' && child.kind === 'scalar')) return [];
    const key = [prefix, child.key].filter(Boolean).join('.');
    const isInherited = Boolean(node.isInherited || child.aliasRange || child.isMerged);
    const field = { ...child, key, isInherited };
    return [field, ...flatten(field, key, depth - 1, budget)];
  });
}

/** The reverse of `flatten`: turns dotted keys into nested objects. */
function nest(settings: SettingPair[]): object {
  const root: Record<string, unknown> = {};
  for (const [path, value] of settings) {
    const keys = path.split('.');
    let parent = root;
    for (const key of keys.slice(0, -1)) {
      parent[key] ??= {};
      parent = parent[key] as typeof root;
    }
    parent[keys.at(-1) ?? ''] = value;
  }
  return root;
}

/**
 * One section for each map that `matches` accepts. Instead of true, it may return properties to set on that section.
 * @param quickTest a text that does not match it is not parsed
 */
export const yamlMaps =
  (quickTest: RegExp, matches: (map: YamlNode, source: Source) => boolean | Partial<Section>): Format =>
  (source) => {
    const sections: Section[] = [];
    for (const map of quickTest.test(source.text) ? readYaml(source).nodes : []) {
      const match = map.kind === 'map' && sections.length <= MAX_READ.connections && matches(map, source);
      if (match === false) continue;
      // Short children come first, since long ones that are not about etcd can use up the budget.
      const children = map.children.toSorted((a, b) => a.end - a.start - (b.end - b.start));
      const budget = { left: MAX_READ.yamlSettings };
      const fields = flatten({ ...map, children }, '', MAX_DEPTH, budget);
      if (budget.left < 0) source.exceeded.add('yamlSettings');
      sections.push({
        start: map.start,
        style: 'key',
        isYaml: true,
        fields,
        add: (settings) => addYaml(source, map, nest(settings)),
        override: (settings) => overrideYaml(source, map, nest(settings)),
        container: map.isInConfigMap ? { mounts: [] } : undefined,
        ...(match !== true && match),
      });
    }
    return sections;
  };
