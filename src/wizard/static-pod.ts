/** Validates the etcd version that the user types, for a static pod's image or for a release. */

import { t } from '../base/language.ts';
import { STATIC_POD_VERSION } from '../etcd/release-table.ts';
import { abbreviate } from './hosts.ts';

/** Removes a leading `v` and the build number of the image's tag. */
export const normalizeVersion = (text: string): string =>
  text
    .trim()
    .replace(/^v(?=\d)/, '')
    .replace(/^(\d+\.\d+\.\d+)-\d+$/, '$1');

/** @returns an error message; undefined if the version can run as a static pod */
export function validateEtcdVersion(text: string): string | undefined {
  const version = normalizeVersion(text);
  if (version === '') return t`Type a version such as ${STATIC_POD_VERSION}.`;
  const [, major, minor] = /^(\d{1,3})\.(\d{1,3})\.\d{1,3}$/.exec(version) ?? [];
  if (major === undefined || minor === undefined)
    return t`"${abbreviate(text)}" is not a three-part version such as ${STATIC_POD_VERSION}.`;
  return Number(major) < 3 || (Number(major) === 3 && Number(minor) < 4)
    ? t`etcd older than 3.4 does not support these settings.`
    : undefined;
}
