/** The page of a saved cluster, for tests of what it leads to. */
import { listMenuActions } from '../../components/actions.ts';
import type { AppServices } from '../../components/services.ts';
import { CLUSTER_MENU } from '../../src/commands/app/cluster-menu.ts';
import { type FakeOptions, fakeServices } from '../terminal/fixtures/services.ts';
import { drawApp, KEY } from './draw.tsx';

export const MENU_ACTIONS = listMenuActions(CLUSTER_MENU);

interface Options extends Partial<FakeOptions> {
  columns?: number;
  rows?: number;
  unicode?: boolean;
  services?: Partial<AppServices>;
}

/** From the first entry of a cluster's menu into another one. */
export const toEntry = (id: string): string[] => [
  ...Array.from({ length: MENU_ACTIONS.findIndex((each) => each.id === id) }, () => KEY.down),
  KEY.enter,
];

/** Opens the menu of homelab in the app and presses the keys. */
export async function openCluster(
  { columns = 80, rows = 24, unicode = true, services: more = {}, ...options }: Options = {},
  ...keys: string[]
) {
  const profiles = [{ name: 'homelab', hosts: 3, topology: 'external' }];
  const services = { ...fakeServices({ pace: 1, profiles, ...options }), ...more };
  const drawing = drawApp(services, {}, { columns, rows }, unicode);
  await drawing.shows(options.statuses?.homelab?.text ?? 'healthy');
  await drawing.press('o');
  await drawing.shows('Connect a program');
  await drawing.press(...keys);
  return drawing;
}
