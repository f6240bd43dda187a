/** The URLs that a member is configured to listen on. */

import type { EffectiveSetting } from '../../etcd/effective-settings.ts';
import type { Check } from '../causes/types.ts';
import type { Evidence, LogLine, MemberEvidence } from '../evidence.ts';
import { hasKnownSettings, isReachableAt, parseUrl, splitList, type UrlParts } from '../queries.ts';
import { forEachMember } from './helpers.ts';

export const LISTEN_FLAGS = ['listen-client-urls', 'listen-peer-urls', 'listen-metrics-urls'];

interface ConfiguredUrl {
  url: string;
  /** Undefined for an invalid URL. */
  parts: UrlParts | undefined;
  setting: EffectiveSetting;
  member: MemberEvidence;
  /** The URL with its origin, for messages: "https://pi2.lan:2380 (listen-peer-urls, /etc/etcd/etcd.conf:1)". */
  shown: string;
}

/**
 * Builds a check that runs on each URL in the given flags, unless a flag has etcd's default.
 * @param find returns a text that is appended to `shown`, or an object with the whole text
 */
export const forEachUrl = (
  flags: readonly string[],
  find: (configured: ConfiguredUrl, evidence: Evidence) => string | { text: string; pid?: number } | undefined,
): Check =>
  forEachMember((member, evidence) =>
    hasKnownSettings(member)
      ? member.settings
          .filter(({ flag, kind }) => flags.includes(flag) && kind !== 'default')
          .flatMap((setting) =>
            listUrls(setting).flatMap((url) => {
              const shown = `${url} (${setting.flag}, ${setting.from})`;
              const found = find({ url, parts: parseUrl(url), setting, member, shown }, evidence);
              if (found === undefined) return [];
              const { text, pid } = typeof found === 'string' ? { text: `${shown}${found}`, pid: undefined } : found;
              const address = url.replace(/^[a-z]+:\/\//i, '').replace(/\/$/, '');
              const values = { url, address, ...(pid !== undefined && { pid: String(pid) }) };
              return { text: `${member.name}: ${text}.`, values };
            }),
          )
      : undefined,
  );

/** The URLs in a setting. Those of --initial-cluster follow "NAME=". */
const listUrls = ({ flag, value }: EffectiveSetting): string[] =>
  splitList(value).map((text) => (flag === 'initial-cluster' ? text.slice(text.indexOf('=') + 1) : text));

/** Whether the port in an "address already in use" line is free now, according to the host's current listeners. */
export function isPortFree({ members }: Evidence, { host, raw }: LogLine): boolean {
  const [, address = '', port = ''] =
    /listen tcp[46]? (\S{1,100}):(\d{1,5}): bind: address already in use/.exec(raw) ?? [];
  const { facts, process } = members.find(({ name }) => name === host) ?? {};
  if (port === '' || facts === undefined || process !== undefined) return false;
  return !facts.listeners.some((each) => String(each.port) === port && isReachableAt(each.address, address));
}
