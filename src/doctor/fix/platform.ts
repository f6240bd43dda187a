/** What a pasted text shows around etcd beside its service manager. Steps are chosen by it. */

import type { Evidence } from '../evidence.ts';
import { judgeOnce } from '../log/whole-text.ts';

/** minikube: a cluster for tests. openshift: gives pods users of its own. localhost: the name that each host has to know itself. */
export type Platform = 'microk8s' | 'minikube' | 'openshift' | 'kubespray' | 'localhost';

const MARKERS: readonly (readonly [Exclude<Platform, 'localhost'>, RegExp])[] = [
  ['microk8s', /\bmicrok8s\b/i],
  ['minikube', /\bminikube (?:v\d|start|stop|logs|delete)|\/var\/lib\/minikube\//],
  ['kubespray', /\bkubespray\b|\/etc\/ssl\/etcd\/ssl\//i],
  ['openshift', /\bopenshift\b|(?:^|[$#>] ?)oc (?:get|describe|logs|adm|apply)\b|\bOCP ?4|\brestricted-v2\b/i],
];

const detectPlatforms = judgeOnce((lines): Platform[] =>
  MARKERS.filter(([, sign]) => lines.some(({ raw }) => sign.test(raw))).map(([name]) => name),
);

/** Of a text only: the hosts of a cluster are asked themselves. */
export const listPlatforms = (
  { door, lines }: Pick<Evidence, 'door' | 'lines'>,
  observations: readonly { values?: Record<string, string> }[] = [],
): Platform[] => [
  ...(observations.some(({ values }) => values?.name === 'localhost') ? ['localhost' as const] : []),
  ...(door === 'lines' ? detectPlatforms(lines) : []),
];
