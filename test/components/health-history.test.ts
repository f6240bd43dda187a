/** The events that the pane derives from a series of samples. */
import { expect, it } from 'vitest';
import { HealthHistory } from '../../components/screens/health-history.ts';
import { evaluateHealth } from '../../src/health/evaluate.ts';
import type { Sample } from '../../src/health/types.ts';
import { down, now, up } from '../health/samples.ts';

const all = (make: (name: string) => Sample) => ['m1', 'm2', 'm3'].map((name) => make(name));
const SILENT = all((name) => down(name, 'timeout'));
const ONE_STOPPED = [up('m1'), up('m2'), down('m3')];
const overSsh = (name: string): Sample => ({ ...up(name), viaSsh: true });
const BLOCKED = [all(up), all(up).with(2, down('m3', 'timeout')), all(up).with(2, overSsh('m3'))];
const DETOUR = [/m3 stopped responding/, /m3 answers over SSH only/, /cannot reach m3 directly/];
const LOST = /lost contact/;
const BACK = /contact again/;

it.each<[string, Sample[][], RegExp[]]>([
  ['this computer is offline for a while', [all(up), SILENT, SILENT, all(up)], [LOST, BACK]],
  ['it is offline from the start', [SILENT, all(up)], [BACK]],
  ['a member stops meanwhile', [all(up), SILENT, ONE_STOPPED], [LOST, BACK, /m3 went down/]],
  ['a member had stopped before', [ONE_STOPPED, SILENT.with(2, down('m3')), SILENT, ONE_STOPPED], [LOST, BACK]],
  ['only one member is silent', [all(up), all(up).with(2, down('m3', 'timeout'))], [/m3 stopped responding/]],
  [
    'the only member freezes',
    [[up('m1')], [down('m1', 'timeout', 'http')], [down('m1', 'silent', 'tls')]],
    [/m1 stopped/, /lost quorum/],
  ],
  ['a firewall blocks one member', BLOCKED, DETOUR],
  ['that firewall opens again', [...BLOCKED, all(up)], [...DETOUR, /healthy again/]],
  ['a firewall blocks all members', [all(up), SILENT, all(overSsh)], [LOST, /over SSH only/, /directly/]],
  ['all members stop', [all(up), all(down)], [/m3 went down/, /m2/, /m1/, /lost quorum/]],
])('records what was seen when %s', (_what, rounds, expected) => {
  const history = new HealthHistory();
  for (const samples of rounds) history.add(evaluateHealth(samples, { now }), now);
  expect(history.events.map(({ text }) => text).reverse()).toEqual(expected.map((each) => expect.stringMatching(each)));
});
