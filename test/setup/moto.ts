/** moto, which answers as Amazon's S3 does. From PyPI, into the tests' cache. */
import { requireNetwork } from './apt.ts';
import { once } from './cache.ts';
import { must, type Running, start } from './process.ts';

/** @returns undefined where pip cannot get it */
export const findMoto = (): Promise<string | undefined> =>
  once('moto', { packages: 'moto[server]' }, async (folder) => {
    requireNetwork('moto');
    await must('pip3', ['install', '-q', '--no-warn-script-location', '--target', folder, 'moto[server]'], {
      timeoutMs: 300_000,
    });
  }).catch(() => undefined);

/** Ends with the tests. @param folder of {@link findMoto} */
export async function startMoto(folder: string, port: number, address = '127.0.0.1'): Promise<Running> {
  const args = ['--pdeathsig', 'KILL', 'python3', '-m', 'moto.server', '-H', address, '-p', String(port)];
  const server = start('setpriv', args, { timeoutMs: 0, env: { PYTHONPATH: folder, PATH: process.env.PATH ?? '' } });
  server.done.catch(() => undefined);
  await server.until(/Running on/);
  return server;
}
