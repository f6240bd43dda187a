import { renderMemberTable, sampleHealth } from '../../../components/features/members/table.ts';
import { toText } from '../../../components/lines.ts';
import { cleanLine } from '../../base/clean.ts';
import { asWizardError } from '../../base/errors.ts';
import { t } from '../../base/language.ts';
import type { MenuTools } from '../../runner/feature.ts';

/** Roles are shown if the cluster answers without prompts. */
export async function showMembers({ io, services }: MenuTools, name: string): Promise<void> {
  const [{ profile }, check] = await Promise.all([
    services.loadProfile(name),
    sampleHealth(name, services).then(
      (value) => ({ value, said: value.quorum }),
      (error: unknown) => ({ error, said: asWizardError(error).message }),
    ),
  ]);
  for (const line of renderMemberTable(profile, check, Number.POSITIVE_INFINITY)) io.out(toText(line).trim());
  io.out(cleanLine(check.said));
  io.out(t`To change them: etcd-wizard member add|replace|remove ${name} MEMBER`);
}
