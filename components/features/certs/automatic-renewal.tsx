/** The page that turns automatic renewal on or off: a timer on this computer, or, with Vault, on the hosts. */

import { type ReactNode, useState } from 'react';
import { asWizardError } from '../../../src/base/errors.ts';
import { t } from '../../../src/base/language.ts';
import { nameProgram } from '../../../src/base/program-name.ts';
import type { ProfileFile } from '../../../src/profile/schema.ts';
import { useWindowSize } from '../../../src/terminal/ink.ts';
import { renderKey, useCommandKeys } from '../../command-keys.ts';
import { useBindings } from '../../keys.tsx';
import { BLANK, bold, dim, line, paragraph } from '../../lines.ts';
import { MenuScreen } from '../../screens/menu-screen.tsx';
import type { ClusterPageProps } from '../../services.ts';
import { useLoaded } from '../../use-loaded.ts';

export interface AutomaticRenewalProps extends ClusterPageProps {
  /** Shows the plan for the profile as `apply` changes it. */
  onChange(apply: (file: ProfileFile) => ProfileFile): void;
  /** Opens the page that creates a calendar reminder. */
  onRemind(): void;
}

export function AutomaticRenewal({ name, services, onChange, onRemind, onBack }: AutomaticRenewalProps): ReactNode {
  const { columns } = useWindowSize();
  const vault = useLoaded(() => services.loadProfile(name)).value?.profile.ca.vault;
  // The output of the last action. An indented line is a command; the app shows a key for it if it can run it.
  const [result, setResult] = useState<string[]>([]);
  const showResultOf = (work: Promise<string[]>) => {
    setResult([t`One moment…`]);
    void work.then(setResult, (thrown: unknown) => setResult([asWizardError(thrown).message]));
  };
  const { keys, bindings } = useCommandKeys(result);
  useBindings(bindings);
  const renewsOnHosts = vault?.renewOnHosts === true;
  const toggleOnHosts = ({ ca, ...file }: ProfileFile): ProfileFile =>
    ca?.vault === undefined
      ? { ...file, ca }
      : { ...file, ca: { ...ca, vault: { ...ca.vault, renewOnHosts: !renewsOnHosts } } };
  return (
    <MenuScreen
      title={line(bold(name), dim(t`   automatic renewal`))}
      entries={[
        {
          title: t`Enable on this computer`,
          detail: t`checks every few hours while it is on`,
          run: () => showResultOf(services.setUpTimer(name).then(({ lines }) => lines)),
        },
        {
          title: t`Disable on this computer`,
          detail: t`removes the timer`,
          run: () => showResultOf(services.removeTimer(name)),
        },
        ...(vault === undefined
          ? []
          : [
              {
                title: renewsOnHosts ? t`Disable on the hosts` : t`Enable on the hosts`,
                detail: t`each uses its own Vault login; shows the plan first`,
                run: () => onChange(toggleOnHosts),
              },
            ]),
        { title: t`Remind me instead`, detail: t`create a calendar reminder`, run: onRemind },
      ]}
      tail={
        result.length > 0 && [
          BLANK,
          result.map((text) => {
            const key = keys.get(text);
            if (key !== undefined) return line('   ', renderKey(key));
            return paragraph(nameProgram(text.trim()), columns - 2, { indent: text.startsWith(' ') ? 3 : 1 });
          }),
        ]
      }
      about={t`Certificates are renewed two-thirds of the way through their lifetime. A timer cannot answer prompts, so this computer first checks that it can log in to the hosts without any.`}
      onBack={onBack}
    />
  );
}
