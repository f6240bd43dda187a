/** Single rules on measured clusters: one fault, and what is near it. */
import { expect, it } from 'vitest';
import { CATALOGUE } from '../../../../src/doctor/catalogue.ts';
import type { Evidence, LogLine } from '../../../../src/doctor/evidence.ts';
import { findCause } from '../../../../src/doctor/finding.ts';
import { type Break, broken } from '../break.ts';
import type { Shape } from '../cluster.ts';

type Variant = [title: `${'reports' | 'ignores'} ${string}`, change?: Break];

/** A cause, the change that all of its variants begin with, and these. */
export type Group = [id: string, common: Break, variants: Variant[], shape?: Shape];

/** Makes changes one after another. */
export const all =
  (...changes: Break[]): Break =>
  async (bench) => {
    for (const change of changes) await change(bench);
  };

export const assign = (target: object | undefined, more: object): void => void Object.assign(target ?? {}, more);

export const log = ({ lines }: Evidence, host: string, raw: string, more: Partial<LogLine> = {}): void =>
  void lines.push({ host, program: 'etcd', message: raw, error: '', fields: {}, count: 1, raw, ...more });

/** Keys are made anew for each run. */
const maskDigests = (text: string): string => text.replace(/\b(?:[0-9a-f]{2}:?){12,}/gi, 'DIGEST');

/** Compares all that the rules of each cause observe with NAME.observed.txt. */
export function itObserves(name: string, groups: readonly Group[]): void {
  it(`the rules for ${name} observe what the file beside them has`, async () => {
    const rows: string[] = [];
    for (const [id, common, variants, shape] of groups)
      for (const [title, change] of variants) {
        const evidence = await broken(change === undefined ? common : all(common, change), shape);
        const cause = findCause(CATALOGUE.causes, id);
        expect(cause, id).toBeDefined();
        const observed = (cause?.observe?.(evidence) ?? []).map(({ certainty, hosts, evidence: text, values }) =>
          maskDigests(`  ${certainty} ${JSON.stringify(hosts)}: ${text.join(' | ')} ${JSON.stringify(values)}`),
        );
        expect.soft(observed.length === 0 ? 'ignores' : 'reports', `${id} ${title}`).toBe(title.split(' ')[0]);
        if (observed.length > 0) rows.push(`=== ${id} ${title}`, ...new Set(observed));
      }
    await expect(`${rows.join('\n')}\n`).toMatchFileSnapshot(`${name}.observed.txt`);
  });
}
