/** Opens the pages of a saved cluster in the app. */

import { expect, vi } from 'vitest';
import { listAdvancedActions, listMenuActions } from '../../components/actions.ts';
import type { AppServices } from '../../components/services.ts';
import { WizardError } from '../../src/base/errors.ts';
import { CLUSTER_MENU } from '../../src/commands/app/cluster-menu.ts';
import { type FakeOptions, fakeServices } from '../terminal/fixtures/services.ts';
import { drawApp, KEY } from './draw.tsx';

export const MENU_ACTIONS = listMenuActions(CLUSTER_MENU);

export const HOMELAB = { name: 'homelab', hosts: 3, topology: 'external' };

/** From the first entry of a cluster's menu into another one. */
export function toEntry(id: string, menu = MENU_ACTIONS): string[] {
  const index = menu.findIndex((each) => each.id === id);
  if (index === -1) return [KEY.end, KEY.enter, ...toEntry(id, listAdvancedActions(CLUSTER_MENU))];
  return [...Array.from({ length: index }, () => KEY.down), KEY.enter];
}

interface Options extends Partial<FakeOptions> {
  columns?: number;
  rows?: number;
  services?: Partial<AppServices>;
}

/** Opens the menu of homelab and presses the keys. */
export async function openCluster(
  { columns = 80, rows = 24, services: more, ...options }: Options = {},
  ...keys: string[]
) {
  const services = { ...fakeServices({ pace: 1, profiles: [HOMELAB], ...options }), ...more };
  const operate = vi.spyOn(services, 'operate');
  const screen = drawApp(services, undefined, { columns, rows });
  await screen.shows(options.statuses?.homelab?.text ?? 'healthy');
  await screen.press('o');
  await screen.shows('Connect a client');
  await screen.press(...keys);
  /** The operations that the screens have started. */
  const operations = () => operate.mock.calls.map(([, operation]) => operation);
  return { ...screen, services, operations };
}

/** A service that fails. */
export const refuse = (text: string) => () => Promise.reject(new WizardError('bad-input', text));

/** Checks that a page says why its data cannot be loaded, and leads back. */
export async function expectLoadError(service: keyof AppServices, ...keys: string[]): Promise<void> {
  const screen = await openCluster({ services: { [service]: refuse('It is gone.') } }, ...keys);
  await screen.shows('✗ It is gone.');
  await screen.press(KEY.enter);
  expect(screen.text()).not.toContain('It is gone.');
}
