/** Detects platforms that need their own remedies. */

import type { Evidence } from '../evidence.ts';
import { memoizeByLog } from '../log/whole-text.ts';

/**
 * minikube is a disposable test cluster, and openshift assigns its own users to pods. `localhost` is no product: it
 * stands for a host that cannot resolve the name "localhost".
 */
export type Platform = 'microk8s' | 'minikube' | 'openshift' | 'kubespray' | 'localhost';

const MARKERS: readonly (readonly [Exclude<Platform, 'localhost'>, RegExp])[] = [
  ['microk8s', /\bmicrok8s\b/i],
  ['minikube', /\bminikube (?:v\d|start|stop|logs|delete)|\/var\/lib\/minikube\//],
  ['kubespray', /\bkubespray\b|\/etc\/ssl\/etcd\/ssl\//i],
  ['openshift', /\bopenshift\b|(?:^|[$#>] ?)oc (?:get|describe|logs|adm|apply)\b|\bOCP ?4|\brestricted-v2\b/i],
];

const detectPlatforms = memoizeByLog((lines): Platform[] =>
  MARKERS.filter(([, marker]) => lines.some(({ raw }) => marker.test(raw))).map(([name]) => name),
);

/**
 * `localhost` comes from the name that a rule's match is about. The other platforms are detected only in pasted text.
 */
export const listPlatforms = (
  { source, lines }: Pick<Evidence, 'source' | 'lines'>,
  observations: readonly { values?: Record<string, string> }[] = [],
): Platform[] => [
  ...(observations.some(({ values }) => values?.name === 'localhost') ? ['localhost' as const] : []),
  ...(source === 'lines' ? detectPlatforms(lines) : []),
];
