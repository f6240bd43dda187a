/** Remedies that tell the user to name an archive in the profile. The app offers a key in their place. */
import { t } from '../base/language.ts';

export const ARCHIVE_STEPS = {
  insteadOfPackage: t`Install etcd from a release archive (set etcd.install: archive and etcd.archives in the profile).`,
  insteadOfDownload: t`Then set path: instead of url: in the profile.`,
  insteadOfUnpublished: t`Set etcd.version in the profile to the previous release.`,
};
