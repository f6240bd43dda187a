/** Problems as users describe them, each with the symptom whose causes it shares. */

import { t } from '../../base/language.ts';
import type { SymptomId } from '../causes/ids.ts';

export const EVERYDAY_SYMPTOMS: Readonly<Partial<Record<SymptomId, string>>> = {
  'deadline-exceeded': t`etcdctl hangs or times out`,
  'peer-inactive': t`One Pi (or other host) is down`,
  'no-quorum': t`The whole cluster is down`,
  'connection-refused': t`etcd does not start, or refuses connections`,
  'publish-timeout': t`A member does not join the cluster`,
  'server-refused': t`A client reports a certificate error`,
  'requests-slow': t`etcd is slow`,
};
