/** Errors that keep a member from starting, found before its start: URLs, addresses, ports, binaries. Pure. */

import { t } from '../../base/language.ts';
import type { EffectiveSetting } from '../../etcd/effective-settings.ts';
import { stripBrackets } from '../../pki/hostname.ts';
import { normalizeIp } from '../../pki/ip.ts';
import type { Evidence, LogLine, MemberEvidence } from '../evidence.ts';
import {
  formatSetting,
  hasKnownSettings,
  isIpAddress,
  isLoopback,
  isReachableAt,
  isWildcardAddress,
  parseUrl,
  splitList,
  type UrlParts,
} from '../queries.ts';
import { ofMembers, type Rule } from './frame.ts';
import { hasReleaseBefore } from './releases.ts';

const LISTEN_FLAGS = ['listen-client-urls', 'listen-peer-urls', 'listen-metrics-urls'];
const URL_FLAGS = [...LISTEN_FLAGS, 'advertise-client-urls', 'initial-advertise-peer-urls', 'initial-cluster'];

interface ConfiguredUrl {
  url: string;
  /** Undefined for an invalid URL. */
  parts: UrlParts | undefined;
  setting: EffectiveSetting;
  member: MemberEvidence;
  /** "https://pi2.lan:2380 (listen-peer-urls, /etc/etcd/etcd.conf:1)" */
  shown: string;
}

