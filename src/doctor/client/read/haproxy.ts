/**
 * The format of HAProxy: each `server` line is one connection, with the options of the `default-server` lines above it.
 */

import { t } from '../../../base/language.ts';
import { type ConfigDirective, getArguments, readDirectives, writeWord } from './directives.ts';
import { takeFirst, takeLast } from './exceeded.ts';
import { describeUnknownUsers, noteGap } from './notes.ts';
import { describePassThrough, toSchemeField } from './proxy-fields.ts';
import { type Field, type Format, findField, findText, type Rules, type Section, type SettingPair } from './source.ts';

/** The keywords that begin a section. */
const HAPROXY_SECTION = /^(?:global|defaults|frontend|backend|listen|resolvers|peers|userlist|ring|mailers)$/;
/** HOST:PORT, a bare IPv4 address, or an environment variable such as $ETCD_1. */
const SERVER_ADDRESS = /^[^=]+:\d+$|^[\d.]+$|^\$/;

/**
 * The options of a `server` or `default-server` line as fields.
 * @param bases by option, the folder that a relative path starts from (ca-base, crt-base)
 */
function readServerOptions(line: ConfigDirective, bases: Record<string, string | undefined>): Field[] {
  return line.values.flatMap((word, index): Field | [] => {
    const key = word.text;
    const next = line.values[index + 1];
    const field = { key, name: key, start: word.start, end: word.end, values: [word] };
    // A server line starts with a name and an address.
    if (index < (line.key === 'server' ? 2 : 0)) return [];
    if (/^(?:no-)?ssl$/.test(key)) return toSchemeField(field, word, key === 'ssl', ['no-ssl', 'ssl']);
    if (key === 'check-ssl') return field;
    if (next === undefined || !/^(?:ca-file|crt|verify|verifyhost|sni|check-sni|alpn|proto|port)$/.test(key)) return [];
    // Only a fixed SNI, str(NAME), can be tested. Any other expression depends on the request.
    const name = /^str\((.*)\)$/.exec(next.text)?.[1];
    if (key === 'sni')
      return name
        ? { ...field, end: next.end, values: [{ ...next, text: name, requote: (text) => `str(${text})` }] }
        : [];
    // `ca-file @system-ca` names no file but the system's CAs, so it gets a key of its own (see proxies.ts).
    if (next.text === '@system-ca') return { ...field, key: '@system-ca' };
    const base = next.text.startsWith('/') ? undefined : bases[key];
    return {
      ...field,
      end: next.end,
      values: [{ ...next, text: base ? `${base.replace(/\/$/, '')}/${next.text}` : next.text }],
    };
  });
}

function formatOption([key, value]: SettingPair): string {
  if (key === 'scheme') return value === 'https' ? 'ssl' : 'no-ssl';
  // A new name goes into verifyhost, which also applies to health checks.
  return `${key.replace('sni', 'verifyhost')} ${writeWord(value).replaceAll('$', '\\$')}`;
}

/**
 * Guesses the request with which to test a server; `{}` keeps the default, an HTTP request for /version.
 * @param path that of the health check, if there is one
 */
function guessHaproxyApi(options: Field[], path: string | undefined): Partial<Rules> {
  // The paths of the JSON gateway, below /v3, need a POST, whereas the test sends a GET.
  if (path !== undefined) return path.startsWith('/v3') ? {} : { path };
  return findText({ fields: options }, ['proto', 'alpn']) === 'h2' ? { api: 'grpc' } : {};
}

/**
 * @param options the server's inherited options, followed by its own
 * @param proxy the server's `backend` or `listen` section: its lines about mode and health checks, and whether HAProxy
 *   decrypts the connections that lead to it
 */
