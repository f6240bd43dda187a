/** A cluster of 2.0.0, whose JSON gateway has root's rights, is reported and put right. */
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { Lab } from './lab.ts';
import { expectNothingToDo } from './outcome.ts';
import { findRelease } from './releases.ts';
import { askEtcd } from './while-writing.ts';

const cli = await findRelease('b2427efa');

describe.skipIf(cli === undefined)('a limited client without a common name', () => {
  let lab: Lab;
  const run = async (command: string, code: number, options = {}): Promise<string> => {
    const result = await lab.run(command.split(' '), options);
    expect(result, `${command}\n${result.stdout}${result.stderr}`).toMatchObject({ code });
    return result.stdout;
  };
  /** The members that return another program's value to a request without a login and an Accept header. */
  const listLeaking = async (): Promise<string[]> => {
    const answers = lab.hosts.map(async ({ name, address }) => {
      const { stdout } = await lab.controller.exec('curl', [
        ...'-sS -H Accept: --cacert app/ca.pem --cert app/app.pem --key app/app-key.pem'.split(' '),
        ...['-d', JSON.stringify({ key: btoa('/other/secret') }), `https://${address}:2379/v3/kv/range`],
      ]);
      expect(stdout).toMatch(/"value"|permission denied/);
      return stdout.includes(btoa('hidden')) ? name : [];
    });
    return (await Promise.all(answers)).flat();
  };

  beforeAll(async () => {
    lab = await Lab.start({ hosts: ['pi1', 'pi2', 'pi3'], etcd: 'present' });
    const app = { commonName: 'app', anonymous: true, access: [{ prefix: '/app/', may: 'write' }] };
    const path = await lab.controller.profile({ certificates: { clients: [{ commonName: 'root' }, app] } });
    await run(`profile import ${path} --yes`, 0, { cli });
    await run('replay homelab --yes', 0, { cli });
    for (const client of ['root', 'app'])
      await run(`certs export homelab --client ${client} --out ${client}`, 0, { cli });
    await askEtcd(lab, 'put', '/other/secret', 'hidden');
  });
  afterAll(async () => await lab?.stop());

  const withoutProfile = () =>
    `--endpoints https://${lab.host(0).address}:2379 --cacert root/ca.pem --cert root/root.pem --key root/root-key.pem`;

  it('reads every key, which health and the doctor report, also without the profile', async () => {
    expect(await listLeaking()).toEqual(['pi1', 'pi2', 'pi3']);
    expect(JSON.parse(await run('health homelab --once --json', 3)).unmet).toEqual({ limits: 'failing' });
    expect(await run('doctor homelab', 3)).toContain('etcd-wizard replay homelab');
    for (const command of ['health --once', 'doctor'])
      expect(await run(`${command} ${withoutProfile()} --json`, 0)).toContain('without a common name');
  });

  it('is refused after a replay, also one that was killed between a member’s files and its restart', async () => {
    const running = lab.controller.start('replay homelab --yes --json'.split(' '));
    const hasWritten = /"id":"files:[^\n]*"state":"done"/;
    running.child.stdout?.on('data', () => hasWritten.test(running.output()) && running.child.kill('SIGKILL'));
    expect(await running.done).toMatchObject({ signal: 'SIGKILL' });
    await run('replay homelab --yes', 0);
    expect(await listLeaking()).toEqual([]);
    await expectNothingToDo(lab, 'homelab', '--yes');
    await run('health homelab --once', 0);
    expect(await run(`doctor ${withoutProfile()} --json`, 0)).not.toContain('without a common name');
  }, 300_000);
});
