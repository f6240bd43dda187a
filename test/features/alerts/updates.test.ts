/** When a plan sets alerts up again, and what it says if they fail. */
import { it } from 'vitest';
import { NOTIFY } from '../../../src/etcd/host-timers.ts';
import { SECRET_FILE } from '../../../src/features/alerts/plan.ts';
import { DAY, NOW } from '../../plan/fixtures.ts';
import { checkScenes, file, given, gone, running, type Scenes, showFindings, showSteps } from '../../plan/scenes.ts';

const SECONDS = NOW / 1000;
const OK = `ok ${SECONDS} It works.\n`;
const wanted = { pi1: { files: ['/a', '/b'].map((path) => ({ path, text: 'x', mode: 0o600 })), start: ['start'] } };
const WRITTEN = [file('pi1', '/a', 'x'), file('pi1', '/b', 'x')];
const changed = file('pi1', '/b', 'y');
const NOTICES: Scenes[string] = [
  running({ notify: { to: 'ntfy:https://ntfy.sh/homelab' } }),
  given({ alertFiles: wanted }),
  ...WRITTEN,
  file('pi1', NOTIFY.settings, 'service=ntfy\nurl=https://ntfy.sh\ntopic=homelab\n'),
  file('pi1', NOTIFY.result, OK),
  file('pi1', SECRET_FILE, undefined, { sha256: 'old' }),
];

it('a plan sets alerts up again where they differ, and warns if they fail', () =>
  checkScenes(
    {
      'messages are set up': NOTICES,
      'the user gives the same secret': [...NOTICES, given({ notifySecret: 'old' })],
      'the user gives another': [...NOTICES, given({ notifySecret: 'new' })],
      'the secret is gone': [...NOTICES, gone('pi1', SECRET_FILE)],
      'a file of the messages differs': [...NOTICES, changed],
      'their setup has failed': [...NOTICES, file('pi1', NOTIFY.result, `unready ${SECONDS} No route.`)],
      'they have failed since': [...NOTICES, file('pi1', NOTIFY.result, `failed ${SECONDS} No route.`)],
      'their timer has not run for a day': [...NOTICES, given({ now: NOW + DAY })],
    },
    'updates.txt',
    (plan) => [...showFindings(plan), ...showSteps(/^host-/)(plan).slice(2)],
  ));
