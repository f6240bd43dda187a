/** Plans that each static pod's image is on its host. `engine/apply/images.ts` sees to that before anything changes. Pure. */
import { t } from '../base/language.ts';
import { quoteAll } from '../base/quote.ts';
import { getEtcdImage } from '../runtimes/static-pod/manifest.ts';
import { planAction } from './action.ts';
import { getRound, isStart } from './rounds.ts';
import { runsReplacedMember } from './safety/find-outage.ts';
import type { Action } from './types.ts';
import type { ClusterView } from './view.ts';

declare module './types.ts' {
  interface FeatureActions {
    /** `isKubeadms`: the profile cannot change the image. */
    'pull-image': { image: string; isKubeadms?: true };
  }
}

/** Covers every pod that these actions start, unless it runs with that image already. */
export function planImages({ hosts }: ClusterView, actions: readonly Action[]): Action[] {
  const firstRound = Math.min(...actions.map(getRound));
  return hosts.flatMap((view) => {
    const { name, runtime, version = '', image = getEtcdImage(version), configuredImage, isControlPlane } = view;
    const isInUse = image === configuredImage && (view.process !== undefined || runsReplacedMember(view));
    if (!runtime.runsImage || isInUse || !actions.some((each) => isStart(each) && each.host === name)) return [];
    return planAction('pull-image', name, {
      title: t`pull ${image}, unless the host has it`,
      why: t`etcd cannot start without it.`,
      commands: [quoteAll(['crictl', 'pull', image])],
      image,
      ...(isControlPlane && { isKubeadms: true }),
      ...(firstRound !== 1 && { round: firstRound }),
    });
  });
}
