import { t } from '../../../base/language.ts';
import { type Cause, DOWN } from '../types.ts';

export const unitNotReloaded: Cause = {
  id: 'unit-not-reloaded',
  family: 'start',
  title: t`systemd still has the former unit: its files changed since it read them`,
  explanation: t`systemd reads the files of a unit when it starts, and when it is told to. Until then a changed line has no effect, and afterwards only on the next start of etcd.`,
  patterns: [{ match: /etcd\S{0,20} changed on disk\. Run 'systemctl daemon-reload'/ }],
  leadsTo: DOWN,
  instructions: t`Have systemd read its files again, then restart etcd: one member after another.`,
  commands: [({ reload }) => reload, ({ restart }) => restart],
};
