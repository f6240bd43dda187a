/** Completes a recovered profile with what no file of etcd shows: clients, their limits, connected programs and more. */
import { formatList } from '../../base/format.ts';
import { t } from '../../base/language.ts';
import type { FoundRecord } from '../../plan/applied/record.ts';
import { copyFields, listDifferences, withOwnSsh } from '../../profile/differences.ts';
import { parseProfile } from '../../profile/parse.ts';
import type { ProfileFile } from '../../profile/schema.ts';
import { listReach } from '../profile/reach.ts';

/** The hosts show these themselves, and a release that does not update the record may have changed them. */
const MEASURED =
  /^(?:snapshots|notify(?!\.language)|addressing|hosts\.[^.]+(?:$|\.address)|etcd\.(?:token|extraArgs|\w+Port))/;
/** They depend on the keys and logins that this computer has. */
const SIGNER = /^ca\.(?:source|existing|vault)/;
const SOURCE = /^etcd\.(?:version|archives|install|program|image)/;

/** @returns `notes`: what is missing, and what the record adds that the user should check */
export function addRecordedSettings(
  read: ProfileFile,
  record: FoundRecord | undefined,
  version: string,
): { file: ProfileFile; notes: string[] } {
  const incomplete = {
    file: read,
    notes: [
      t`Not recovered: clients and their limits, connected programs, zones, and certificate validity. Add them to the profile before a replay or a CA rotation.`,
    ],
  };
  const parsed = parseProfile(read);
  if (!record?.isAgreed || !parsed.ok) return incomplete;
  const isUpgraded = (record.profile.etcd.version ?? version) !== version;
  const fields = listDifferences(parsed.profile, record.profile).map(({ path }) => ({ path, name: path.join('.') }));
  const missing = fields.filter(({ name }) => SIGNER.test(name) || (isUpgraded && SOURCE.test(name)));
  // The one certificate that this computer gets is root's.
  const taken = fields.filter(
    (field) => !missing.includes(field) && !MEASURED.test(field.name) && field.name !== 'certificates.clients.root',
  );
  const { certificates, consumers } = parsed.profile;
  const base = { ...read, certificates: { ...read.certificates, clients: certificates.clients }, consumers };
  const file = copyFields<ProfileFile>(
    base,
    withOwnSsh(record.profile, read),
    taken.map(({ path }) => path),
  );
  const whole = parseProfile(file);
  if (!whole.ok) return incomplete;
  const known = listReach({ profile: parsed.profile, path: '' });
  const added = listReach({ profile: whole.profile, path: '' }).filter((line) => !known.includes(line));
  const notes = added.map((line) => t`From the members’ record: ${line.trim()}`);
  if (missing.length > 0) notes.push(t`Not recovered: ${formatList(missing)}.`);
  return { file, notes };
}
