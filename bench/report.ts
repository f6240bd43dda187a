/** Measuring in alternation, and the results as a Markdown table. */

export interface Row {
  what: string;
  measured: string;
  /** Absent for a baseline or a figure that only explains another. */
  bar?: string;
  met?: boolean;
}

/**
 * Runs the contestants in turn, so that other load on the machine affects all of them alike.
 * @returns the milliseconds of each one's runs
 */
export async function alternate<Name extends string>(
  runs: number,
  contestants: Record<Name, () => Promise<number>>,
): Promise<Record<Name, number[]>> {
  const names = Object.keys(contestants) as Name[];
  const times = Object.fromEntries(names.map((name) => [name, [] as number[]])) as Record<Name, number[]>;
  for (let run = 0; run < runs; run += 1) for (const name of names) times[name].push(await contestants[name]());
  return times;
}

export function median(values: readonly number[]): number {
  const sorted = values.toSorted((a, b) => a - b);
  const middle = (sorted.length - 1) / 2;
  return ((sorted[Math.floor(middle)] ?? Number.NaN) + (sorted[Math.ceil(middle)] ?? Number.NaN)) / 2;
}

export const formatMs = (ms: number): string => (ms >= 1000 ? `${(ms / 1000).toFixed(2)} s` : `${ms.toFixed(0)} ms`);

/** The median, with the range if there are several runs. */
export function timeRow(what: string, times: readonly number[]): Row {
  const range = ` (${formatMs(Math.min(...times))} to ${formatMs(Math.max(...times))}, ${times.length} runs)`;
  return { what, measured: formatMs(median(times)) + (times.length > 1 ? range : '') };
}

/** The ratio of two medians. */
export function ratioRow(what: string, times: readonly number[], baseline: readonly number[], limit?: number): Row {
  const ratio = median(times) / median(baseline);
  const measured = `${ratio.toFixed(2)} ×`;
  return { what, measured, ...(limit !== undefined && { bar: `${limit} ×`, met: ratio <= limit }) };
}

export function limitRow(what: string, value: number, limit: number, unit = ''): Row {
  const format = (number: number) => `${Number(number.toFixed(number < 10 ? 1 : 0))} ${unit}`.trim();
  return { what, measured: format(value), bar: format(limit), met: value <= limit };
}

export function table(rows: readonly Row[]): string {
  const line = ({ what, measured, bar = '', met }: Row): string =>
    `| ${what} | ${measured} | ${bar} | ${met === undefined ? '' : met ? 'yes' : '**no**'} |`;
  return ['| what | measured | bar | met |', '|---|---|---|---|', ...rows.map(line)].join('\n');
}
