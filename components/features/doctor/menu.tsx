/** The doctor's first screen. */

import type { ReactNode } from 'react';
import { t } from '../../../src/base/language.ts';
import { bold, line } from '../../lines.ts';
import { type MenuEntry, MenuScreen } from '../../screens/menu-screen.tsx';
import type { SavedProfile } from '../../services.ts';
import { useLoaded } from '../../use-loaded.ts';
import { usePastedError } from './symptoms.tsx';

interface DoctorMenuProps {
  entries: readonly MenuEntry[];
  listProfiles(): Promise<readonly SavedProfile[]>;
  onDiagnose(profile: string): void;
  onPaste(text: string): void;
  onBack(): void;
}

export function DoctorMenu({ entries, listProfiles, onDiagnose, onPaste, onBack }: DoctorMenuProps): ReactNode {
  usePastedError(onPaste);
  // Damaged profiles are left out; the home screen reports them.
  const profiles = (useLoaded(listProfiles).value ?? []).filter(({ problem }) => problem === undefined);
  const clusterEntries = profiles.map(({ name }) => ({
    title: name,
    detail: t`connects, reads files and logs`,
    run: () => onDiagnose(name),
  }));
  return (
    <MenuScreen
      title={line(bold(t`Troubleshoot`))}
      entries={[...entries, ...clusterEntries]}
      about={t`Finds out why a TLS handshake fails or etcd does not start. With access to a cluster, it connects to every member the way etcd and its clients do, and reads files, settings and logs on the hosts. Pasted text needs no access. Nothing changes until you review a plan.`}
      onBack={onBack}
    />
  );
}
