/** What sets the hosts of a list apart. Titles vary too much to list them all, so the values of every field are compared. */
import { isStateTitle, OUT_OF_USE, WORKING } from './evidence.ts';
import { findRole } from './groups.ts';
import { SMALLEST_CLUSTER } from './preselect.ts';
import { findField } from './titles.ts';
import type { Evidence } from './types.ts';
import { splitValues } from './words.ts';

type Values = Readonly<Record<string, string>>;

/** Titles that hold roles in some lists, and anything else in others. */
const ROLE_TITLES = ['type', 'machinetype', 'nodetype', 'tags', 'labels', 'purpose', 'function', 'services'];
const NOTE_TITLES = ['description', 'descr', 'comment', 'notes', 'note', 'device'];
const YES = /^(?:true|yes|y|x|1|✓|✔|✅)$/i;

/** @returns for each host, its groups and what else its values show */
export function compareRecords(hosts: readonly { record: Values; groups?: readonly string[] }[]): Evidence[] {
  const records = hosts.map(({ record }) => record);
  const hasChoice = records.length > SMALLEST_CLUSTER;
  const roleTitles = [...ROLE_TITLES, ...(hasChoice ? NOTE_TITLES : [])].filter((title) =>
    records.some((record) => listRoles(record, title).some((word) => findRole(word) !== 'server')),
  );
  const groups = hosts.map(({ record, groups: given = [] }) => [
    ...roleTitles.flatMap((title) => listRoles(record, title)),
    ...listFlaggedRoles(record),
    ...given,
  ]);
  const titles = [...new Set(records.flatMap(Object.keys))].slice(0, 100);
  const unknown = hasChoice ? titles.filter((title) => findField(title) === undefined) : [];
  const hasEtcd = groups.flat().some((name) => findRole(name) === 'etcd');
  const etcdTitle = (hasEtcd ? [] : unknown).find((title) => {
    const { length } = records.filter((record) => saysEtcd(record, title));
    return length >= SMALLEST_CLUSTER && length < records.length;
  });
  const hintTitle = unknown.find((title) => new Set(records.flatMap((each) => findHint(each, title) ?? [])).size > 1);
  const states = titles.filter(
    (title) => isStateTitle(title) && records.some((each) => WORKING.test(each[title] ?? '')),
  );
  return records.map((record, index) => {
    const isOffline =
      states.some((title) => record[title] && !WORKING.test(record[title])) ||
      (hasChoice && NOTE_TITLES.some((title) => OUT_OF_USE.test(record[title] ?? '')));
    return {
      groups: [...(etcdTitle && saysEtcd(record, etcdTitle) ? ['etcd'] : []), ...(groups[index] ?? [])],
      hint: hintTitle && findHint(record, hintTitle),
      ...(isOffline && { isOffline }),
    };
  });
}

/** In a free text, only a single word, or "etcd" at the start, is taken for a role. */
const listRoles = (record: Values, title: string): string[] =>
  splitValues((record[title] ?? '').replace(/control plane/i, 'control-plane'))
    .filter(
      (_, index, words) =>
        !NOTE_TITLES.includes(title) || words.length === 1 || (index === 0 && /etcd/i.test(words[0] ?? '')),
    )
    .filter((word) => /^[a-z_-]+$/i.test(word) && findRole(word) !== undefined);

/** `controlPlane: true`, or an x in the column "etcd". */
const listFlaggedRoles = (record: Values): string[] =>
  Object.entries(record).flatMap(([title, text]) =>
    YES.test(text) ? (/^(?:is)?(etcd|controlplane|master|worker)$/.exec(title)?.[1] ?? []) : [],
  );

/** A list may have a field named "constructor". */
const getText = (record: Values, title: string): string => (Object.hasOwn(record, title) && record[title]) || '';

/** `runs_etcd: true`, or "PostgreSQL + etcd". */
function saysEtcd(record: Values, title: string): boolean {
  const text = getText(record, title);
  if (/etcd(?!client|prox|backup)/.test(title)) return YES.test(text);
  return text.split(/[,;|+]/, 20).some((part) => findRole(part) === 'etcd');
}

const findHint = (record: Values, title: string): string | undefined => findRole(getText(record, title).slice(0, 100));
