/** A response of Vault, and typed access to its fields. */

/** A JSON object. */
export type Fields = Readonly<Record<string, unknown>>;

/** Text in it is raw: clean it before showing it. */
export interface VaultResponse {
  status: number;
  /** Empty where the response has none. */
  data: Fields;
  /** Of a login; contains a secret. */
  auth?: Fields;
  errors: string[];
  /** The whole body, for responses without `data` (sys/health). */
  body: Fields;
  /** Vault’s clock minus this machine’s, milliseconds, accurate to about a second; absent without a Date header. */
  aheadMs?: number;
}

export const getText = (fields: Fields, key: string): string | undefined => {
  const value = fields[key];
  return typeof value === 'string' ? value : undefined;
};

/** The texts in a list; empty for anything else. */
export const getStrings = (value: unknown): string[] =>
  Array.isArray(value) ? value.filter((each) => typeof each === 'string') : [];

/** Older servers return lists as text with commas. */
export function getList(fields: Fields, key: string): string[] {
  const value = fields[key];
  if (typeof value !== 'string') return getStrings(value);
  return value
    .split(',')
    .map((each) => each.trim())
    .filter((each) => each !== '');
}

export const getFlag = (fields: Fields, key: string, fallback: boolean): boolean => {
  const value = fields[key];
  return typeof value === 'boolean' ? value : fallback;
};

export const getNumber = (fields: Fields, key: string): number | undefined => {
  const value = fields[key];
  return typeof value === 'number' && Number.isFinite(value) ? value : undefined;
};
