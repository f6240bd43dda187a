import { t } from '../../base/language.ts';
import type { MenuTools } from '../../runner/feature.ts';
import { chooseOrType } from '../../runner/menu-prompts.ts';
import { upgradeOperation } from './operations.ts';

const PACKAGE = 'package';

/**
 * Runs `upgrade` with a release that is proposed or typed. Packages need none, unless their version has a problem. That question
 * is skipped in a pipe, because scripts written for earlier releases do not answer it.
 */
export async function upgradeWithPrompts({ io, services, prompter }: MenuTools, name: string): Promise<void> {
  const { present, releases, problem } = await services.listUpgrades(name);
  const to =
    present !== undefined
      ? await chooseOrType(prompter, t`${name} runs etcd ${present}. Upgrade to? Enter a number or version`, releases)
      : problem === undefined || !io.interactive
        ? PACKAGE
        : await chooseOrType(prompter, t`${problem} Upgrade to? Enter a number or version`, [
            ...releases,
            { value: PACKAGE, text: t`Latest package` },
          ]);
  if (to !== undefined) await upgradeOperation.run(io, name, { to: to === PACKAGE ? undefined : to, archive: [] });
}
