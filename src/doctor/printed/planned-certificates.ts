/**
 * Reads, from a pasted text, the settings that certificates are issued from: cfssl's requests and profiles, openssl's
 * configuration, cert-manager's resources and easy-rsa's commands.
 */

import { normalizeIp, parseIp } from '../../pki/ip.ts';
import type { PlannedCertificate, PrintedFacts, PrintedOutput } from './types.ts';

/** Each tool has its own words for the two usages. */
const SERVER = /^(?:server[ _-]?auth|TLS Web Server Authentication|1\.3\.6\.1\.5\.5\.7\.3\.1)$/i;
const CLIENT = /^(?:client[ _-]?auth|TLS Web Client Authentication|1\.3\.6\.1\.5\.5\.7\.3\.2)$/i;
/** Entries with such a name are skipped: a CA needs neither SANs nor these usages. */
const CA_NAME = /\bca\b|[_-]ca\b|authority|intermediate/i;
/** Longer JSON is not a certificate request. */
const MAX_JSON = 20_000;

const listUsages = (all: readonly string[]): string[] =>
  all.flatMap((each) => (SERVER.test(each.trim()) ? 'serverAuth' : CLIENT.test(each.trim()) ? 'clientAuth' : []));

const toNames = (all: readonly string[]): NonNullable<PlannedCertificate['names']> => {
  // Removes the type from names such as "DNS:pi1" and "IP:10.0.11.1".
  const hosts = all.map((each) => each.trim().replace(/^\w+:/, '')).filter((each) => each !== '');
  const isIp = (host: string): boolean => parseIp(host) !== undefined;
  return { dnsNames: hosts.filter((host) => !isIp(host)), ipAddresses: hosts.filter(isIp).map(normalizeIp) };
};

/** A profile with neither of the two usages is skipped, because it does not limit them. */
const toCfsslProfile = (name: string, all: readonly string[]): PlannedCertificate[] => {
  const usages = listUsages(all);
  return usages.length === 0 || CA_NAME.test(name) ? [] : [{ tool: 'cfssl', name, usages }];
};

/** Parses the JSON objects that span several rows, from a row that ends in "{" to its closing brace. */
function listJsonObjects(rows: readonly string[]): unknown[] {
  const objects: unknown[] = [];
  for (let start = 0; start < rows.length; start++) {
    if (!/(?:^|\s)\{\s*$/.test(rows[start] ?? '')) continue;
    const indent = (rows[start] ?? '').search(/\S/);
    // The object ends at the first closing brace that is indented no deeper than its first row; 0 if there is none.
    const length = rows.slice(start).findIndex((row) => /^\s*\}/.test(row) && row.search(/\S/) <= indent) + 1;
    const text = rows.slice(start, start + length).join('\n');
    if (length === 0 || text.length > MAX_JSON) continue;
    try {
      objects.push(JSON.parse(text.slice(text.indexOf('{'), text.lastIndexOf('}') + 1)));
      start += length - 1;
    } catch {
      // Another format, or a part of one.
    }
  }
  return objects;
}

const isRecord = (value: unknown): value is Record<string, unknown> =>
  typeof value === 'object' && value !== null && !Array.isArray(value);
const toTexts = (value: unknown): string[] =>
  Array.isArray(value) ? value.filter((each) => typeof each === 'string') : [];

/** Reads the profiles of a cfssl signing configuration, or the hosts of a certificate request. A CA's request is skipped. */
function readCfssl(value: unknown): PlannedCertificate[] {
  if (!isRecord(value)) return [];
  const { signing, CN, hosts, key, ca } = value;
  if (isRecord(signing)) {
    const profiles = isRecord(signing.profiles) ? Object.entries(signing.profiles) : [];
    return profiles.flatMap(([name, profile]) =>
      isRecord(profile) ? toCfsslProfile(name, toTexts(profile.usages)) : [],
    );
  }
  if (typeof CN !== 'string' || !isRecord(key) || ca !== undefined || CA_NAME.test(CN) || hosts === undefined)
    return [];
  return [{ tool: 'cfssl', name: CN, names: toNames(toTexts(hosts)) }];
}

const SECTION = /^\s*\[\s*(?<section>[\w.-]{1,80})\s*\]/;
const ENTRY = /^\s*(?<key>[\w.-]{1,80})\s*=\s*(?<value>\S.*?)\s*$/;

