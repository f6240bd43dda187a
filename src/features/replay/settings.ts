/** Applies settings that the user has changed in the app. They are saved in the profile once the plan is accepted. */

import { WizardError } from '../../base/errors.ts';
import { t } from '../../base/language.ts';
import type { CommandIo } from '../../frontends/io.ts';
import { renewsOnHosts } from '../../profile/authority.ts';
import { ALL_FIELDS, ownFields } from '../../profile/owned-fields.ts';
import { parseProfile } from '../../profile/parse.ts';
import type { Profile, ProfileFile } from '../../profile/schema.ts';
import type { LoadedProfile } from '../../profile/store.ts';
import type { OperationRequest } from '../../runner/run.ts';
import { WRITE_NAMES } from './write-names.ts';

export interface SettingsOptions {
  /** Changes the profile. It is called for the plan, and again on the file's current content when that is saved. */
  apply(file: ProfileFile): ProfileFile;
  /** The fields that this run applies. Absent: the whole profile, as on the settings screen. */
  fields?: readonly string[];
  /** Also adds the members' names to their /etc/hosts. */
  writesNames?: true;
}

/** @throws WizardError `bad-input` */
export async function buildRequest(
  _io: CommandIo,
  loaded: LoadedProfile,
  reference: string,
  { apply, fields, writesNames }: SettingsOptions,
): Promise<OperationRequest> {
  const parsed = parseProfile(apply(loaded.file));
  if (!parsed.ok)
    throw new WizardError('bad-input', t`These settings are incompatible.`, {
      why: parsed.problems.map(({ field, expected }) => t`${field}: expected ${expected}.`).join('\n'),
    });
  return {
    profile: { ...loaded, profile: parsed.profile },
    profileName: reference,
    edit: { apply, when: 'planned' },
    operation: {
      owns: fields ? ownFields(...fields) : ALL_FIELDS,
      allowed: {},
      ...(writesNames && { plan: WRITE_NAMES }),
      // A new cluster keeps the default headline.
      headline: ({ state }) => (state === 'new' ? undefined : describeChange(loaded.profile, parsed.profile)),
    },
  };
}

function describeChange(before: Profile, after: Profile): string {
  const [wasOn, isOn] = [before, after].map(renewsOnHosts);
  if (wasOn === isOn) return t`The new settings are applied.`;
  return isOn ? t`Automatic renewal on the hosts is on.` : t`Automatic renewal on the hosts is off.`;
}
