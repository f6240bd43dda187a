/** Settings that a text shows, and that etcd does not use, or not as they were meant. Pure. */
import { formatList } from '../../base/format.ts';
import { t } from '../../base/language.ts';
import { unique } from '../../base/unique.ts';
import type { EffectiveSetting } from '../../etcd/effective-settings.ts';
import { isConfigKey } from '../../etcd/known-flags.ts';
import { compareVersions } from '../../etcd/versions.ts';
import { quoteLine } from '../engine/patterns.ts';
import type { LogLine } from '../evidence.ts';
import { isLoopback, parseUrl } from '../queries.ts';
import { ifContainer, type Steps } from '../types.ts';
import { inText, type Rule, type Sign } from './frame.ts';
import { findRunningRelease } from './releases.ts';

/** How etcd says at its start that it uses its default. */
const DEFAULTS: Readonly<Record<string, RegExp>> = {
  'data-dir': /no data-dir provided, using default|'data-dir' was empty; using default/,
  name: /\bname = default$|"name":"default"/,
  'listen-client-urls':
    /listening for client requests on (?:http:\/\/)?(?:localhost|127\.0\.0\.1):2379|"listen-client-urls":\["http:\/\/localhost:2379"\]/,
  'listen-peer-urls': /listening for peers on http:\/\/localhost:2380|"listen-peer-urls":\["http:\/\/localhost:2380"\]/,
};

const isLocalUrl = (url: string): boolean => isLoopback(parseUrl(url)?.host ?? '');
/** Whether the value is another one than etcd’s default. */
const isOwnValue = ({ flag, value }: EffectiveSetting): boolean =>
  value !== '' && (flag.endsWith('-urls') ? !value.split(',').some(isLocalUrl) : value !== 'default');

