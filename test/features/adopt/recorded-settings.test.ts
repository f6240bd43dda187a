import { expect, it } from 'vitest';
import { addRecordedSettings } from '../../../src/features/adopt/recorded-settings.ts';
import type { FoundRecord } from '../../../src/plan/applied/record.ts';
import { parseProfile } from '../../../src/profile/parse.ts';
import type { ProfileFile } from '../../../src/profile/schema.ts';

const MEASURED: ProfileFile = { schemaVersion: 1, name: 'lab', hosts: [{ name: 'pi1', address: '10.0.0.1' }] };

it.each([
  ['leaves out the lifetime that version 1.7 recorded as its default, and says so', '1.7.0+1a2b3c4d', 1825, undefined],
  ['keeps five years that are not the default of the record’s version', '2.0.0', 1825, 1825],
  ['keeps a lifetime that the user chose', '1.7.0', 365, 365],
])('a recovered profile %s', (_title, version, validityDays, expected) => {
  const parsed = parseProfile({ ...MEASURED, certificates: { validityDays } });
  const record = { profile: parsed.ok ? parsed.profile : expect.fail(), isAgreed: true, version } as FoundRecord;
  const { file, notes } = addRecordedSettings(MEASURED, record, '3.6.0');
  expect([file.certificates?.validityDays, notes.length]).toEqual([expected, expected === undefined ? 1 : 0]);
});
