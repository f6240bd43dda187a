/** Exports a cluster: with its state for another computer, or only its profile. */

import { type ReactNode, useState } from 'react';
import { t } from '../../../src/base/language.ts';
import { useWindowSize } from '../../../src/terminal/ink.ts';
import { BLANK, bold, dim, line, paragraph } from '../../lines.ts';
import { MenuScreen } from '../../screens/menu-screen.tsx';
import { ErrorScreen, LoadingScreen } from '../../screens/message-screens.tsx';
import { NewPassphraseScreen } from '../../screens/passphrase-screen.tsx';
import { SaveScreen } from '../../screens/save-screen.tsx';
import type { ClusterPageProps } from '../../services.ts';
import { useLoaded } from '../../use-loaded.ts';

/** @param props.text the profile's YAML */
export function Export({ text, ...props }: ClusterPageProps & { text: string }): ReactNode {
  const { name, services, onBack } = props;
  const { columns } = useWindowSize();
  const [kind, setKind] = useState<'state' | 'profile'>();
  if (kind === 'state') return <ExportWithState {...props} />;
  if (kind === 'profile')
    return (
      <SaveScreen
        title={t`Export profile ${name}`}
        description={t`Copies the profile, including comments. It contains no secrets, so another computer cannot manage a running cluster with this file alone.`}
        label={t`File`}
        initial={`./${name}.yaml`}
        save={(file, replace) => services.saveText(file, text, replace)}
        permissions={t`Only you can read it (0600).`}
        onDone={onBack}
      />
    );
  const about = t`To manage ${name} from another computer, export it with its state: the CA and the client certificates. The file is encrypted with a passphrase and also serves as a backup of the CA.`;
  return (
    <MenuScreen
      title={line(bold(name), dim(t`   export`))}
      head={[paragraph(about, columns - 2, { indent: 1 }), BLANK]}
      entries={[
        { title: t`Export with state`, detail: t`for another computer`, run: () => setKind('state') },
        { title: t`Profile only`, detail: t`no secrets, for version control`, run: () => setKind('profile') },
      ]}
      about={about}
      onBack={onBack}
    />
  );
}

/** Writes an encrypted file with the profile and its state: the CA and the client certificates. */
function ExportWithState({ name, services, onBack }: ClusterPageProps): ReactNode {
  const { value: write, error } = useLoaded(() => services.prepareExport(name));
  const [passphrase, setPassphrase] = useState<string>();
  if (error !== undefined) return <ErrorScreen error={error} onBack={onBack} />;
  if (write === undefined) return <LoadingScreen name={name} what={t`reading the profile`} onBack={onBack} />;
  const title = t`Export ${name} with state`;
  if (passphrase !== undefined)
    return (
      <SaveScreen
        title={title}
        description={t`Saves the encrypted file on this computer. Copy it to the other one afterward.`}
        label={t`File`}
        initial={`./${name}.etcd-wizard`}
        save={(file, replace) => write(file, passphrase, replace)}
        permissions={t`Only you can read it (0600).`}
        onDone={onBack}
      />
    );
  return <NewPassphraseScreen title={title} onDone={setPassphrase} onBack={onBack} />;
}
