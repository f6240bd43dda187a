/** The keys that the result screen offers after a cluster's first run, such as for connecting a client. */
import { t } from '../src/base/language.ts';
import { KIT_KEY } from './common-keys.ts';
import type { NextStep } from './screens/run-success.ts';

/** `id` is the menu entry or page that the key opens. */
const STEPS: readonly (readonly [id: string, key: string, title: string])[] = [
  ['shell', 'e', t`open a shell with etcdctl ready to use`],
  ['handoffs', 'p', t`connect a client: your own program, Kubernetes, …`],
  ['recovery-kit', KIT_KEY, t`save a recovery kit, in case this computer is lost`],
];

/** Offered only if the renewal timer could not be set up, so that the certificates do not expire unnoticed. */
const ALERTS_STEP = ['notify', 'A', t`get an alert before the certificates expire`] as const;

/** `needsTimerProblem` marks the step that the result screen shows only if the renewal timer could not be set up. */
export const buildNextSteps = (choose: (id: string) => void): NextStep[] =>
  [ALERTS_STEP, ...STEPS].map(([id, key, title]) => ({
    key,
    title,
    needsTimerProblem: id === ALERTS_STEP[0],
    run: () => choose(id),
  }));
