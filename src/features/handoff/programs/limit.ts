/** `handoff limit`: sets the access of one client in the profile, and applies only that. Its files stay valid. */

import { isDeepStrictEqual } from 'node:util';
import { uniq } from 'es-toolkit/array/uniq';
import type { AccessRules } from '../../../../components/features/handoff/connected.ts';
import { WizardError } from '../../../base/errors.ts';
import { t } from '../../../base/language.ts';
import { formatOwnCommand } from '../../../base/suggested-command.ts';
import { formatAccess } from '../../../etcd/users.ts';
import type { CommandIo } from '../../../frontends/io.ts';
import { ownFields } from '../../../profile/owned-fields.ts';
import type { ProfileFile } from '../../../profile/schema.ts';
import type { LoadedProfile } from '../../../profile/store.ts';
import { createOwnFileError, parseChangedProfile } from '../../../runner/profile-edit.ts';
import type { OperationRequest } from '../../../runner/run.ts';
import { createBuiltInError, createUnknownError, findProgram, getWizardClient, readPrograms } from './read.ts';

export interface LimitOptions {
  program: string;
  prefixes: readonly string[];
  /** Lifts the limit. */
  allKeys?: boolean;
}

/** @throws WizardError `usage`, `bad-input` */
export async function buildRequest(
  io: CommandIo,
  loaded: LoadedProfile,
  reference: string,
  { program: name, prefixes, allKeys = false }: LimitOptions,
): Promise<OperationRequest> {
  if (allKeys === prefixes.length > 0)
    throw new WizardError('usage', t`Use either ${'--prefix'} or ${'--all-keys'}.`, { next: ['--prefix /my-app/'] });
  const { clients } = loaded.profile.certificates;
  const programs = await readPrograms(io, reference);
  const program = findProgram(programs, name);
  const client = program ? program.client : name;
  if (program?.isBuiltIn || client === getWizardClient(loaded.profile)) throw createBuiltInError(client ?? name);
  if (program === undefined) throw createUnknownError(loaded.profile.name, name, programs);
  const entry = clients.find(({ commonName }) => commonName === client);
  if (entry === undefined) throw new WizardError('bad-input', t`${name} has no certificate of its own to limit.`);

  const { access: presentRules, ...unlimited } = entry;
  const access = allKeys ? undefined : toRules(prefixes, presentRules);
  const changed = { ...unlimited, ...(access && { access }) };
  const apply = (file: ProfileFile): ProfileFile => {
    const edited = (file.certificates?.clients ?? clients).map((each) => (each.commonName === client ? changed : each));
    return { ...file, certificates: { ...file.certificates, clients: edited } };
  };
  const profile = parseChangedProfile(apply(loaded.file), t`${name} cannot be limited.`, (field) => field);
  if (!loaded.stored && !isDeepStrictEqual(access, presentRules))
    throw createOwnFileError(loaded, [
      t`Set this under certificates.clients in the file, then run the same command again:`,
      JSON.stringify(changed),
    ]);
  const headline = () =>
    access ? t`${name} can only ${formatAccess(access)}. Its files stay valid.` : t`${name} can use all keys.`;
  return {
    profile: { ...loaded, profile },
    profileName: reference,
    edit: { apply, when: 'planned' },
    operation: {
      owns: ownFields(['certificates', 'clients', entry.commonName]),
      allowed: {},
      command: formatOwnCommand(['handoff', 'limit', reference, name], { '--prefix': prefixes, '--all-keys': allKeys }),
      reportsAccess: true,
      headline,
      unchangedHeadline: headline,
    },
  };
}

/** Guard: a limit never lets a read-only client write, and an empty prefix, as from an unset variable, never opens all keys. */
function toRules(prefixes: readonly string[], present: AccessRules = []): AccessRules {
  const isReadOnly = present.length > 0 && present.every(({ may }) => may === 'read');
  return uniq(prefixes).map((prefix) => {
    const sameRule = present.find((each) => each.prefix === prefix);
    if (sameRule !== undefined) return sameRule;
    if (prefix === '') throw new WizardError('usage', t`A key prefix cannot be empty.`);
    const covering = present.filter((each) => prefix.startsWith(each.prefix));
    const couldOnlyRead = covering.length > 0 ? covering.every(({ may }) => may === 'read') : isReadOnly;
    return { prefix, may: couldOnlyRead ? 'read' : 'write' };
  });
}