function readHaproxyServer(
  server: ConfigDirective,
  options: Field[],
  proxy: { lines: ConfigDirective[]; terminatesTls: boolean },
): Section | [] {
  const address = server.values[1];
  // nginx has `server` lines, too, but without a name, so their second word is no address.
  if (address === undefined || !SERVER_ADDRESS.test(address.text)) return [];
  const section = { fields: options };
  const check = proxy.lines.findLast((line) =>
    /^(?:option httpchk|http-check send)/.test([line.key, ...getArguments(line)].join(' ')),
  );
  // The option `port` sends the health check to another port.
  const checksThisPort = check !== undefined && findField(section, ['port']) === undefined;
  const checkSsl = findText(section, ['scheme']) === 'https' ? undefined : findField(section, ['check-ssl']);
  const isHttp = findText({ fields: proxy.lines }, ['mode']) === 'http';
  // In TCP mode only the health check may be a client of etcd.
  const checkScheme =
    checkSsl && !isHttp ? [toSchemeField(checkSsl, checkSsl, true, ['no-check-ssl', 'check-ssl'])] : [];
  // Unless HAProxy is a client itself, it only passes the TCP connection through, and there is nothing to test.
  const isClient =
    isHttp ||
    proxy.terminatesTls ||
    checksThisPort ||
    checkScheme.length > 0 ||
    findText(section, ['scheme']) === 'https';
  const checkPath = getArguments(check).find((word) => word.startsWith('/'));
  const rules = guessHaproxyApi(options, checksThisPort ? checkPath?.split('?')[0] : undefined);
  const [sni, checkedName] = [findText(section, ['sni']), findField(section, ['check-sni', 'verifyhost'])];
  const hasChecks = getArguments(server).includes('check') || check !== undefined;
  // The doctor tests only the name in `sni`, so it adds a note if health checks use another one.
  const hasTwoNames = hasChecks && sni && checkedName && checkedName.values[0]?.text !== sni;
  return {
    start: server.start,
    style: 'key',
    fields: [
      ...options,
      ...checkScheme,
      // HAProxy lets an address start with its family.
      { ...server, end: address.end, values: [{ ...address, text: address.text.replace(/^ipv[46]@/, '') }] },
    ],
    add: (settings) => [
      { start: address.end, end: address.end, text: ` ${settings.map(formatOption).join(' ')}`, shownRange: address },
    ],
    notes: hasTwoNames
      ? [noteGap(checkedName.start, t`Health checks use the name in ${checkedName.name}, which was not tested.`)]
      : [],
    uncheckedReason: isClient ? undefined : describePassThrough(),
    rules,
  };
}

export const haproxyConfig: Format = (source) => {
  // Only top-level lines count: directives inside braces belong to another program's format.
  const all = /^[ \t]*server[ \t]+\S+[ \t]+\S/m.test(source.text)
    ? readDirectives(source).filter(({ parent }) => !parent?.parent)
    : [];
  // HAProxy has no braces: a section lasts until the next section's keyword.
  const proxies: { head?: ConfigDirective; lines: ConfigDirective[] }[] = [{ lines: [] }];
  for (const line of all)
    if (HAPROXY_SECTION.test(line.key)) proxies.push({ head: line, lines: [] });
    else proxies.at(-1)?.lines.push(line);
  const findGlobal = (key: string) => findText({ fields: all }, [key]);
  const bases = { 'ca-file': findGlobal('ca-base'), crt: findGlobal('crt-base') };
  const verifies = findGlobal('ssl-server-verify') !== 'none';
  const bindsTls = (lines: ConfigDirective[]) =>
    lines.some((line) => line.key === 'bind' && getArguments(line).includes('ssl'));
  // The names in the use_backend and default_backend lines of the sections that accept TLS.
  const backendsBehindTls = new Set(
    proxies
      .flatMap(({ lines }) => (bindsTls(lines) ? lines.filter(({ key }) => key.endsWith('_backend')) : []))
      .map((line) => getArguments(line)[0]),
  );
  let defaults: ConfigDirective[] = [];
  return proxies.flatMap(({ head, lines: ownLines }) => {
    if (head?.key === 'defaults') defaults = takeFirst(source, ownLines, 'blockSettings');
    // Only these sections have servers. Lines before the first keyword may be an excerpt of one.
    if (head !== undefined && !/^(?:backend|listen)$/.test(head.key)) return [];
    const [name] = getArguments(head);
    const lines = [...defaults, ...ownLines];
    const proxy = {
      lines: takeLast(
        source,
        lines.filter(({ key }) => /^(?:mode|option|http-check)$/.test(key)),
        'blockSettings',
      ),
      terminatesTls: bindsTls(ownLines) || backendsBehindTls.has(name),
    };
    const hasTemplate = ownLines.some(({ key }) => key === 'server-template');
    let inherited: Field[] = [];
    // The options that may also apply to servers that the doctor does not see: those of a server-template, or those in
    // files that HAProxy reads after this "defaults" section.
    let shared: Field[] = [];
    return lines.flatMap((line) => {
      if (line.key === 'default-server') {
        // `isInherited` lets an edit override the option on one server's line. An SNI cannot be overridden that way: a
        // new name would go into verifyhost, which applies only without an SNI.
        const options = readServerOptions(line, bases).map((field) => ({
          ...field,
          isInherited: !field.key.endsWith('sni'),
        }));
        inherited = takeLast(source, [...inherited, ...options], 'blockSettings');
        if (hasTemplate || defaults.includes(line)) shared = takeLast(source, [...shared, ...options], 'blockSettings');
      }
      const section =
        line.key === 'server' ? readHaproxyServer(line, [...inherited, ...readServerOptions(line, bases)], proxy) : [];
      return [section].flat().map((each) => ({
        ...each,
        // Only the array's identity matters: servers of one section become one connection if their TLS settings match.
        group: ownLines,
        sharedSettings: { fields: shared, warning: describeUnknownUsers() },
        label: name ?? '',
        rules: { ...each.rules, verifies },
      }));
    });
  });
};
