/** Cause: the service manager reports that etcd exits after its start, without saying why. */

import { t } from '../../../base/language.ts';
import { anyCaseOf } from '../../any-of.ts';
import { etcdIsRunning } from '../../checks/contradictions.ts';
import { forEachMember } from '../../checks/helpers.ts';
import { isOfOtherService } from '../../log/manager.ts';
import { INSPECT_POD, STOPPED_REMEDIES } from '../remedies.ts';
import { type Cause, DOWNTIME_EFFECTS, type Pattern } from '../types.ts';

const isAboutEtcdService: Pattern['when'] = (line, _match, lines) => !isOfOtherService(line, lines);

const detectServiceRestarts = forEachMember(({ name, notRunning }) =>
  notRunning?.exitCode
    ? {
        certainty: 'likely',
        text: t`${notRunning.manager} on ${name}: ${notRunning.said} (exit code ${notRunning.exitCode}).`,
      }
    : undefined,
);

export const serviceRestarts: Cause = {
  id: 'service-restarts',
  family: 'start',
  title: t`etcd exits right after it starts`,
  explanation: t`The service manager reports only that etcd stopped, and gives up after several attempts. The reason is in the last lines that etcd itself logged.`,
  patterns: [
    {
      match: anyCaseOf([
        /etcd\S{0,30}: (?:main process exited|Failed with result|Scheduled restart job)/,
        /code=exited, status=[12]\//,
        /\(Result: (?:exit-code|start-limit)\)/,
        /etcd\S{0,20} is not running/,
        'Back-off restarting failed container',
        'CrashLoopBackOff',
        /\bExited +etcd\b/,
        /etcd\S{0,40} exited with code [12]\b/,
        /respawning in \d+ secs/,
        /Job for etcd\S{0,20} failed because the (?:control|service)/,
        /etcd\S{0,20} (?:holdoff time over|service failed|entered failed state|failed\.$)/,
        /Failed to start \W?etcd\b(?!.{0,40}: Unit)/,
      ]),
      certainty: 'possible',
      when: isAboutEtcdService,
    },
    { match: /Start request repeated too quickly|start-limit-hit|start limit hit/i, when: isAboutEtcdService },
  ],
  checks: [detectServiceRestarts],
  ruledOutByLaterOutput: [etcdIsRunning],
  rankAfterEvent: { repeats: 1 },
  leadsTo: DOWNTIME_EFFECTS,
  instructions: t`Read the last lines that etcd itself logged before it stopped. If systemd has given up, reset the unit before you start it again.`,
  commands: [({ log }) => log(), ({ unit }) => unit && `sudo systemctl reset-failed ${unit}`],
  fixedBy: 'replay',
  remedies: { ...STOPPED_REMEDIES, pod: INSPECT_POD },
};
