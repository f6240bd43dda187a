/** The doctor on a retry loop's output and on a large client file, at a usual size and at ten times that. */
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { buildText } from '../../test/growth/inputs.ts';
import { CLI } from '../../test/lab/cli.ts';
import { run } from '../../test/setup/process.ts';
import { alternate, type Row } from '../report.ts';
import { openMockServer } from './mock-server.ts';
import { featureRows } from './rows.ts';

const RUNS = 3;
const SEED = 1;

/** The client's settings, and many YAML documents of other programs. */
export const buildPatroniFile = (port: number, lines: number): string =>
  buildText(
    { head: `scope: a\netcd3:\n  hosts: 127.0.0.1:${port}\n`, row: '---\nNAME: [a, b, c, d, e, f]\n' },
    lines / 2,
    SEED,
  );

export async function readers(folder: string): Promise<Row[]> {
  await using server = await openMockServer((socket) => socket.destroy());
  async function measure(feature: string, flag: string, file: string, rows: number, build: (rows: number) => string) {
    const prepare = async (count: number) => {
      const path = join(folder, `${count}-${file}`);
      await writeFile(path, build(count));
      return async () => {
        const result = await run(process.execPath, [CLI, 'doctor', flag, path], { env: { HOME: folder } });
        if (result.code !== 5) throw new Error(`no finding: ${result.code} ${result.stderr.slice(0, 400)}`);
        return result;
      };
    };
    const { usual, tenfold } = await alternate(RUNS, { usual: await prepare(rows), tenfold: await prepare(10 * rows) });
    const describe = (count: number) => `${count.toLocaleString('en')} lines`;
    return featureRows(
      feature,
      '',
      { size: describe(rows), wizard: usual },
      { size: describe(10 * rows), wizard: tenfold },
    );
  }
  const buildLog = (rows: number) => 'Error: context deadline exceeded\n'.repeat(rows);
  const buildFile = (rows: number) => buildPatroniFile(server.port, rows);
  return [
    ...(await measure('`doctor --explain` of a retry loop', '--explain-file', 'retry.log', 200, buildLog)),
    ...(await measure('`doctor --client` of a YAML file', '--client', 'patroni.yml', 1000, buildFile)),
  ];
}
