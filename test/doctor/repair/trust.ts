/** Building blocks for cases about the CAs that members trust. They need no diagnosis, so they are faster than `plan`. */
import type { FileRole } from '../../../src/doctor/evidence.ts';
import { readCertificates } from '../../../src/doctor/repair/plan/certificates.ts';
import { describeCluster } from '../../../src/doctor/repair/plan/repair.ts';
import { type Break, broken, put } from '../clusters/break.ts';
import { all, makeCa } from '../clusters/changes.ts';
import { fileOf, healthy, MEMBERS, type Shape } from '../clusters/healthy.ts';
import { EXPIRED } from './plans.ts';
import { withoutProfile } from './without-profile.ts';

export type Name = (typeof MEMBERS)[number];
export interface Pem {
  pem: string;
}

export const { root: CLUSTER_CA, issue } = await healthy({ name: 'made by hand', layout: 'hand' });
export const THIRD_CA = await makeCa('third');
export const EXPIRED_CA = await makeCa('expired', EXPIRED);

export const joinPems = (certificates: readonly Pem[]): string => certificates.map(({ pem }) => pem).join('');
export const toStored = (...certificates: Pem[]) => readCertificates(fileOf('/ca.pem', joinPems(certificates)), 'pi2');

export const unchanged = (): void => undefined;

export const holds =
  (name: Name, role: FileRole, ...certificates: Pem[]): Break =>
  (bench) =>
    put(bench[name], role, joinPems(certificates));

export const allHold = (role: FileRole, ...certificates: Pem[]): Break =>
  all(...MEMBERS.map((name) => holds(name, role, ...certificates)));

export const hasNearby =
  (name: Name, file: string, content: string): Break =>
  (bench) =>
    void bench[name].resources?.nearby.push(fileOf(`/etc/ssl/etcd/${file}`, content));

export const hasTwoMembers: Break = ({ evidence }) => void evidence.members.pop();

export async function buildCluster(change: Break, shape: Omit<Shape, 'name'> = {}) {
  const evidence = await broken(all(withoutProfile, change), { name: 'made by hand', layout: 'hand', ...shape });
  return describeCluster(evidence, []);
}
