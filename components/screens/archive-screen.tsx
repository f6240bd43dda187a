/** Asks for the etcd release that this computer sends to hosts that cannot install the package. */
import type { ReactNode } from 'react';
import { WizardError } from '../../src/base/errors.ts';
import { t } from '../../src/base/language.ts';
import type { ProfileFile } from '../../src/profile/schema.ts';
import { validateArchives } from '../../src/wizard/archives.ts';
import { proposeRelease, SEND_ARCHIVE, withArchives } from '../../src/wizard/send-archive.ts';
import { bold, dim, line } from '../lines.ts';
import type { AppServices } from '../services.ts';
import { useLoaded } from '../use-loaded.ts';
import { LoadingScreen } from './message-screens.tsx';
import { ProposalScreen } from './proposal-screen.tsx';

export interface ArchiveScreenProps {
  name: string;
  checkDownload: AppServices['checkDownload'];
  /** @param apply changes a profile so that it installs the chosen release */
  onDone(apply: (file: ProfileFile) => ProfileFile): void;
  onBack(): void;
}

export function ArchiveScreen({ name, checkDownload, onDone, onBack }: ArchiveScreenProps): ReactNode {
  const proposal = useLoaded(() => proposeRelease(checkDownload)).value;
  if (proposal === undefined) return <LoadingScreen name={name} what={t`checking etcd’s releases…`} onBack={onBack} />;
  return (
    <ProposalScreen
      title={line(bold(name), dim(t`   send etcd from this computer`))}
      description={SEND_ARCHIVE.description}
      label={SEND_ARCHIVE.label}
      placeholder={t`e.g. ${proposal.version}`}
      initial={proposal.version}
      warning={proposal.warning}
      proposals={[]}
      hint={SEND_ARCHIVE.hint}
      about={t`Nothing changes until you review the plan.`}
      check={async (text) => {
        const problem = validateArchives(text);
        if (problem !== undefined) throw new WizardError('usage', problem);
      }}
      onDone={(text) => onDone((file) => withArchives(file, text))}
      onBack={onBack}
    />
  );
}