function readOpenssl(rows: readonly string[]): PlannedCertificate[] {
  const sections = new Map<string, [key: string, value: string][]>();
  let section = '';
  for (const row of rows) {
    section = SECTION.exec(row)?.groups?.section ?? section;
    const { key, value } = ENTRY.exec(row)?.groups ?? {};
    if (key !== undefined && value !== undefined)
      sections.set(section, [...(sections.get(section) ?? []), [key, value]]);
  }
  return [...sections].flatMap(([name, entries]) => {
    const find = (wanted: string) => entries.find(([key]) => key === wanted)?.[1];
    const usages = listUsages(find('extendedKeyUsage')?.split(',') ?? []);
    const names = find('subjectAltName');
    // "subjectAltName = @section" refers to a section that lists the names.
    const listed =
      names?.startsWith('@') === true
        ? sections.get(names.slice(1))?.flatMap(([key, value]) => (/^(?:DNS|IP)(?:\.\d+)?$/.test(key) ? value : []))
        : names?.split(',').filter((each) => /^\s*(?:DNS|IP):/.test(each));
    if (CA_NAME.test(name) || (usages.length === 0 && listed === undefined)) return [];
    return {
      tool: 'openssl' as const,
      name,
      ...(usages.length > 0 && { usages }),
      ...(listed && { names: toNames(listed) }),
    };
  });
}

/** Entries of a list below a key, as YAML has them. */
function listBelow(rows: readonly string[], key: string): string[] | undefined {
  const start = rows.findIndex((row) => row.trim() === `${key}:`);
  if (start < 0) return undefined;
  const length = rows.slice(start + 1).findIndex((row) => !/^\s*-\s/.test(row));
  return rows
    .slice(start + 1, length < 0 ? undefined : start + 1 + length)
    .map((row) => row.replace(/^\s*-\s+/, '').replace(/^["']|["']\s*$/g, ''));
}

function readCertManager(rows: readonly string[]): PlannedCertificate[] {
  const starts = rows.flatMap((row, index) => (/^\s*kind:\s*Certificate\s*$/.test(row) ? index : []));
  return starts.flatMap((start, index) => {
    const all = rows.slice(start, starts[index + 1]);
    const end = all.findIndex((row) => /^---/.test(row));
    const resourceRows = end < 0 ? all : all.slice(0, end);
    if (resourceRows.some((row) => /^\s*isCA:\s*true/.test(row))) return [];
    const name = resourceRows.flatMap((row) => /^\s*name:\s*(\S+)/.exec(row)?.[1] ?? [])[0] ?? 'Certificate';
    const hosts = [...(listBelow(resourceRows, 'dnsNames') ?? []), ...(listBelow(resourceRows, 'ipAddresses') ?? [])];
    const usages = listUsages(listBelow(resourceRows, 'usages') ?? []);
    return {
      tool: 'cert-manager' as const,
      name,
      ...(usages.length > 0 && { usages }),
      ...(hosts.length > 0 && { names: toNames(hosts) }),
    };
  });
}

/** An easy-rsa command that issues a certificate. Its type (server, client or serverClient) decides the usages. */
const EASY_RSA =
  /easyrsa\b(?<options>.*)\s(?:build-(?<built>server|client|serverClient)-full|sign(?:-req)? (?<signed>server|client|serverClient)) +(?<name>[\w.-]+)/;
const USAGES_BY_TYPE: Readonly<Record<string, string[]>> = {
  server: ['serverAuth'],
  client: ['clientAuth'],
  serverClient: ['serverAuth', 'clientAuth'],
};

function readCommand(command: string): PlannedCertificate[] {
  const { options = '', built, signed, name } = EASY_RSA.exec(command)?.groups ?? {};
  const usages = USAGES_BY_TYPE[built ?? signed ?? ''];
  if (name !== undefined && usages !== undefined) {
    const names = /--(?:subject-alt-name|san)=["']?([^\s"']+)/.exec(options)?.[1];
    return [{ tool: 'easy-rsa', name, usages, ...(names !== undefined && { names: toNames(names.split(',')) }) }];
  }
  // Without these options openssl copies no extensions from the request, so the certificate has no SANs. A command
  // that was shortened with "..." may have had one of them.
  const dropsExtensions =
    /\bopenssl x509 .*-req\b/.test(command) && !/-extfile|-extensions|-copy_extensions|-signkey|\.\.\./.test(command);
  const file = /-out[= ](\S+)/.exec(command)?.[1];
  return dropsExtensions && file !== undefined && !CA_NAME.test(file)
    ? [{ tool: 'openssl', name: file, names: toNames([]) }]
    : [];
}

/** A backslash continues a command in the next row. */
const joinRows = (rows: readonly string[]): string[] =>
  rows
    .join('\n')
    .replace(/\s*\\\n\s*/g, ' ')
    .split('\n');

export function readPlannedCertificates({ command, rows }: PrintedOutput): PrintedFacts {
  const text = rows.join('\n');
  const found = [
    ...(/"(?:signing|CN)"/.test(text) ? listJsonObjects(rows).flatMap(readCfssl) : []),
    ...(/^[ \t]*\[.*\]/m.test(text) && /extendedKeyUsage|subjectAltName/.test(text) ? readOpenssl(rows) : []),
    ...(/cert-manager\.io/.test(text) ? readCertManager(rows) : []),
    ...(/easyrsa|openssl x509/.test(`${command}\n${text}`) ? joinRows([command, ...rows]).flatMap(readCommand) : []),
  ];
  return found.length > 0 ? { planned: found } : {};
}
