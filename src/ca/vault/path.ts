/** Builds names and paths of Vault’s API. Pure. */
import type { LeafSpec } from '../../pki/types.ts';

/** Names that Vault accepts in a path (`GenericNameRegex` of its framework). */
export const API_NAME = /^\w([\w.-]*\w)?$/;

/** Escapes each segment; keeps slashes within a mount. */
export const buildPath = (...parts: readonly string[]): string =>
  parts
    .flatMap((part) => part.split('/'))
    .filter((segment) => segment !== '')
    .map(encodeURIComponent)
    .join('/');

/** The name that replaces `{host}` for a certificate: its member's name, or else the client's common name. */
export const getSubject = ({ host, commonName }: Pick<LeafSpec, 'host' | 'commonName'>): string => host ?? commonName;

/** A mount's path with `{host}` filled in, and without a trailing slash. Without a subject, `{host}` stays. */
export const fillMount = (mount: string, subject = '{host}'): string => fillHost(mount, subject).replace(/\/+$/, '');

export const fillHost = (template: string, host: string): string => template.replaceAll('{host}', host);
