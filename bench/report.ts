/** Measuring in alternation, and the results as a Markdown table. */

export interface Row {
  what: string;
  measured: string;
  cpu?: string;
  /** Absent for a baseline or a figure that only explains another. */
  bar?: string;
  met?: boolean;
  /** Such a row is printed, but stays out of the manual. */
  comparesReleases?: true;
}

export interface Run {
  elapsedMs: number;
  /** CPU time in the lab: of the command with its child processes, and of the hosts. */
  cpu?: { controllerMs: number; hostsMs: number };
}

/** Runs the contestants in turn, so that other load on the machine affects all of them alike. */
export async function alternate<Name extends string, Result extends Run>(
  runs: number,
  contestants: Record<Name, () => Promise<Result>>,
): Promise<Record<Name, Result[]>> {
  const names = Object.keys(contestants) as Name[];
  const times = Object.fromEntries(names.map((name) => [name, [] as Result[]])) as Record<Name, Result[]>;
  for (let run = 0; run < runs; run += 1) for (const name of names) times[name].push(await contestants[name]());
  return times;
}

export function median(values: readonly number[]): number {
  const sorted = values.toSorted((a, b) => a - b);
  const middle = (sorted.length - 1) / 2;
  return ((sorted[Math.floor(middle)] ?? Number.NaN) + (sorted[Math.ceil(middle)] ?? Number.NaN)) / 2;
}

const formatMs = (ms: number): string => (ms >= 1000 ? `${(ms / 1000).toFixed(2)} s` : `${ms.toFixed(0)} ms`);

const listTimes = (runs: readonly Run[]): number[] => runs.map(({ elapsedMs }) => elapsedMs);

/** The median, with the range if there are several runs. */
export function timeRow(what: string, runs: readonly Run[]): Row {
  const times = listTimes(runs);
  const range = ` (${formatMs(Math.min(...times))} to ${formatMs(Math.max(...times))}, ${times.length} runs)`;
  const cpus = runs.flatMap(({ cpu }) => cpu ?? []);
  const parts = (['controllerMs', 'hostsMs'] as const).map((part) => formatMs(median(cpus.map((cpu) => cpu[part]))));
  const measured = formatMs(median(times)) + (times.length > 1 ? range : '');
  return { what, measured, ...(cpus.length > 0 && { cpu: parts.join(' + ') }) };
}

/** The ratio of two medians. */
export const getRatio = (runs: readonly Run[], baseline: readonly Run[]): number =>
  median(listTimes(runs)) / median(listTimes(baseline));

export function ratioRow(what: string, runs: readonly Run[], baseline: readonly Run[], limit?: number): Row {
  return factorRow(what, getRatio(runs, baseline), limit);
}

export function factorRow(what: string, ratio: number, limit?: number): Row {
  const measured = `${ratio.toFixed(2)} ×`;
  return { what, measured, ...(limit !== undefined && { bar: `${limit} ×`, met: ratio <= limit }) };
}

export function limitRow(what: string, value: number, limit: number, unit = ''): Row {
  const format = (number: number) => `${Number(number.toFixed(number < 10 ? 1 : 0))} ${unit}`.trim();
  return { what, measured: format(value), bar: format(limit), met: value <= limit };
}

export const formatTable = (head: readonly string[], rows: readonly (string | number)[][]): string =>
  [`| ${head.join(' | ')} |`, `|${'---|'.repeat(head.length)}`, ...rows.map((row) => `| ${row.join(' | ')} |`)].join(
    '\n',
  );

/** Leaves out the columns that are empty. */
export function table(rows: readonly Row[]): string {
  const cells = rows.map(({ what, measured, cpu = '', bar = '', met }) => {
    return [what, measured, cpu, bar, met === undefined ? '' : met ? 'yes' : '**no**'];
  });
  const isUsed = (_: string, column: number) => cells.some((row) => row[column] !== '');
  return formatTable(
    ['what', 'measured', 'CPU: controller + hosts', 'bar', 'met'].filter(isUsed),
    cells.map((row) => row.filter(isUsed)),
  );
}
