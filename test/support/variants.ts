/** Further cases of a behavior that already has a quick test. They run with `npm test -- --variants`, as in CI. */
import { it } from 'vitest';

export const WITH_VARIANTS = process.env.ETCD_WIZARD_TEST_VARIANTS !== undefined;

/** Spread it into a table, after the rows that always run. */
export const variants = <Row extends string | readonly [unknown, ...unknown[]]>(...rows: Row[]): Row[] =>
  WITH_VARIANTS ? rows : [];

/** The entries of a table, in which some names are variants. */
export function listRows<Row>(table: Record<string, Row>, variantNames: readonly string[]): [string, Row][] {
  const unknown = variantNames.find((name) => !(name in table));
  if (unknown !== undefined) throw new Error(`The table has no row "${unknown}".`);
  return Object.entries(table).filter(([name]) => WITH_VARIANTS || !variantNames.includes(name));
}

type Define = ((name: string, test: () => unknown) => void) & Pick<typeof it, 'each'>;
const ignore = () => undefined;

/** Use it in place of `it`. A skipped test would be listed under "Not run", so the test is not even defined. */
export const variant: Define = WITH_VARIANTS ? it : Object.assign(() => undefined, { each: () => ignore });
