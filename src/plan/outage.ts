import { t } from '../base/language.ts';
import type { ClusterView } from './view.ts';

/** Before the kubelet of a Kubernetes node starts etcd, it waits out two requests to the API server, which hangs without etcd. */
export const estimateOutage = ({ hosts }: Pick<ClusterView, 'hosts'>): string =>
  hosts.some((view) => view.isControlPlane || view.runtime.isShared(view)) ? t`one to two minutes` : t`a few seconds`;
