/**
 * Parses the addresses in a client's setting, and changes their scheme, host or port without touching the rest of the
 * text.
 */
import { type Field, type Scheme, type Source, type Splice, slice, type Value } from './source.ts';

export interface ConfiguredAddress {
  field: Field;
  value: Value;
  /** The address as it is written. */
  item: string;
  scheme: Scheme | undefined;
  /** "user:password@", which must never be shown. */
  login: string;
  /** An IPv6 address has brackets. */
  host: string;
  port: number | undefined;
}

export type AddressChange = { scheme?: Scheme | '' | undefined; host?: string | undefined; port?: number | undefined };

/** Groups: scheme, login, host, port. A path may follow. A scheme other than http or https does not match. */
const ADDRESS = /^(?:(https?):\/\/|(?!\w+:\/\/))(.*@)?(\[[\da-f:.]+\]|\w[\w.-]*)(?::(\d{1,5}))?(?:[/?].*)?$/i;
/** A Go template or a `$(…)`. It is replaced by "$_", because its spaces would split it into several items. */
const TEMPLATE = /\{\{.{0,200}?\}\}|\$\(.{0,200}\)/g;
/** A list in square brackets, as opposed to an IPv6 address. */
const BRACKETED_LIST = /^\[(?![\da-f:.]+\])(.*)\]$/i;

/** Splits a list of addresses. */
export function splitItems(text: string): string[] {
  const list = text.replace(BRACKETED_LIST, '$1');
  // A password may contain commas, so a list with a login is split only before a scheme.
  const separator = list.includes('@') ? /,\s*(?=https?:\/\/)/ : /[\s,;'"]+/;
  return list.split(separator);
}

export function listAddresses(field: Field): ConfiguredAddress[] {
  return field.values.flatMap((value) => {
    return splitItems(value.text.replace(TEMPLATE, '$$_')).flatMap((item) => {
      const [, scheme, login = '', host, port] = ADDRESS.exec(item.slice(0, 999)) ?? [];
      if (host === undefined || !URL.canParse(`http://${host}:${port ?? 1}`)) return [];
      return {
        field,
        value,
        item,
        scheme: scheme?.toLowerCase() as Scheme | undefined,
        login,
        host,
        port: port ? Number(port) : undefined,
      };
    });
  });
}

const bracket = (host: string): string => (host.includes(':') && !host.startsWith('[') ? `[${host}]` : host);
const formatScheme = (scheme: string | undefined): string => (scheme ? `${scheme}://` : '');
const formatHost = (host: string, port: number | undefined): string =>
  bracket(host) + (port === undefined ? '' : `:${port}`);

export function formatAddress(address: ConfiguredAddress, change: AddressChange = {}): string {
  return (
    formatScheme(change.scheme ?? address.scheme) + formatHost(change.host ?? address.host, change.port ?? address.port)
  );
}

/**
 * Changes each address where it stands, around its login. If one is not written literally, the whole value is replaced.
 * @param addresses all addresses of one value
 * @returns undefined if that would show a password or a query
 */
export function changeAddresses(
  source: Source,
  addresses: ConfiguredAddress[],
  changeOf: (address: ConfiguredAddress) => AddressChange,
): Splice[] | undefined {
  const [first] = addresses;
  if (first === undefined || addresses.every((each) => formatAddress(each, changeOf(each)) === formatAddress(each)))
    return [];
  const { field, value } = first;
  const raw = slice(source, value);
  const splices: Splice[] = [];
  let from = 0;
  for (const address of addresses) {
    const change = changeOf(address);
    const [scheme, host] = [formatScheme(address.scheme), formatHost(address.host, address.port)];
    const at = raw.indexOf(scheme + address.login + host, from);
    if (at < 0 || change.host?.includes(':')) break;
    const start = value.start + at;
    from = at + scheme.length + address.login.length + host.length;
    const end = value.start + from;
    if (address.login === '') splices.push({ start, end, text: formatAddress(address, change) });
    else
      splices.push(
        { start, end: start + scheme.length, text: formatScheme(change.scheme ?? address.scheme) },
        { start: end - host.length, end, text: formatAddress(address, { ...change, scheme: '' }) },
      );
    if (address === addresses.at(-1)) return splices;
  }
  // The loop stopped early: an address comes from a variable, or a new IPv6 address needs quotes. So the whole value is
  // replaced, unless it has a login or a query.
  if (/[@?]/.test(value.text)) return undefined;
  const text = addresses
    .map((each) => formatAddress(each, changeOf(each)) + each.item.slice(formatAddress(each).length))
    .join(',');
  return [replaceValue(source, field, value, text)];
}

/** The splice that gives a setting a new value. The user is shown the whole setting, unless that may hold a secret. */
export function replaceValue(source: Source, field: Field, value: Value, text: string): Splice {
  if (value.override) return value.override(text);
  // A negative offset means that the value comes from the environment. etcdctl refuses a flag whose variable is set, so
  // the variable has to change.
  if (value.start < 0) return { belowLineAt: -1, text: `export ${field.name}=${value.requote(text)}` };
  const isShown = field.start <= value.start && value.end <= field.end && !/[\n@?]/.test(slice(source, field));
  return {
    start: value.start,
    end: value.end,
    text: value.requote(text),
    shownRange: isShown ? { start: field.start, end: field.end } : value,
  };
}
