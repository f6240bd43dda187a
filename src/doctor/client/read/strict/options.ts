/**
 * The options that change how a client connects.
 *
 * Guard: the doctor's test uses only the options that it knows. With any other, the client is "not checked", never
 * "works".
 */
import { isIP } from 'node:net';
import { t } from '../../../../base/language.ts';
import type { ReadSettings } from '../../types.ts';
import type { ConnectionSettings } from '../edit.ts';
import { noteDoubt, noteGap, replace, toWords } from '../notes.ts';
import { findField, type Note, type Value } from '../source.ts';
import { toEdits } from '../to-edits.ts';
import { toSetting } from '../to-setting.ts';
import { CURL_FLAGS, WGET_FLAGS } from './flag-names.ts';

interface ToolOptions {
  all: string[];
  /** The test uses these, or they do not affect the connection. */
  covered: string[];
  /** The same for short options: those without a value, and those with one. */
  switches: string;
  withValue: string;
  /** These send the request elsewhere, so a failed test says nothing either. */
  rerouting: RegExp;
}

const CURL: ToolOptions = {
  all: CURL_FLAGS,
  covered: toWords(`
    anyauth basic cacert capath cert compressed config connect-timeout cookie cookie-jar create-dirs data data-ascii
    data-binary data-raw data-urlencode disable dump-header fail fail-early fail-with-body get globoff head header
    http1.1 http2 include insecure ipv4 json keepalive-time key location max-redirs max-time no-buffer no-keepalive
    no-progress-meter noproxy oauth2-bearer output output-dir pass progress-bar raw referer remote-name request resolve
    retry retry-all-errors retry-connrefused retry-delay retry-max-time show-error silent stderr tcp-nodelay tls-max
    tlsv1 tlsv1.0 tlsv1.1 tlsv1.2 trace trace-ascii trace-time url user user-agent verbose write-out`),
  switches: '14#fGgIikLNOqSsv',
  withValue: 'AbcDdEeHKmouwX',
  rerouting: /^-x|^--(?:(?:pre)?proxy|socks\w+(?:-hostname)?|connect-to|(?:abstract-)?unix-socket)$/,
};

const WGET: ToolOptions = {
  all: WGET_FLAGS,
  covered: toWords(`
    append-output body-data body-file ca-certificate ca-directory certificate connect-timeout content-on-error debug
    header http-password http-user inet4-only method no-cache no-check-certificate no-config no-hsts no-proxy no-verbose
    output-document output-file password post-data post-file private-key quiet read-timeout retry-connrefused
    server-response spider timeout tries user user-agent verbose wait waitretry`),
  switches: '4dqSv',
  withValue: 'anOoTtUw',
  rerouting: /^-e|^--execute$/,
};

const TOOLS: Readonly<Partial<Record<string, ToolOptions>>> = { curl: CURL, wget: WGET };

/** @returns the option without its value, which may be a secret */
function findUncovered({ all, covered, switches, withValue }: ToolOptions, text: string): string | undefined {
  const long = /^--[a-z][\w.-]*/.exec(text)?.[0];
  if (long !== undefined) {
    // Both tools accept the start of a name.
    const name = all.includes(long) ? long : (all.find((each) => each.startsWith(long)) ?? long);
    return covered.includes(name.slice(2)) ? undefined : name;
  }
  const letter = [...(/^-([a-zA-Z\d#]+)/.exec(text)?.[1] ?? '')].find((each) => !switches.includes(each));
  return letter === undefined || withValue.includes(letter) ? undefined : `-${letter}`;
}

/** A word after one of these is a value, even if it starts with a dash. */
const BEFORE_FREE_TEXT = /^(?:-[a-zA-Z]*[duw]|--[\w-]*(?:data|user|pass|password|bearer))$/;

const describeUntested = (name: string): string => t`The doctor’s test does not use ${name}.`;

function checkToolOptions({ source }: ConnectionSettings, tool: ToolOptions, words: Value[]): Note[] {
  return words.flatMap(({ text, start }, index) => {
    const name = BEFORE_FREE_TEXT.test(words[index - 1]?.text ?? '') ? undefined : findUncovered(tool, text);
    // In a file, the tool's own check reports an unknown name.
    if (name === undefined || (source.isVerbatimFile && name.startsWith('--') && !tool.all.includes(name))) return [];
    return (tool.rerouting.test(name) ? noteDoubt : noteGap)(start, describeUntested(name));
  });
}

/** The highest versions that the test covers, as curl and Prometheus write them. */
const COVERED_MAXIMUM = /^(?:1\.[23]|TLS1[23]|default)$/;

/** A gap, not a fault: the file does not show which Node.js runs it. */
function checkIpServerName({ rules, targets }: ConnectionSettings): Note[] {
  const target = targets.find(
    ({ endpoint: { url, expectedName = '' } }) => url.startsWith('https:') && isIP(expectedName),
  );
  if (!rules.sendsIpAsName || target === undefined) return [];
  const fact = t`This client fails on Node.js 25 and later, which refuse an IP address as the TLS server name. Connect to a DNS name, or add grpcOptions: { 'grpc.ssl_target_name_override': 'NAME' } with a DNS name in the server certificate.`;
  return [noteGap(target.address.value.start, fact)];
}

export function listUntestedOptions(connection: ConnectionSettings, { program, endpoints }: ReadSettings): Note[] {
  const { section, rules } = connection;
  if (endpoints.length === 0) return [];
  const tool = TOOLS[program.id];
  const minimum = findField(section, rules.settings.minTlsVersion);
  const maximum = findField(section, rules.settings.maxTlsVersion);
  const versions = [
    ...(minimum && !/^TLS1[0-2]$/.test(minimum.values[0]?.text ?? '') ? [minimum] : []),
    ...(maximum && !COVERED_MAXIMUM.test(maximum.values[0]?.text ?? '') ? [maximum] : []),
  ];
  return [
    ...(tool ? checkToolOptions(connection, tool, section.words ?? []) : []),
    ...checkIpServerName(connection),
    ...versions.map(({ start, name }) => noteGap(start, describeUntested(name))),
  ];
}

export function readTls12Limit({ source, section, rules }: ConnectionSettings): Pick<ReadSettings, 'tls12Limit'> {
  const field = findField(section, rules.settings.maxTlsVersion);
  const value = field?.values[0];
  if (field === undefined || value === undefined || !/^(?:1\.2|TLS12)$/.test(value.text)) return {};
  const edits = toEdits(source, replace(value, value.requote(value.text.replace(/2$/, '3'))));
  return { tls12Limit: { setting: toSetting(source, field, value), edits } };
}
