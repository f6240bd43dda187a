/** Finds the etcd connections in the directives of CoreDNS, nginx and HAProxy. */

import { groupBy } from '../../../base/group.ts';
import { t } from '../../../base/language.ts';
import {
  addDirectives,
  type ConfigDirective,
  getArguments,
  parseDirectives,
  readDirectives,
  writeWord,
} from './directives.ts';
import { describeUnknownUsers, unseen } from './notes.ts';
import {
  type Field,
  type Format,
  findField,
  findText,
  getIndent,
  locate,
  type Rules,
  type Section,
  type SettingPair,
  type Source,
  type Splice,
  type Value,
} from './source.ts';

/** The meaning of the arguments of CoreDNS's `tls`, by their number. */
const TLS_ARGUMENTS = [[], ['CACERT'], ['CERT', 'KEY'], ['CERT', 'KEY', 'CACERT']];

/** The directives of the snippets and files that other blocks import too. */
function listSharedImports(source: Source, block: ConfigDirective): ConfigDirective[] {
  const imports = readDirectives(source).filter(({ key }) => key === 'import');
  const names = imports.filter(({ parent }) => parent === block).flatMap(getArguments);
  if (!imports.some((each) => each.parent !== block && names.includes(getArguments(each)[0] ?? ''))) return [];
  const { file } = locate(source, block.start);
  return block.children.filter(({ parent, start }) => parent !== block || locate(source, start).file !== file);
}

