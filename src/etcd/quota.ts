/** etcd's limit on the size of its database. */

export const QUOTA_FLAG = 'quota-backend-bytes';

/** etcd's own limit if `quota-backend-bytes` is 0 or not set (storage/quota.go). */
const DEFAULT_QUOTA_BYTES = 2 * 2 ** 30;

/** @returns undefined if etcd has no limit, or the value is no number */
export function getQuota({ [QUOTA_FLAG]: value = 0 }: Readonly<Record<string, unknown>>): number | undefined {
  const bytes = Number(value);
  if (bytes === 0) return DEFAULT_QUOTA_BYTES;
  return bytes > 0 ? bytes : undefined;
}
