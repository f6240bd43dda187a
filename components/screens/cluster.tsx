import type { ReactNode } from 'react';
import { t } from '../../src/base/language.ts';
import type { ProfileFile } from '../../src/profile/schema.ts';
import { useWindowSize } from '../../src/terminal/ink.ts';
import {
  BACKUP_ACTIONS,
  CLUSTER_ACTIONS,
  type ClusterAction,
  type ClusterPage,
  MENU_ACTIONS,
  UPGRADE_KEY,
} from '../actions.ts';
import { NotifyPage } from '../features/alerts/page.tsx';
import { Certificates } from '../features/certs/certificates.tsx';
import { Handoffs } from '../features/handoff/page.tsx';
import { MembersPage } from '../features/members/page.tsx';
import { ProfilePage } from '../features/profile/page.tsx';
import { Settings } from '../features/profile/settings.tsx';
import { CopiesPage } from '../features/snapshots/copies-page.tsx';
import { RestorePage } from '../features/snapshots/restore-page.tsx';
import { UpgradePage } from '../features/upgrade/page.tsx';
import { useBindings } from '../keys.tsx';
import { BLANK, bold, dim, line, notice } from '../lines.ts';
import type { MemberEdit, Operation } from '../operations.ts';
import type { PromptQueue } from '../prompt-queue.ts';
import type { AppServices } from '../services.ts';
import { useLoaded } from '../use-loaded.ts';
import { renderSelectedCluster, renderState, type SavedCluster } from './home-lines.ts';
import { MenuScreen } from './menu-screen.tsx';
import { type HomeMemory, usePolledStatuses } from './saved-clusters.ts';

export interface ClusterScreensProps {
  name: string;
  page?: ClusterPage;
  /** Selected first on the page of members. */
  member?: string;
  /** Started from the page before. */
  last?: Operation;
  services: AppServices;
  memory: HomeMemory;
  prompts: PromptQueue;
  message?: string;
  onAction(action: ClusterAction): void;
  /** Opens the details of a member, by its place in the profile. */
  onMember(index: number): void;
  onRenew(which: 'due' | 'all'): void;
  onOperate(operation: Operation): void;
  /** Leaves the page, or the overview. */
  onBack(): void;
}

export function ClusterScreens(props: ClusterScreensProps): ReactNode {
  const { name, member, last, services, prompts, message, onAction, onMember, onRenew, onOperate, onBack } = props;
  const onRotateCa = () => onOperate({ kind: 'rotate-ca' });
  const onRevoke = (client: string) => onOperate({ kind: 'revoke', client });
  const onChange = (apply: (file: ProfileFile) => ProfileFile) => onOperate({ kind: 'settings', apply });
  const onEdit = (edit: MemberEdit) => onOperate({ kind: 'members', edit });
  switch (props.page) {
    case undefined:
      return <Overview {...props} />;
    case 'backups':
      return (
        <MenuScreen
          title={line(bold(name), dim(t`   backups`))}
          entries={BACKUP_ACTIONS.map((action) => ({ ...action, run: () => onAction(action.id) }))}
          message={message}
          about={t`A snapshot is a file with all data of the cluster. Nothing is changed on any host before you have seen the plan and agreed to it.`}
          onBack={onBack}
        />
      );
    case 'certificates':
      return (
        <Certificates {...{ name, services, prompts, message, onRenew, onRotateCa, onRevoke, onChange, onBack }} />
      );
    case 'handoffs':
      return <Handoffs name={name} services={services} onBack={onBack} />;
    case 'members':
      return <MembersPage {...{ name, member, services, message, onEdit, onBack }} onHealth={onMember} />;
    case 'copies':
      return <CopiesPage {...{ name, last, services, message, onOperate, onBack }} />;
    case 'restore':
      return <RestorePage {...{ name, last, services, message, onOperate, onBack }} />;
    case 'notify':
      return <NotifyPage {...{ name, last, services, message, onOperate, onBack }} />;
    case 'restore-keys':
      return <RestorePage {...{ name, last, services, message, onOperate, onBack }} onlyKeys />;
    case 'upgrade':
      return <UpgradePage {...{ name, last, services, message, onOperate, onBack }} />;
    case 'settings':
      return <Settings {...{ name, services, prompts, onBack }} onChange={onChange} />;
    case 'profile':
      return <ProfilePage name={name} services={services} onEdit={() => onAction('edit')} onBack={onBack} />;
  }
}

function Overview({ name, services, memory, message, onAction, onBack }: ClusterScreensProps): ReactNode {
  const { columns } = useWindowSize();
  // A member may have joined or left since the home screen was open.
  memory.profiles = useLoaded(services.listProfiles).value ?? memory.profiles;
  usePolledStatuses([name], services, memory);
  const saved = memory.profiles?.find((each) => each.name === name) ?? { name, hosts: 0, topology: '' };
  const cluster: SavedCluster = { ...saved, status: memory.statuses.get(name) };
  // A cluster that was never set up has no health to show.
  const first = cluster.status?.state === 'new' ? 'replay' : 'health';
  // A letter means the same here, also if its entry is on another page.
  useBindings(
    CLUSTER_ACTIONS.filter((action) => !MENU_ACTIONS.includes(action)).map(
      ({ id, key, title, detail }) =>
        key !== undefined && { keys: [key], help: `${title}: ${detail}`, run: () => onAction(id) },
    ),
  );
  return (
    <MenuScreen
      title={
        cluster.status === undefined
          ? line(bold(name), dim(t`   · checking`))
          : line(bold(name), '   ', renderState(cluster.status), dim(`   ${cluster.status.text}`))
      }
      entries={MENU_ACTIONS.map((action) => ({ ...action, run: () => onAction(action.id) }))}
      initial={memory.entry.get(name) ?? MENU_ACTIONS.findIndex(({ id }) => id === first)}
      tail={[
        BLANK,
        renderSelectedCluster(cluster, columns),
        cluster.status?.release !== undefined &&
          notice('warn', t`${cluster.status.release} ${UPGRADE_KEY} upgrades.`, columns - 1, 3),
      ]}
      message={message}
      about={t`Everything that can be done with this cluster. Nothing is changed on any host before you have seen the plan and agreed to it.`}
      onSelect={(index) => memory.entry.set(name, index)}
      onBack={onBack}
    />
  );
}
