/** Cause: systemd killed etcd at its start timeout, usually because it was waiting for a quorum. */

import { t } from '../../../base/language.ts';
import { etcdIsRunning } from '../../checks/contradictions.ts';
import { hasTlsError, ifText } from '../../log/whole-text.ts';
import { type Cause, DOWNTIME_EFFECTS } from '../types.ts';
import { START_TIMEOUT } from './shared.ts';

export const startTimeout: Cause = {
  id: 'start-timeout',
  family: 'start',
  title: t`systemd killed etcd because it was not ready in time`,
  explanation: t`With Type=notify, systemd waits until etcd reports that it is ready, which etcd does only once it has quorum. The first member therefore waits for the other members: start them all together.`,
  // With a TLS error in the text, the timeout is only a consequence of that error.
  patterns: [{ match: START_TIMEOUT, when: ifText((lines) => !hasTlsError(lines)) }],
  ruledOutByLaterOutput: [etcdIsRunning],
  leadsTo: DOWNTIME_EFFECTS,
  instructions: t`Start all members at the same time (systemctl start --no-block etcd) and check that they can reach each other; TimeoutStartSec=0 makes systemd keep waiting.`,
  commands: [({ start, unit }) => (unit ? `sudo systemctl start --no-block ${unit}` : start)],
  fixedBy: 'replay',
};
