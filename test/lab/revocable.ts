/** Revokes a client where members are not started by systemd with the wizard's own layout. */
import { expect } from 'vitest';
import type { Lab } from './lab.ts';
import { expectNothingToDo } from './outcome.ts';

/** @param ports that accepted the client before, and must not afterwards */
export async function expectRevocable(
  lab: Lab,
  profile: string,
  ports: readonly number[],
  client = 'root',
): Promise<void> {
  const run = async (...args: string[]) => {
    const result = await lab.run(args);
    expect(result, result.stdout + result.stderr).toMatchObject({ code: 0 });
    return result.stdout + result.stderr;
  };
  const tls = ['--cacert', 'lost/ca.pem', '--cert', `lost/${client}.pem`, '--key', `lost/${client}-key.pem`];
  const urls = lab.hosts.flatMap(({ address }) => ports.map((port) => `https://${address}:${port}/version`));
  const listOpen = async () => {
    const codes = urls.map(
      async (url) => (await lab.controller.exec('curl', ['-sS', '-m', '5', '--http1.1', ...tls, url])).code,
    );
    return (await Promise.all(codes)).flatMap((code, index) => (code === 0 ? [urls[index]] : []));
  };
  await run('certs', 'export', profile, '--client', client, '--out', 'lost');
  expect(await listOpen()).toEqual(urls);
  expect(await run('certs', 'revoke', profile, client, '--yes')).toContain('Now refused: ');
  expect(await listOpen()).toEqual([]);
  await expectNothingToDo(lab, profile);
}
