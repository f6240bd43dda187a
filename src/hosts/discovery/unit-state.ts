/** The state of a systemd unit, from the properties that `systemctl show` prints. */

import type { EtcdService } from './types.ts';

type UnitState = Pick<EtcdService, 'state' | 'isIdle' | 'isActive' | 'isEnabled' | 'exitCode' | 'restarts'>;

export function readUnitState(properties: Record<string, string>): UnitState {
  const { LoadState, ActiveState = '', SubState = '', Result = 'success' } = properties;
  const isActive = ActiveState === 'active' || ActiveState === 'reloading';
  const isEnabled = properties.UnitFileState === 'enabled';
  const result = Result === 'success' ? '' : `, ${Result}`;
  return {
    state: `${LoadState === 'masked' ? 'masked, ' : ''}${ActiveState} (${SubState}${result})`,
    isIdle: ActiveState === 'inactive' && !isEnabled,
    isActive,
    // ExecMainCode 1 (CLD_EXITED) means that the process exited by itself. Otherwise ExecMainStatus is a signal.
    exitCode: !isActive && properties.ExecMainCode === '1' ? Number(properties.ExecMainStatus) : undefined,
    restarts: Number(properties.NRestarts) || undefined,
    isEnabled,
  };
}
