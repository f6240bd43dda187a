/**
 * Validates the wizard's answers about Vault: its address, and the names of mounts, roles and logins. Nothing is
 * contacted.
 */

import { isHostile } from '../base/clean.ts';
import { t } from '../base/language.ts';
import { validateLine } from './file-paths.ts';
import { abbreviate } from './hosts.ts';

/**
 * Removes the path of Vault's web page (/ui) or API (/v1) from a pasted address. A bare host name gets https and
 * Vault's port.
 */
export function normalizeUrl(text: string): string {
  const address = text
    .trim()
    .replace(/\/+$/, '')
    .replace(/^(https?:\/\/[^/?#]+)\/(ui|v1)(\/[^?#]*)?$/i, '$1');
  const [, host, port = '8200'] = /^(\[[\da-f:]{2,39}\]|[\w.-]{1,253})(?::(\d{1,5}))?$/i.exec(address) ?? [];
  return host === undefined ? address : `https://${host}:${port}`;
}

export const isPlainHttp = (address: string | undefined): boolean => /^http:\/\//i.test(address ?? '');

export function validateVaultAddress(text: string): string | undefined {
  const address = normalizeUrl(text);
  if (address === '') return t`Type Vault’s address, such as https://vault.home:8200.`;
  const problem = validateLine(address);
  if (problem !== undefined) return problem;
  if (!/^https?:\/\//i.test(address))
    return /^[a-z][a-z0-9+.-]*:\/\//i.test(address)
      ? t`Vault uses https (or http): start with https://.`
      : t`Start with https://, such as https://vault.home:8200.`;
  if (!URL.canParse(address) || /\s/.test(address))
    return t`"${abbreviate(address)}" is not an address such as https://vault.home:8200.`;
  const { username, password, search, hash } = new URL(address);
  if (username !== '' || password !== '')
    return t`Remove the user name and password from the address: you are prompted when needed.`;
  if (search !== '' || hash !== '')
    return t`Type only the base address, without what the browser or curl adds: https://vault.home:8200.`;
  return undefined;
}

/** A mount or a role. */
export function validateVaultName(text: string, expected: string): string | undefined {
  if (text === '') return t`Type ${expected}.`;
  const hasValidForm = text.length <= 256 && /^[A-Za-z0-9._{}/-]+$/.test(text) && !text.startsWith('-');
  const parts = text.replace(/\/$/, '').split('/');
  if (!hasValidForm || parts.some((part) => ['', '.', '..'].includes(part)))
    return t`"${abbreviate(text)}" is not ${expected}: use letters, digits, "-", "_", ".", "/" and {host}.`;
  return validatePlaceholder(text);
}

/** A user name or a role id. */
export function validateVaultId(text: string, expected: string): string | undefined {
  if (text === '') return t`Type ${expected}.`;
  if (/\s/.test(text) || isHostile(text) || text.length > 256)
    return t`"${abbreviate(text)}" is not ${expected}: use one word without spaces.`;
  return validatePlaceholder(text);
}

export function validateNamespace(text: string): string | undefined {
  if (text === '') return undefined;
  return text.length <= 256 && /^[A-Za-z0-9._/-]+$/.test(text) && !text.startsWith('-')
    ? undefined
    : t`"${abbreviate(text)}" is not a namespace such as home/lab: use letters, digits, "-", "_", ".", "/".`;
}

const validatePlaceholder = (text: string): string | undefined =>
  /[{}]/.test(text.replaceAll('{host}', ''))
    ? t`{host} is the only placeholder: it is replaced with each member’s name.`
    : undefined;