/** @param find returns the rest of the sentence, or a sentence with values */
const ofUrls = (
  flags: readonly string[],
  find: (configured: ConfiguredUrl, evidence: Evidence) => string | { text: string; pid?: number } | undefined,
): Rule =>
  ofMembers((member, evidence) =>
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

const listUrls = ({ flag, value }: EffectiveSetting): string[] =>
  splitList(value).map((text) => (flag === 'initial-cluster' ? text.slice(text.indexOf('=') + 1) : text));

const WITHOUT_BRACKETS = /^[a-z]{2,10}:\/\/([0-9a-f]{0,4}(?::[0-9a-f]{0,4}){2,7}?)(?::\d{1,5})?\/?$/i;

export const detectIpv6WithoutBrackets = ofUrls(URL_FLAGS, ({ url }) =>
  WITHOUT_BRACKETS.test(url) ? t` has an IPv6 address without square brackets` : undefined,
);

/** types.NewURLs: scheme, host and port, no path. */
export const detectInvalidUrl = ofUrls(URL_FLAGS, ({ url, parts }) => {
  if (WITHOUT_BRACKETS.test(url) || /^unixs?:\/\//.test(url)) return undefined;
  if (parts === undefined) return t` is no URL`;
  if (!/^https?$/.test(parts.scheme)) return t` has the scheme ${parts.scheme}, but must have http or https`;
  if (parts.port === '') return t` has no port`;
  if (Number(parts.port) > 65_535) return t` has the port ${parts.port}, but the highest is 65535`;
  return /:\d+\/.+/.test(url) ? t` has a path` : undefined;
});

/** embed.Config.Validate (checkBindURLs), since 3.2: "expected IP in URL for binding". "localhost" is allowed. */
export const detectListenUrlWithName = ofUrls(LISTEN_FLAGS, ({ parts }, { lines }) =>
  parts === undefined || isIpAddress(parts.host) || parts.host === 'localhost' || hasReleaseBefore(lines, '3.2.0')
    ? undefined
    : t` has a name instead of an address`,
);

export const detectForeignListenAddress = ofUrls(LISTEN_FLAGS, ({ parts, member }) => {
  const { addresses, process, container } = member;
  // The addresses of a container network are not known before the container runs.
  if (parts === undefined || addresses.length === 0 || process !== undefined || container?.network) return undefined;
  if (!isIpAddress(parts.host) || isWildcardAddress(parts.host) || isLoopback(parts.host)) return undefined;
  if (addresses.some((each) => normalizeIp(stripBrackets(each)) === parts.host)) return undefined;
  return t`, but the host has only ${addresses.filter((each) => !isLoopback(each)).join(', ')}`;
});

/** Another program listens on etcd's port: seen on the host, or by a dial that succeeds while etcd is stopped. */
export const detectPortInUse = ofUrls(LISTEN_FLAGS, ({ url, parts: own, setting, member }, { dials }) => {
  const { name, host, facts, process, notRunning, container } = member;
  const parts = own && container?.network ? findPublished(own, container.network) : own;
  // A running etcd has its ports.
  if (parts === undefined || (process !== undefined && notRunning === undefined)) return undefined;
  const taken = dials.find((dial) => dial.to === name && !['dns', 'tcp'].includes(dial.stage) && isAt(dial.url, parts));
  if (taken !== undefined && notRunning !== undefined && host !== undefined && facts === undefined)
    return {
      text: t`${taken.url} accepts connections although etcd is not running: another program uses the port of ${formatSetting(setting)}`,
    };
  const holder = facts?.listeners.find(
    ({ port, address }) => String(port) === parts.port && isReachableAt(address, parts.host),
  );
  if (holder === undefined) return undefined;
  const { process: program = t`another program`, pid, address, port } = holder;
  const who = `${program}${pid === undefined ? '' : t` (process ${pid})`}`;
  return { text: t`${who} listens on ${address}:${port}, where ${setting.flag} has ${url}`, ...(pid && { pid }) };
});

/** The host's port for a container's listen URL; undefined if it is not published. */
function findPublished(
  url: UrlParts,
  { ports }: NonNullable<NonNullable<MemberEvidence['container']>['network']>,
): UrlParts | undefined {
  const outside = ports.find(({ inside }) => String(inside) === url.port)?.outside;
  return outside === undefined ? undefined : { ...url, host: '0.0.0.0', port: String(outside) };
}

/** Only an IP address: behind a name another host or a load balancer may answer. */
const isAt = (dialled: string, listening: UrlParts): boolean => {
  const at = parseUrl(dialled);
  return at?.port === listening.port && isIpAddress(at.host) && isReachableAt(listening.host, at.host);
};

const PRIVILEGED = 1024;
export const detectPrivilegedPort = ofUrls(LISTEN_FLAGS, ({ parts, member: { notRunning, process } }) => {
  const port = Number(parts?.port);
  const { user = 'root' } = process ?? notRunning ?? {};
  if (notRunning === undefined || !(port > 0 && port < PRIVILEGED) || user === 'root') return undefined;
  return t` has a port below ${PRIVILEGED}, but etcd runs as ${user}`;
});

/** systemd's exit code for a binary that it cannot execute. */
const EXEC_FAILED = 203;

export const detectWrongBinary = ofMembers(({ name, facts, notRunning }) => {
  if (facts === undefined || facts.etcd !== undefined) return undefined;
  const { etcdBroken: broken, kernelArch, userlandBits } = facts;
  if (broken !== undefined)
    return t`${broken.path} on ${name} does not run (${kernelArch}, ${userlandBits} bits): ${broken.output}`;
  if (notRunning?.exitCode !== EXEC_FAILED) return undefined;
  return t`${notRunning.manager} on ${name} cannot execute etcd (status ${EXEC_FAILED}), and no etcd was found there.`;
});

export const detectServiceRestarts = ofMembers(({ name, notRunning }) =>
  notRunning?.exitCode
    ? {
        certainty: 'likely',
        text: t`${notRunning.manager} on ${name}: ${notRunning.said} (exit code ${notRunning.exitCode}).`,
      }
    : undefined,
);

/** systemctl mask links the unit to /dev/null. */
export const detectMaskedUnit = ofMembers(({ name, notRunning, process }) => {
  const unit = /^systemd: (\S+)$/.exec(notRunning?.manager ?? '')?.[1];
  if (unit === undefined || process !== undefined || notRunning?.said !== 'masked') return undefined;
  return t`${unit} on ${name} is masked, so systemd does not start it. To undo that: systemctl unmask ${unit}.`;
});

/** The port was in use when the line was printed, but is free now. */
export function isPortFree({ members }: Evidence, { host, raw }: LogLine): boolean {
  const [, address = '', port = ''] =
    /listen tcp[46]? (\S{1,100}):(\d{1,5}): bind: address already in use/.exec(raw) ?? [];
  const { facts, process } = members.find(({ name }) => name === host) ?? {};
  if (port === '' || facts === undefined || process !== undefined) return false;
  return !facts.listeners.some((each) => String(each.port) === port && isReachableAt(each.address, address));
}
