import { t } from '../../base/language.ts';
import type { MenuTools } from '../../runner/feature.ts';
import { chooseOrType } from '../../runner/menu-prompts.ts';
import { upgradeOperation } from './operations.ts';

/** Runs `upgrade` with a release that is proposed or typed. Packages need none. */
export async function upgradeWithPrompts({ io, services, prompter }: MenuTools, name: string): Promise<void> {
  const { present, releases } = await services.listUpgrades(name);
  const question = t`${name} runs etcd ${present}. Upgrade to? Enter a number or version`;
  const to = present === undefined ? undefined : await chooseOrType(prompter, question, releases);
  if (present === undefined || to !== undefined) await upgradeOperation.run(io, name, { to, archive: [] });
}
