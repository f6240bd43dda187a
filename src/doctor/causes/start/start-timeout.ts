import { t } from '../../../base/language.ts';
import { etcdIsRunning } from '../../checks/contradictions.ts';
import { hasTlsError, ifText } from '../../log/whole-text.ts';
import { type Cause, DOWN } from '../types.ts';
import { START_TIMEOUT } from './shared.ts';

export const startTimeout: Cause = {
  id: 'start-timeout',
  family: 'start',
  title: t`systemd ended etcd because it was not ready in time`,
  explanation: t`With Type=notify systemd waits until etcd reports that it is ready, and etcd does so only when it has a quorum. The first of several members therefore waits for the others: start all of them together.`,
  patterns: [{ match: START_TIMEOUT, when: ifText((lines) => !hasTlsError(lines)) }],
  ruledOutBy: [etcdIsRunning],
  leadsTo: DOWN,
  instructions: t`Start all members at the same time (systemctl start --no-block etcd), and check whether they reach each other; TimeoutStartSec=0 lets systemd wait.`,
  commands: [({ start, unit }) => (unit ? `sudo systemctl start --no-block ${unit}` : start)],
  fixedBy: 'replay',
};
