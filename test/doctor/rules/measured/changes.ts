/** Changes of pi2 for the rows of measured.test.ts. */
import type { DialEvidence, MemberEvidence } from '../../../../src/doctor/evidence.ts';
import type { Rule } from '../../../../src/doctor/rules/frame.ts';
import type { EffectiveSetting } from '../../../../src/etcd/effective-settings.ts';
import { type Break, down, redial, set } from '../break.ts';

export interface Group {
  rule: Rule;
  rows: [title: string, ...changes: Break[]][];
}

/** Undefined takes a field away. */
export type Fields<T> = { [Key in keyof T]?: T[Key] | undefined };

export const stopped: Break = ({ evidence, pi2 }) => down(evidence, pi2);
export const has =
  (more: Fields<MemberEvidence>): Break =>
  ({ pi2 }) =>
    void Object.assign(pi2, structuredClone(more));
export const sets =
  (flag: string, value: string, more: Partial<EffectiveSetting> = {}): Break =>
  ({ pi2 }) =>
    set(pi2, flag, value, more);
export const answers =
  (more: Fields<DialEvidence>, having: Partial<DialEvidence> = { port: 'client' }): Break =>
  ({ evidence }) =>
    redial(evidence, { to: 'pi2', ...having }, more);
export const fails = (more: Fields<DialEvidence>, having?: Partial<DialEvidence>): Break =>
  answers({ chain: [], answered: false, etcd: undefined, alert: undefined, plain: undefined, ...more }, having);
