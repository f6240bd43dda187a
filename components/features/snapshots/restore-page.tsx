/** Asks which snapshot is to be restored: all of it, or single keys. */

import { type ReactNode, useState } from 'react';
import { t } from '../../../src/base/language.ts';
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
  const [opened, setOpened] = useState<string>();
  if (opened !== undefined)
    return <KeysPage {...{ name, services, onOperate }} file={opened} onBack={() => setOpened(undefined)} />;
  if (snapshots === undefined) return <LoadingScreen name={name} what={t`looking for snapshots`} onBack={onBack} />;
  const shared = {
    label: t`File`,
    placeholder: t`type the path of a snapshot`,
    proposals: snapshots,
    initial: last?.kind === 'restore' || last?.kind === 'restore-keys' ? last.file : undefined,
    hint: t`${snapshots.length > 0 ? '' : t`There is no snapshot of ${name} in this folder. `}To save a new one, press Esc, then s. That also works when most members are lost, as long as one is left.`,
    message,
    onBack,
  } satisfies Partial<ProposalScreenProps>;
  return onlyKeys ? (
    <ProposalScreen
      {...shared}
      title={line(bold(name), dim(t`   restore single keys`))}
      description={t`First the snapshot, then the keys in it that are to come back. All others stay as they are.`}
      about={t`A path on this machine; ~/ is your home. Snapshots of etcdctl work, too.`}
      verb={t`open`}
      check={async () => undefined}
      onDone={setOpened}
    />
  ) : (
    <ProposalScreen
      {...shared}
      title={line(bold(name), dim(t`   restore a snapshot`))}
      description={t`All members get the data of this file. What they have now is moved aside on each host, not deleted.`}
      about={t`A path on this machine; ~/ is your home. Snapshots of etcdctl work, too. Every change that is later than the snapshot will be lost; the plan says how many there are. Nothing is changed before you have seen it.`}
      check={(file) => services.checkOperation(name, { kind: 'restore', file })}
      also={{ hint: t`single keys`, help: t`shows the keys in it, to bring back only some`, run: setOpened }}
      onDone={(file) => onOperate({ kind: 'restore', file })}
    />
  );
}