const CONFIG_VARIABLE =
  /environment variable ETCD_CONFIG_FILE=(?<file>[^\s"'*]+)|\bETCD_CONFIG_FILE\b["']?\s*[=:]\s*["']?(?<set>\/[^\s"'*]+)/;
const READS_FILE = /Loading server configuration|\betcd (?:--?\S+ )*--?config-file[= ]\S/;

/** etcd 3.4 was the first to read the file that the variable names. */
function findIgnoredFile(
  lines: readonly LogLine[],
  release: string | undefined,
): { line: LogLine; file: string } | undefined {
  if (release === undefined || compareVersions(release, '3.4.0') >= 0) return undefined;
  if (lines.some(({ raw, isProse }) => isProse !== true && READS_FILE.test(raw))) return undefined;
  return lines.flatMap((line) => {
    const { file, set } = CONFIG_VARIABLE.exec(line.raw)?.groups ?? {};
    const named = file ?? set;
    return named === undefined ? [] : { line, file: named };
  })[0];
}

const STEPS: Readonly<Record<'environment' | 'config-file' | 'flag', Steps>> = {
  environment: {
    words: [
      t`Have the service read that file: in a systemd unit, add EnvironmentFile= with its path under [Service].`,
      ifContainer(t`For a container, use --env-file, or env_file in a Compose file.`),
      t`Then have systemd read the unit, and start etcd again. Its first lines name what it uses.`,
    ],
    commands: [
      ({ select }) => select('EnvironmentFiles', 'Environment'),
      ({ reload }) => reload,
      ({ restart }) => restart,
    ],
  },
  'config-file': {
    words: t`etcd reads no configuration file by itself: start it with --config-file and the path of yours. It then ignores all other flags and variables.`,
    commands: [({ settings }) => settings, ({ reload }) => reload, ({ restart }) => restart],
  },
  flag: { words: '…' },
};

/** Settings that a text shows, and that etcd does not use, as its own log says. */
export const detectUnreadSettings: Rule = inText((evidence) => {
  const { lines, members } = evidence;
  const effects = lines.filter(({ raw }) => Object.values(DEFAULTS).some((pattern) => pattern.test(raw)));
  const release = findRunningRelease(evidence);
  const ignored = findIgnoredFile(lines, release);
  if (ignored !== undefined)
    return {
      title: t`etcd ${release ?? ''} does not read the file that ETCD_CONFIG_FILE names`,
      text: [quoteLine(ignored.line), ...effects.slice(0, 1).map(quoteLine)],
      values: { file: ignored.file },
      lines: [ignored.line, ...effects],
      words: t`Before 3.4 etcd accepts this variable and ignores the file, so all of its settings are missing. Start it with the flag --config-file={file}, or use etcd 3.4 or later.`,
      commands: [({ settings }) => settings, ({ restart }) => restart],
    };
  const [member, ...others] = members.filter(({ settings }) => settings.length > 0);
  if (member === undefined || others.length > 0) return [];
  const unread = member.settings.filter(
    (each) => isOwnValue(each) && effects.some(({ raw }) => DEFAULTS[each.flag]?.test(raw)),
  );
  const kind = unread[0]?.kind;
  if (kind === undefined || kind === 'default') return [];
  return {
    title: t`etcd does not use the settings that the text shows, but its defaults`,
    text: [
      t`The settings have ${formatList(unread.map(({ flag, value }) => `${flag}=${value}`))}, and etcd says that it uses its defaults.`,
      ...effects.slice(0, 2).map(quoteLine),
    ],
    hosts: [member.name],
    lines: effects,
    ...STEPS[kind],
  };
});

const OLD_ADDRESS = /\betcd\b(?!ctl).*\s--?addr[= ]["']?(?<address>[^\s"']+)/;
const LISTENS = /\s--?(?:listen-client-urls|bind-addr)[= ]/;
const IS_SECOND = /\betcd:v?2\.|\betcd[- ]v?2\.\d|listening for client requests on http:\/\/localhost/;
const REFUSED = /refused|not reachable|501:|cannot sync|unavailable|failed to connect|Empty reply/i;

/** In etcd 0.4 --addr was also the address to listen on. Since 2.0 it is only announced. */
export const detectOldAddress: Rule = inText(({ lines }) => {
  const typed = lines.filter(({ raw }) => OLD_ADDRESS.test(raw) && !LISTENS.test(raw) && !/\betcd:v?0\./.test(raw));
  const refused = lines.filter(({ raw, isOwn }) => isOwn !== true && REFUSED.test(raw));
  const [command] = typed;
  if (command === undefined || refused.length === 0) return [];
  if (!lines.some(({ raw }) => IS_SECOND.test(raw))) return [];
  return {
    title: t`etcd listens on localhost alone: since 2.0, --addr only tells others an address`,
    text: [command, ...refused.slice(0, 1)].map(quoteLine),
    lines: refused,
    words: t`Leave --addr out, and start etcd with --listen-client-urls=http://0.0.0.0:2379,http://0.0.0.0:4001 and --advertise-client-urls=http://ADDRESS:2379,http://ADDRESS:4001. ADDRESS is what clients reach: of a container, that of its host, with both ports published.`,
  };
});

const OF_TLS = /^(?<peer>peer-)?(?<key>cert-file|key-file|trusted-ca-file|client-cert-auth|auto-tls)$/;
/** What follows from ignored files. */
const EFFECT = /KeyFile and CertFile are not presented|TLS key\/cert \(--cert-file, --key-file\) must be provided/;

function correct(name: string): string | undefined {
  const [section = '', key] = name.split('.');
  const { peer, key: plain } = OF_TLS.exec(key ?? section)?.groups ?? {};
  if (plain !== undefined && key !== undefined && peer !== undefined)
    return t`Under ${section} write ${plain} in the place of ${key}.`;
  if (plain !== undefined && key === undefined)
    return peer === undefined
      ? t`Move ${name} under client-transport-security.`
      : t`Move ${name} under peer-transport-security, and write ${plain} there.`;
  const hyphens = section.replaceAll('_', '-').toLowerCase();
  if (key !== undefined || hyphens === section || !isConfigKey([hyphens], undefined)) return undefined;
  return t`Write ${hyphens} in the place of ${name}.`;
}

/** Keys of etcd's configuration file that have the name of a flag: those of TLS stand in two sections, without a prefix. */
export const detectMisplacedKey: Rule = ({ members, lines }) =>
  members.flatMap(({ name, unknownSettings, configFile }): Sign | [] => {
    const keys = unknownSettings.filter(({ name: key }) => !/^(?:ETCD_|-)/.test(key));
    const words = unique(keys.flatMap((each) => correct(each.name) ?? []));
    if (words.length === 0 || keys.every(({ from }) => !/\.ya?ml(?::\d+)?$/.test(from) && configFile === undefined))
      return [];
    const effects = lines.filter(({ raw }) => EFFECT.test(raw));
    return {
      title: t`etcd ignores keys in its configuration file, because they have the names of flags`,
      // The keys themselves are evidence of the rule for unknown ones.
      text: effects.map(quoteLine),
      certainty: effects.some(({ isOwn }) => isOwn) ? 'proved' : 'likely',
      hosts: [name],
      ...(effects.length > 0 && { lines: effects }),
      words,
    };
  });

/** - ETCD_NAME="a": YAML takes only marks around the whole entry away. */
const QUOTED = /^-\s+(?<setting>[A-Z][A-Z0-9_]*)=["'].*["']$/;
const IN_FILE = /^(?<setting>ETCD_[A-Z0-9_]+)=["'].*["']$/;
const USES_FILE = /\s--env-file\b|^env_file:/;
/** The mark shows in the error, or the value is refused. */
const REFUSED_VALUE =
  /invalid value|URL scheme must be|must be (?:http|"host:port")|parse "|first path segment|invalid character|no valid|couldn't find local name|not find|invalid boolean|parsing/i;

/** Quotation marks that become part of a variable: in a list of a compose file, and in a file for --env-file. */
export const detectQuotedValue: Rule = inText(({ lines }) => {
  const hasFile = lines.some(({ raw }) => USES_FILE.test(raw));
  const quoted = lines.filter(({ raw }) => QUOTED.test(raw) || (hasFile && IN_FILE.test(raw)));
  const refused = lines.filter(
    ({ raw, isOwn, isProse }) => isProse !== true && isOwn === true && REFUSED_VALUE.test(raw),
  );
  const [first] = quoted;
  if (first === undefined || refused.length === 0) return [];
  const { setting = '' } = (QUOTED.exec(first.raw) ?? IN_FILE.exec(first.raw))?.groups ?? {};
  return {
    title: t`The quotation marks of {setting} become part of its value`,
    text: [...quoted.slice(0, 2), ...refused.slice(0, 2)].map(quoteLine),
    values: { setting },
    lines: refused,
    words: t`Take the marks away, or put them around the whole entry: - "ETCD_NAME=etcd0". Files for --env-file have none at all. Then make the container anew: a restart keeps the old variables.`,
    commands: ['sudo docker compose up -d --force-recreate'],
  };
});
