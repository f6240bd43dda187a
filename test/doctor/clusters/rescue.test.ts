/** Whether a cluster of three, in which no member answers a request, needs a rescue. */
import { expect, it } from 'vitest';
import { decideOnRescue } from '../../../src/doctor/checks/lost-hosts.ts';
import { type Break, broken, redial } from './break.ts';
import { all, assign } from './changes.ts';

const isSilent: Break = ({ evidence }) => {
  for (const member of evidence.members) member.sample = undefined;
  redial(evidence, {}, { etcd: undefined });
};
const isReinstalled =
  (name: 'pi2' | 'pi3'): Break =>
  (bench) =>
    assign(bench[name], { isReinstalled: true });
const losesTwo = all(isReinstalled('pi2'), isReinstalled('pi3'));
const reportsHealth =
  (to: string, healthy: boolean): Break =>
  ({ evidence }) =>
    redial(evidence, { to, stage: 'ok' }, { etcd: { health: { healthy } } });
const servesRead: Break = ({ pi1 }) => assign(pi1, { sample: { quorumRead: true } });
const failsHandshake: Break = ({ evidence }) => redial(evidence, { to: 'pi1', stage: 'ok' }, { stage: 'tls' });

it.each<[string, Break, string]>([
  ['one host is lost', isReinstalled('pi3'), 'may-form-quorum'],
  ['two hosts are lost', losesTwo, 'needed'],
  ['the last member reports that it is healthy', all(losesTwo, reportsHealth('pi1', true)), 'has-quorum'],
  ['the last member reports that it is not', all(losesTwo, reportsHealth('pi1', false)), 'needed'],
  ['the last member serves a read', all(losesTwo, servesRead), 'has-quorum'],
  ['only an unverified server is healthy', all(losesTwo, reportsHealth('pi1', true), failsHandshake), 'needed'],
  ['only a new etcd on a lost host is healthy', all(losesTwo, reportsHealth('pi2', true)), 'needed'],
])('decides on a rescue if %s', async (_title, change, verdict) => {
  expect(decideOnRescue(await broken(all(isSilent, change))).verdict).toBe(verdict);
});
