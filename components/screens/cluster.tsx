import type { ReactNode } from 'react';
import { t } from '../../src/base/language.ts';
import { useWindowSize } from '../../src/terminal/ink.ts';
import { listMenuActions, UPGRADE_KEY } from '../actions.ts';
import type { PageProps } from '../feature.ts';
import { PAGES } from '../features/index.ts';
import { useBindings } from '../keys.tsx';
import { BLANK, bold, dim, line, notice } from '../lines.ts';
import { useLoaded } from '../use-loaded.ts';
import { renderSelectedCluster, renderState, type SavedCluster } from './home-lines.ts';
import { MenuScreen } from './menu-screen.tsx';
import { type HomeMemory, usePolledStatuses } from './saved-clusters.ts';

export interface ClusterScreensProps extends PageProps {
  /** Absent: the cluster's menu. */
  page?: string | undefined;
  memory: HomeMemory;
}

export function ClusterScreens(props: ClusterScreensProps): ReactNode {
  const Page = (props.page === undefined ? undefined : PAGES[props.page]) ?? Overview;
  return <Page {...props} />;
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
  const menu = listMenuActions(services.clusterActions);
  // A letter means the same here, also if its entry is on another page.
  useBindings(
    services.clusterActions
      .filter(({ isOnPage }) => isOnPage)
      .map(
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
      entries={menu.map((action) => ({ ...action, run: () => onAction(action.id) }))}
      initial={memory.entry.get(name) ?? menu.findIndex(({ id }) => id === first)}
      tail={[
        BLANK,
        renderSelectedCluster(cluster, columns),
        cluster.status?.release !== undefined &&
          notice('warn', t`${cluster.status.release} Press ${UPGRADE_KEY} to upgrade.`, columns - 1, 3),
      ]}
      message={message}
      about={t`All actions for this cluster. Nothing changes on any host until you confirm the plan.`}
      onSelect={(index) => memory.entry.set(name, index)}
      onBack={onBack}
    />
  );
}
