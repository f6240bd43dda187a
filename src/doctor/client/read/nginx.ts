/**
 * The format of nginx: each proxy_pass or grpc_pass is one connection, with the TLS settings of the blocks around it.
 */

import { groupBy } from '../../../base/group.ts';
import {
  addDirectives,
  type ConfigDirective,
  getArguments,
  parseDirectives,
  readDirectives,
  writeWord,
} from './directives.ts';
import { takeLast } from './exceeded.ts';
import { describeUnknownUsers } from './notes.ts';
import { describePassThrough, toSchemeField } from './proxy-fields.ts';
import {
  type Field,
  type Format,
  findField,
  locate,
  type Rules,
  type Section,
  type SettingPair,
  type Source,
  type Value,
} from './source.ts';

/** nginx ignores a port in the server name. */
function dropPortFromName(field: Field): Field {
  if (field.key !== 'proxy_ssl_name') return field;
  return { ...field, values: field.values.map((value) => ({ ...value, text: value.text.replace(/:\d+$/, '') })) };
}

/** The blocks around a directive, outermost first. The first one is the file itself. */
function listOuterBlocks({ parent }: ConfigDirective): ConfigDirective[] {
  const blocks: ConfigDirective[] = [];
  for (let block = parent; block; block = block.parent) blocks.unshift(block);
  return blocks;
}

/** The API that the proxied requests use, as far as the directive or the path shows it. */
function guessApi(isGrpc: boolean, path: string): Partial<Rules> {
  if (isGrpc) return { api: 'grpc' };
  if (path.startsWith('/v3')) return { api: 'gateway' };
  return /^\/(?:health|metrics)$/.test(path) ? { path } : {};
}

/** The addresses: the servers of the upstream that the target names, or else the target itself. */
function listServers(pass: ConfigDirective, target: Value, upstream: ConfigDirective | undefined): Field[] {
  const servers = upstream?.children.filter((each) => each.key === 'server' && !getArguments(each).includes('down'));
  const lines = servers ?? [{ ...pass, values: [target] }];
  return lines.map((each) => ({ ...each, key: 'server', values: each.values.slice(0, 1) }));
}

/** Groups: the scheme with "://", the address or upstream name, and the path. Each ends at a variable. */
const PASS_TARGET = /^(\w+:\/\/)?([^/$]*)(\/[^$]*)?/;

function readNginxPass(
  source: Source,
  pass: ConfigDirective,
  upstreams: Map<string | undefined, ConfigDirective>,
  settingsOf: (block: ConfigDirective) => ConfigDirective[],
): Section | [] {
  const [target] = pass.values;
  if (target === undefined || pass.parent === undefined) return [];
  const [, prefix = '', address = '', uri] = PASS_TARGET.exec(target.text) ?? [];
  const isGrpc = pass.key === 'grpc_pass';
  // In a stream block, the target has no scheme, and proxy_ssl turns TLS on.
  const isStream = !isGrpc && prefix === '';

  const blocks = listOuterBlocks(pass);
  const directives = blocks
    .flatMap(settingsOf)
    .filter(({ key }) => key === 'listen' || key === 'include' || key.startsWith(isGrpc ? 'grpc_' : 'proxy_'));
  // The table of clients has only the proxy_* names, so grpc_* is renamed. $proxy_host is the default server name.
  const fields: Field[] = directives
    .filter((each) => getArguments(each)[0] !== '$proxy_host')
    .map((each) => ({ ...each, key: each.key.replace(/^grpc_/, 'proxy_'), isInherited: each.parent !== pass.parent }))
    .map(dropPortFromName);
  // Unless the whole configuration was read, a setting from an outer block or another file may have unseen users.
  const isOutside = (field: Field) =>
    field.isInherited || locate(source, field.start).file !== locate(source, pass.start).file;
  // The parser leaves a note for each include that it could not read.
  const areAllIncludesRead = parseDirectives(source).notes.length === 0;
  const isWhole = areAllIncludesRead && /^(?:http|stream)$/.test(blocks[1]?.key ?? '');
  const sharedSettings = { fields: isWhole ? [] : fields.filter(isOutside), warning: describeUnknownUsers() };

  const isQuoted = /["']/.test(source.text[target.start] ?? '');
  const schemeStart = target.start + Number(isQuoted);
  const addressStart = schemeStart + prefix.length;
  const ssl = findField({ fields }, ['proxy_ssl']);
  const isTls = isStream ? getArguments(ssl)[0] === 'on' : prefix.endsWith('s://');
  const schemes = isGrpc ? ['grpc://', 'grpcs://'] : ['http://', 'https://'];
  if (!isStream) fields.push(toSchemeField(pass, { start: schemeStart, end: addressStart }, isTls, schemes));
  else if (ssl?.values[0]) fields.push(toSchemeField(ssl, ssl.values[0], isTls, ['off', 'on']));
  const addressValue = { ...target, start: addressStart, end: addressStart + address.length, text: address };
  fields.push(...listServers(pass, addressValue, upstreams.get(address)));

  // Without a path in the target, requests keep that of the enclosing `location`.
  const path = uri !== undefined && uri !== '/' ? uri : (getArguments(pass.parent).at(-1) ?? '');
  const listensWithTls = directives.some((each) => each.key === 'listen' && getArguments(each).includes('ssl'));
  const toRow = ([key, value]: SettingPair) => {
    if (key === 'scheme') return `proxy_ssl ${value === 'https' ? 'on' : 'off'};`;
    return `${isGrpc ? key.replace('proxy_', 'grpc_') : key} ${writeWord(value)};`;
  };
  // nginx allows no TLS settings in an "if" or "limit_except" block.
  const canAdd = !/^(?:if|limit_except)$/.test(pass.parent.key);
  return {
    start: pass.start,
    style: 'key',
    fields,
    label: address,
    notes: parseDirectives(source).notes,
    // An include that could not be read may hold the TLS settings, if its name suggests that.
    unreadPart: directives.find(
      (each) => each.key === 'include' && !each.isFollowed && /ssl|tls|cert|etcd/.test(getArguments(each)[0] ?? ''),
    ),
    sharedSettings,
    add: (settings) => (canAdd ? addDirectives(source, pass, settings.map(toRow)) : undefined),
    // A stream without TLS on either side passes the client's own TLS through, so there is nothing to check here.
    uncheckedReason: isStream && !isTls && !listensWithTls ? describePassThrough() : undefined,
    // The expected name is the address without its port, and without the brackets of IPv6.
    rules: { expectedName: address.replace(/:\d+$|[[\]]/g, ''), ...guessApi(isGrpc, path) },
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
      ? readNginxPass(source, each, upstreams, (block) => takeLast(source, settings.get(block) ?? [], 'blockSettings'))
      : [],
  );
};
