/** Plans that remove a member from its host: stop and disable etcd, move its files aside. Pure. */

import type { InitSystem } from '../base/facts.ts';
import { t } from '../base/language.ts';
import { quote, quoteAll } from '../base/quote.ts';
import { getRuntime } from '../runtimes/index.ts';
import { getInit, toInitField } from '../runtimes/init.ts';
import type { Init } from '../runtimes/init-types.ts';
import type { Layout } from '../runtimes/layout.ts';
import { planAction } from './action.ts';
import { getAsidePath } from './foreign-etcd.ts';
import type { Action } from './types.ts';

/** The fields of a `stop-foreign` action that stops and disables a service. */
export const describeServiceStop = (init: Init, service: string) => ({
  commands: init.disable(service),
  service: init.getUnitName(service),
  ...toInitField(init),
});

/**
 * Stops the member and disables its service. For a static pod, the manifest is moved out of the kubelet's folder and
 * kept beside it.
 */
export function planMemberStop(
  name: string,
  layout: Layout,
  init: InitSystem,
  title: string,
  why = t`It is no longer a member.`,
): Action[] {
  const { serviceName: service = '' } = layout;
  const runtime = getRuntime(layout);
  return planAction('stop-foreign', name, {
    // `stop-foreign` normally stops an etcd that is not this cluster's. The run's journal recognizes those stops by
    // their default id, so stopping a member needs another id.
    id: `stop-member:${name}`,
    title,
    why,
    // The "agent" is the kubelet, which runs static pods.
    ...(runtime.usesKubelet
      ? { commands: runtime.listStopCommands(layout), service, pod: true }
      : describeServiceStop(getInit(init), service)),
  });
}

/** `stop-foreign` also stops the cluster's own member; only the id tells. */
export const isMemberStop = ({ id }: Action): boolean => id.startsWith('stop-member:');

/** The action does nothing if the path no longer exists. */
export function planMoveAside(name: string, layout: Layout, from: string, stamp: string, why?: string): Action[] {
  const to = getAsidePath({ layout }, from, stamp);
  return planAction('move-aside', name, {
    id: `move-aside:${name}:${from}`,
    title: t`move ${from} aside`,
    why: why ?? t`Nothing is deleted; it is moved to ${quote(to)}.`,
    commands: [quoteAll(['mv', from, to])],
    from,
    to,
  });
}
