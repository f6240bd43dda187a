/** Asks for the etcd release that this computer sends to hosts that cannot install the package. */
import type { ReactNode } from 'react';
import { WizardError } from '../../src/base/errors.ts';
import { t } from '../../src/base/language.ts';
import type { ProfileFile } from '../../src/profile/schema.ts';
import { validateArchives } from '../../src/wizard/archives.ts';
import { SEND_ARCHIVE, withArchives } from '../../src/wizard/send-archive.ts';
import { bold, dim, line } from '../lines.ts';
import { ProposalScreen } from './proposal-screen.tsx';

export interface ArchiveScreenProps {
  name: string;
  onDone(apply: (file: ProfileFile) => ProfileFile): void;
  onBack(): void;
}

export const ArchiveScreen = ({ name, onDone, onBack }: ArchiveScreenProps): ReactNode => (
  <ProposalScreen
    title={line(bold(name), dim(t`   send etcd from this computer`))}
    description={SEND_ARCHIVE.description}
    label={SEND_ARCHIVE.label}
    placeholder={t`e.g. ${SEND_ARCHIVE.version}`}
    initial={SEND_ARCHIVE.version}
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
