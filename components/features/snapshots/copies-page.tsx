/** Asks where the hosts keep off-cluster copies of their snapshots. */
import type { ReactNode } from 'react';
import { t } from '../../../src/base/language.ts';
import type { OperationPageProps } from '../../feature.ts';
import { bold, dim, line } from '../../lines.ts';
import { ErrorScreen, LoadingScreen } from '../../screens/message-screens.tsx';
import { ProposalScreen } from '../../screens/proposal-screen.tsx';
import { useLoaded } from '../../use-loaded.ts';

export function CopiesPage({ name, services, message, last, onOperate, onBack }: OperationPageProps): ReactNode {
  const { value: saved, error } = useLoaded(() => services.loadProfile(name));
  if (error !== undefined) return <ErrorScreen error={error} onBack={onBack} />;
  if (saved === undefined) return <LoadingScreen name={name} what={t`reading the profile`} onBack={onBack} />;
  const to = saved.profile.snapshots?.copies?.to;
  return (
    <ProposalScreen
      title={line(bold(name), dim(t`   copy snapshots elsewhere`))}
      description={t`The hosts save the data, and copy it there, encrypted: a fire takes them and their snapshots.`}
      label={t`Place`}
      placeholder="backup@nas.home:/srv/etcd"
      proposals={
        to === undefined
          ? []
          : [
              { value: to, text: to },
              { value: 'none', text: t`none   ends it; the copies stay` },
            ]
      }
      initial={last?.kind === 'copies' ? last.to : undefined}
      hint={t`A host with SSH: backup@nas.home:/srv/etcd. A disk at one of the hosts: /mnt/usb. S3: s3:https://SERVER/BUCKET.`}
      message={message}
      about={t`Logins and keys are asked for next, and lie on the hosts where root alone can read them. At the end you get the password of the copies, without which nobody can open them. Nothing is changed before you have seen the plan.`}
      check={(place) => services.checkOperation(name, { kind: 'copies', to: place })}
      onDone={(place) => onOperate({ kind: 'copies', to: place })}
      onBack={onBack}
    />
  );
}
