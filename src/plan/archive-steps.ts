/**
 * Remedies that tell the user to edit the profile's release archive. The interactive app recognizes these texts, and
 * offers a shortcut key instead.
 */
import { t } from '../base/language.ts';

export const ARCHIVE_STEPS = {
  insteadOfPackage: t`Install etcd from a release archive (set etcd.install: archive and etcd.archives in the profile).`,
  insteadOfDownload: t`Then set path: instead of url: in the profile.`,
  insteadOfUnpublished: t`Set etcd.version in the profile to the previous release.`,
};
