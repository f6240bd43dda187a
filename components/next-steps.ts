/** What the screen offers after the first run of a cluster. */
import { t } from '../src/base/language.ts';
import type { NextStep } from './screens/run-success.ts';
import type { RunResult } from './services.ts';

const STEPS: readonly (readonly [id: string, key: string, title: string])[] = [
  ['shell', 'e', t`open a shell with etcdctl ready to use`],
  ['handoffs', 'p', t`connect a client: Kubernetes, K3s, Patroni, Prometheus`],
  ['backups', 'b', t`schedule daily backups`],
];

export const buildNextSteps = (choose: (id: string, result: RunResult) => void): NextStep[] =>
  STEPS.map(([id, key, title]) => ({ key, title, run: (result) => choose(id, result) }));
