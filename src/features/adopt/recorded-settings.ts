/**
 * Completes the profile of a cluster that etcd-wizard built, after the original profile was lost. The hosts keep a record of the
 * last applied profile, which has what etcd's own files do not show, such as clients, their access limits and
 * connected programs.
 */
import { formatList } from '../../base/format.ts';
import { t } from '../../base/language.ts';
import type { FoundRecord } from '../../plan/applied/record.ts';
import { copyFields, listDifferences, withOwnSsh } from '../../profile/differences.ts';
import { parseProfile } from '../../profile/parse.ts';
import type { ProfileFile } from '../../profile/schema.ts';
import { isRaisedDefault } from '../../profile/validity.ts';
import { listReach } from '../profile/reach.ts';

/** Fields that were read from the hosts directly. The record may be outdated here, because older releases do not update it. */
const MEASURED_FIELDS = [
  /^snapshots/,
  /^notify(?!\.language)/,
  /^addressing/,
  /^hosts\.[^.]+(?:$|\.address)/,
  /^etcd\.(?:token|extraArgs|\w+Port)/,
];
/** Fields that say how to reach the CA. They depend on the keys and logins that this computer has. */
const CA_ACCESS_FIELD = /^ca\.(?:source|existing|vault)/;
/** Fields that say where etcd comes from. They are outdated if etcd was upgraded after the record was written. */
const ETCD_SOURCE_FIELD = /^etcd\.(?:version|archives|install|program|image)/;

/**
 * @param builtProfile the profile as it was built from etcd's files
 * @param version the etcd version that the members run
 * @returns `notes`: what is missing, and what the record adds that the user should check
 */
export function addRecordedSettings(
  builtProfile: ProfileFile,
  record: FoundRecord | undefined,
  version: string,
): { file: ProfileFile; notes: string[] } {
  const incomplete = {
    file: builtProfile,
    notes: [
      t`Not recovered: clients and their limits, connected programs, zones, and certificate validity. Add them to the profile before a replay or a CA rotation.`,
    ],
  };
  const parsed = parseProfile(builtProfile);
  if (!record?.isAgreed || !parsed.ok) return incomplete;
  const isUpgraded = (record.profile.etcd.version ?? version) !== version;
  const allDifferences = listDifferences(parsed.profile, record.profile);
  // Before 2.0, a record states the former default whether or not the user chose it.
  const formerDefault = allDifferences.find(
    ({ path, from, to }) =>
      /^[01]\./.test(record.version) && isRaisedDefault({ path, from: to, to: from }, record.profile, parsed.profile),
  );
  const differences = allDifferences
    .filter((each) => each !== formerDefault)
    .map(({ path }) => ({ path, name: path.join('.') }));
  const lostFields = differences.filter(
    ({ name }) => CA_ACCESS_FIELD.test(name) || (isUpgraded && ETCD_SOURCE_FIELD.test(name)),
  );
  const recoveredFields = differences
    .filter((field) => !lostFields.includes(field))
    .filter(({ name }) => !MEASURED_FIELDS.some((pattern) => pattern.test(name)))
    // The record must not change the client "root": it is the only client whose certificate this computer gets.
    .filter(({ name }) => name !== 'certificates.clients.root');
  // The parsed profile has defaults for the lists of clients and connected programs, to which recorded entries are added.
  const { certificates, consumers } = parsed.profile;
  const base = {
    ...builtProfile,
    certificates: { ...builtProfile.certificates, clients: certificates.clients },
    consumers,
  };
  // The hosts show that they take no backups, but only the record shows that the user wants none.
  if (record.profile.snapshots === false) base.snapshots ??= false;
  const file = copyFields<ProfileFile>(
    base,
    // The record's SSH settings are those of the computer that wrote it, so this computer's replace them.
    withOwnSsh(record.profile, builtProfile),
    recoveredFields.map(({ path }) => path),
  );
  const completed = parseProfile(file);
  if (!completed.ok) return incomplete;
  // A host could have altered the record. So the user is shown each file, server or command ("reach") that it adds to the profile.
  const reachBefore = listReach({ profile: parsed.profile, path: '' });
  const addedReach = listReach({ profile: completed.profile, path: '' }).filter((line) => !reachBefore.includes(line));
  const notes = addedReach.map((line) => t`From the members’ record: ${line.trim()}`);
  if (lostFields.length > 0) notes.push(t`Not recovered: ${formatList(lostFields)}.`);
  if (formerDefault)
    notes.push(t`New certificates will be valid for 20 years. To keep 5 years, set certificates.validityDays to 1825.`);
  return { file, notes };
}