export const corefile: Format = (source) =>
  (/^[ \t]*etcd\b.{0,999}\{/m.test(source.text) ? readDirectives(source) : []).flatMap((block): Section | [] => {
    // Other languages have blocks named "etcd", too.
    const isForeign = block.children.some((child) => /[=:]/.test(child.key) || getArguments(child)[0] === '=');
    if (block.key !== 'etcd' || block.open === undefined || isForeign || /^[=:]/.test(getArguments(block)[0] ?? ''))
      return [];
    const tls = block.children.findLast(({ key }) => key === 'tls');
    const files = (TLS_ARGUMENTS[tls?.values.length ?? 0] ?? []).map((key, index) => ({
      ...(tls as Field),
      key,
      values: [tls?.values[index] as Value],
    }));
    const add = (rows: string[]): Splice[] => {
      const last = block.children.at(-1);
      return last
        ? addDirectives(source, last, rows)
        : [{ after: block.start, text: `${getIndent(source, block.start)}    ${rows[0]}` }];
    };
    const write = (settings: SettingPair[]) => {
      const values = new Map([
        ...files.map(({ key, values }): SettingPair => [key, values[0]?.text ?? '']),
        ...settings,
      ]);
      if (values.has('CERT') !== values.has('KEY')) return undefined;
      const text = ['tls', ...(TLS_ARGUMENTS[values.size] ?? []).map((key) => writeWord(values.get(key) ?? ''))].join(
        ' ',
      );
      return tls ? [{ start: tls.start, end: tls.end, text }] : add([text]);
    };
    return {
      start: block.start,
      notes: parseDirectives(source).notes,
      style: 'key',
      fields: [...block.children, ...files],
      shared: { fields: listSharedImports(source, block), warning: describeUnknownUsers() },
      add: (settings) => add(settings.map(([key, value]) => `${key} ${value}`)),
      rewrite: { keys: ['CERT', 'KEY', 'CACERT'], write },
      container: /^[ \t]*Corefile: *\|/m.test(source.text) ? { mounts: [] } : undefined,
      ...(tls && { rules: { usesTls: ({ scheme }) => scheme !== 'http' } }),
    };
  });

const describePassThrough = (): string =>
  t`This proxy uses TCP passthrough and has no TLS settings of its own. Check the client that connects through it.`;

/** A scheme setting in another spelling, such as `ssl` or `grpcs://`. */
const toSchemeField = (
  field: Field,
  span: Pick<Value, 'start' | 'end'>,
  isTls: boolean,
  [plain, secure]: string[],
): Field => ({
  ...field,
  key: 'scheme',
  values: [
    {
      start: span.start,
      end: span.end,
      text: isTls ? 'https' : 'http',
      write: (scheme) => (scheme === 'https' ? secure : plain) ?? '',
    },
  ],
});

/** nginx ignores a port in the server name. */
function dropPortFromName(field: Field): Field {
  if (field.key !== 'proxy_ssl_name') return field;
  return { ...field, values: field.values.map((value) => ({ ...value, text: value.text.replace(/:\d+$/, '') })) };
}

function readNginxPass(
  source: Source,
  pass: ConfigDirective,
  upstreams: Map<string | undefined, ConfigDirective>,
  settingsOf: (block: ConfigDirective) => ConfigDirective[],
): Section | [] {
  const [target] = pass.values;
  const [, prefix = '', address = '', uri] = /^(\w+:\/\/)?([^/$]*)(\/[^$]*)?/.exec(target?.text ?? '') ?? [];
  if (target === undefined || pass.parent === undefined) return [];
  const blocks: ConfigDirective[] = [];
  for (let block: ConfigDirective | undefined = pass.parent; block; block = block.parent) blocks.unshift(block);
  const isGrpc = pass.key === 'grpc_pass';
  const isStream = !isGrpc && prefix === '';
  const inherited = blocks
    .flatMap(settingsOf)
    .filter(({ key }) => key === 'listen' || key === 'include' || key.startsWith(isGrpc ? 'grpc_' : 'proxy_'));
  // The table has the names of proxy_*; grpc_* has the same ones. $proxy_host is the default name.
  const fields: Field[] = inherited
    .filter((each) => getArguments(each)[0] !== '$proxy_host')
    .map((each) => ({ ...each, key: each.key.replace(/^grpc_/, 'proxy_'), isInherited: each.parent !== pass.parent }))
    .map(dropPortFromName);
  const isOutside = (field: Field) =>
    field.isInherited || locate(source, field.start).file !== locate(source, pass.start).file;
  const isWhole = parseDirectives(source).notes.length === 0 && /^(?:http|stream)$/.test(blocks[1]?.key ?? '');
  const shared = { fields: isWhole ? [] : fields.filter(isOutside), warning: describeUnknownUsers() };
  const start = target.start + Number(/["']/.test(source.text[target.start] ?? ''));
  const ssl = findField({ fields }, ['proxy_ssl']);
  const isTls = isStream ? getArguments(ssl)[0] === 'on' : prefix.endsWith('s://');
  if (!isStream)
    fields.push(
      toSchemeField(
        pass,
        { start, end: start + prefix.length },
        isTls,
        isGrpc ? ['grpc://', 'grpcs://'] : ['http://', 'https://'],
      ),
    );
  else if (ssl?.values[0]) fields.push(toSchemeField(ssl, ssl.values[0], isTls, ['off', 'on']));
  const direct = {
    ...pass,
    values: [{ ...target, start: start + prefix.length, end: start + prefix.length + address.length, text: address }],
  };
  const servers = upstreams
    .get(address)
    ?.children.filter((each) => each.key === 'server' && !getArguments(each).includes('down'));
  fields.push(
    ...(servers?.slice(0, 99) ?? [direct]).map((each) => ({ ...each, key: 'server', values: each.values.slice(0, 1) })),
  );
  const path = uri !== undefined && uri !== '/' ? uri : (getArguments(pass.parent).at(-1) ?? '');
  const endsTls = inherited.some((each) => each.key === 'listen' && getArguments(each).includes('ssl'));
  const toRow = ([key, value]: SettingPair) =>
    key === 'scheme'
      ? `proxy_ssl ${value === 'https' ? 'on' : 'off'};`
      : `${isGrpc ? key.replace('proxy_', 'grpc_') : key} ${writeWord(value)};`;
  return {
    start: pass.start,
    style: 'key',
    fields,
    label: address,
    notes: parseDirectives(source).notes,
    elsewhere: inherited.find(
      (each) => each.key === 'include' && !each.isFollowed && /ssl|tls|cert|etcd/.test(getArguments(each)[0] ?? ''),
    ),
    shared,
    // nginx allows no TLS settings in an "if" or "limit_except" block.
    add: (settings) =>
      /^(?:if|limit_except)$/.test(pass.parent?.key ?? '')
        ? undefined
        : addDirectives(source, pass, settings.map(toRow)),
    obstacle: isStream && !isTls && !endsTls ? describePassThrough() : undefined,
    rules: {
      expectedName: address.replace(/:\d+$|[[\]]/g, ''),
      ...(isGrpc
        ? { api: 'grpc' }
        : path.startsWith('/v3')
          ? { api: 'gateway' }
          : /^\/(?:health|metrics)$/.test(path) && { path }),
    },
  };
}

export const nginxConfig: Format = (source) => {
  const all = /(?:proxy|grpc)_pass\s|^[ \t]*include .*;/m.test(source.text) ? readDirectives(source) : [];
  const upstreams = new Map(all.filter(({ key }) => key === 'upstream').map((each) => [getArguments(each)[0], each]));
  const settings = groupBy(
    all.filter(({ key }) => /^(?:(?:proxy|grpc)_ssl|listen$|include$)/.test(key)),
    ({ parent }) => parent,
  );
  return all.flatMap((each) =>
    /^(?:proxy|grpc)_pass$/.test(each.key)
      ? readNginxPass(source, each, upstreams, (block) => settings.get(block)?.slice(-50) ?? [])
      : [],
  );
};

const HAPROXY_SECTION = /^(?:global|defaults|frontend|backend|listen|resolvers|peers|userlist|ring|mailers)$/;

/** The options of a `server` or `default-server` line as fields. */
function readServerOptions(line: ConfigDirective, bases: Record<string, string | undefined>): Field[] {
  return line.values.flatMap((word, index): Field | [] => {
    const key = word.text;
    const next = line.values[index + 1];
    const field = { key, name: key, start: word.start, end: word.end, values: [word] };
    if (index < (line.key === 'server' ? 2 : 0)) return [];
    if (/^(?:no-)?ssl$/.test(key)) return toSchemeField(field, word, key === 'ssl', ['no-ssl', 'ssl']);
    if (key === 'check-ssl') return field;
    if (next === undefined || !/^(?:ca-file|crt|verify|verifyhost|sni|check-sni|alpn|proto|port)$/.test(key)) return [];
    // Any other expression depends on the request.
    const name = /^str\((.*)\)$/.exec(next.text)?.[1];
    if (key === 'sni')
      return name
        ? { ...field, end: next.end, values: [{ ...next, text: name, write: (text) => `str(${text})` }] }
        : [];
    if (next.text === '@system-ca') return { ...field, key: '@system-ca' };
    const base = next.text.startsWith('/') ? undefined : bases[key];
    return {
      ...field,
      end: next.end,
      values: [{ ...next, text: base ? `${base.replace(/\/$/, '')}/${next.text}` : next.text }],
    };
  });
}

function readHaproxyServer(
  server: ConfigDirective,
  options: Field[],
  proxy: { lines: ConfigDirective[]; endsTls: boolean },
): Section | [] {
  const address = server.values[1];
  // nginx has `server` lines, too, but without a name.
  if (address === undefined || !/^[^=]+:\d+$|^[\d.]+$|^\$/.test(address.text)) return [];
  const section = { fields: options };
  const check = proxy.lines.findLast((line) =>
    /^(?:option httpchk|http-check send)/.test([line.key, ...getArguments(line)].join(' ')),
  );
  const checksThisPort = check !== undefined && findField(section, ['port']) === undefined;
  const checkSsl = findText(section, ['scheme']) === 'https' ? undefined : findField(section, ['check-ssl']);
  const isHttp = findText({ fields: proxy.lines }, ['mode']) === 'http';
  // In TCP mode only the health check may be a client of etcd.
  const own = checkSsl && !isHttp ? [toSchemeField(checkSsl, checkSsl, true, ['no-check-ssl', 'check-ssl'])] : [];
  const isClient =
    isHttp || proxy.endsTls || checksThisPort || own.length > 0 || findText(section, ['scheme']) === 'https';
  const path = checksThisPort
    ? getArguments(check)
        .find((word) => word.startsWith('/'))
        ?.split('?')[0]
    : undefined;
  const isGrpc = path === undefined && /^h2$/.test(findText(section, ['proto', 'alpn']) ?? '');
  const rules: Partial<Rules> = isGrpc ? { api: 'grpc' } : path && !path.startsWith('/v3') ? { path } : {};
  const [sni, checkedName] = [findText(section, ['sni']), findField(section, ['check-sni', 'verifyhost'])];
  const hasChecks = getArguments(server).includes('check') || check !== undefined;
  const hasTwoNames = hasChecks && sni && checkedName && checkedName.values[0]?.text !== sni;
  // A new name goes into verifyhost, which also applies to health checks.
  const toWords = ([key, value]: SettingPair) =>
    key === 'scheme'
      ? value === 'https'
        ? 'ssl'
        : 'no-ssl'
      : `${key.replace('sni', 'verifyhost')} ${writeWord(value).replaceAll('$', '\\$')}`;
  return {
    start: server.start,
    style: 'key',
    fields: [
      ...options,
      ...own,
      { ...server, end: address.end, values: [{ ...address, text: address.text.replace(/^ipv[46]@/, '') }] },
    ],
    add: (settings) => [
      { start: address.end, end: address.end, text: ` ${settings.map(toWords).join(' ')}`, context: address },
    ],
    notes: hasTwoNames
      ? [unseen(checkedName.start, t`Health checks use the name in ${checkedName.name}, which was not tested.`)]
      : [],
    obstacle: isClient ? undefined : describePassThrough(),
    rules,
  };
}

export const haproxyConfig: Format = (source) => {
  const all = /^[ \t]*server[ \t]+\S+[ \t]+\S/m.test(source.text)
    ? readDirectives(source).filter(({ parent }) => !parent?.parent)
    : [];
  const proxies: { head?: ConfigDirective; lines: ConfigDirective[] }[] = [{ lines: [] }];
  for (const line of all)
    if (HAPROXY_SECTION.test(line.key)) proxies.push({ head: line, lines: [] });
    else proxies.at(-1)?.lines.push(line);
  const global = (key: string) => findText({ fields: all }, [key]);
  const bases = { 'ca-file': global('ca-base'), crt: global('crt-base') };
  const verifies = global('ssl-server-verify') !== 'none';
  const bindsTls = (lines: ConfigDirective[]) =>
    lines.some((line) => line.key === 'bind' && getArguments(line).includes('ssl'));
  const behindTls = new Set(
    proxies
      .flatMap(({ lines }) => (bindsTls(lines) ? lines.filter(({ key }) => key.endsWith('_backend')) : []))
      .map((line) => getArguments(line)[0]),
  );
  let defaults: ConfigDirective[] = [];
  return proxies.flatMap(({ head, lines: own }) => {
    if (head?.key === 'defaults') defaults = own.slice(0, 200);
    if (head !== undefined && !/^(?:backend|listen)$/.test(head.key)) return [];
    const [name] = getArguments(head);
    const lines = [...defaults, ...own];
    const proxy = {
      lines: lines.filter(({ key }) => /^(?:mode|option|http-check)$/.test(key)).slice(-50),
      endsTls: bindsTls(own) || behindTls.has(name),
    };
    const hasTemplate = own.some(({ key }) => key === 'server-template');
    let inherited: Field[] = [];
    // A "defaults" section also applies to the files that HAProxy reads after this one.
    let shared: Field[] = [];
    return lines.flatMap((line) => {
      if (line.key === 'default-server') {
        // A new name goes into verifyhost, which does not override an SNI.
        const options = readServerOptions(line, bases).map((field) => ({
          ...field,
          isInherited: !field.key.endsWith('sni'),
        }));
        inherited = [...inherited, ...options].slice(-50);
        if (hasTemplate || defaults.includes(line)) shared = [...shared, ...options].slice(-50);
      }
      const section =
        line.key === 'server' ? readHaproxyServer(line, [...inherited, ...readServerOptions(line, bases)], proxy) : [];
      return [section].flat().map((each) => ({
        ...each,
        group: own,
        shared: { fields: shared, warning: describeUnknownUsers() },
        label: name ?? '',
        rules: { ...each.rules, verifies },
      }));
    });
  });
};
