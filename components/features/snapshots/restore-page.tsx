/** Asks which snapshot is to be restored: all of it, or single keys. */

import { type ReactNode, useState } from 'react';
import { t } from '../../../src/base/language.ts';
import { nameProgram } from '../../../src/base/program-name.ts';
import type { OperationPageProps } from '../../feature.ts';
import { bold, dim, line } from '../../lines.ts';
import { LoadingScreen } from '../../screens/message-screens.tsx';
import { ProposalScreen, type ProposalScreenProps } from '../../screens/proposal-screen.tsx';
import { useLoaded } from '../../use-loaded.ts';
import { KeysPage } from './keys-page.tsx';

export function RestorePage({
  name,
  services,
  message,
  last,
  onlyKeys = false,
  onOperate,
  onBack,
}: OperationPageProps & { onlyKeys?: boolean }): ReactNode {
  const { value: snapshots } = useLoaded(() => services.listSnapshots(name));
  const isScheduled = useLoaded(() => services.loadProfile(name)).value?.profile.snapshots !== undefined;
  const [opened, setOpened] = useState<string>();
  if (opened !== undefined)
    return <KeysPage {...{ name, services, onOperate }} file={opened} onBack={() => setOpened(undefined)} />;
  if (snapshots === undefined) return <LoadingScreen name={name} what={t`looking for snapshots`} onBack={onBack} />;
  const shared = {
    label: t`File`,
    placeholder: t`type the path to a snapshot`,
    isPath: true,
    proposals: snapshots,
    initial: last?.kind === 'restore' || last?.kind === 'restore-keys' ? last.file : undefined,
    hint: [
      snapshots.length === 0 && t`No snapshots of ${name} in this folder.`,
      t`To take one, go back and choose Back up now; one running member is enough.`,
      isScheduled &&
        nameProgram(t`To download a scheduled backup from a host, run "etcd-wizard snapshot list ${name}".`),
    ]
      .filter(Boolean)
      .join(' '),
    message,
    onBack,
  } satisfies Partial<ProposalScreenProps>;
  return onlyKeys ? (
    <ProposalScreen
      {...shared}
      title={line(bold(name), dim(t`   restore selected keys`))}
      description={t`Choose a snapshot, then the keys to restore. All other keys are left unchanged.`}
      about={t`A path on this computer; ~/ is your home folder. Snapshots from etcdctl also work.`}
      verb={t`open`}
      check={async () => undefined}
      onDone={setOpened}
    />
  ) : (
    <ProposalScreen
      {...shared}
      title={line(bold(name), dim(t`   restore a snapshot`))}
      description={t`All members are restored from this file. Their current data is moved aside on each host, not deleted.`}
      about={t`A path on this computer; ~/ is your home folder. Snapshots from etcdctl also work. All changes made after the snapshot will be lost; the plan shows how many. Nothing changes until you review it.`}
      check={(file) => services.checkOperation(name, { kind: 'restore', file })}
      also={{ hint: t`select keys`, help: t`lists its keys so you can restore only some`, run: setOpened }}
      onDone={(file) => onOperate({ kind: 'restore', file })}
    />
  );
}
