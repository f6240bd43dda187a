/** The practice cluster where it cannot start, and faults that cannot be made. */
import { beforeAll, expect, it } from 'vitest';
import type { EmbeddedCluster } from '../../../src/commands/try/cluster.ts';
import { injectAndSettle } from '../../../src/commands/try/inject-fault.ts';
import type { Fault } from '../../../src/sandbox/faults/fault.ts';
import { pretendPlatform } from '../../setup/platform.ts';
import { Home } from '../../support/home.ts';

const home = new Home();

// Loads the modules, some of which read the platform once.
beforeAll(() => home.run(['try', '--fault', 'list']), 120_000);

it.each(['try --once', 'try --fault wrong-ca --once', 'try --fault wrong-ca --json'])(
  '%s points to WSL on Windows',
  async (line) => {
    pretendPlatform('win32');
    const { stdout, stderr } = await home.run(line.split(' '), { env: { XDG_CACHE_HOME: home.path } });
    expect(stdout + stderr).toContain('wsl --install');
  },
);

it('injects a fault only if the version of etcd allows it', async () => {
  const steps: string[] = [];
  const fakeFault = {
    id: 'new-tls',
    settleSeconds: 0,
    findObstacle: (version: string) => (version === '3.4.1' ? 'etcd 3.4 is too old' : undefined),
    inject: async () => void steps.push('injected'),
  } as unknown as Fault;
  const inject = (version: string) => {
    const fakeCluster = {
      openFaultInjector: async () => ({
        version,
        dialOptions: { endpoints: ['m1'] },
        target: {},
        stop() {},
        restart() {},
      }),
    };
    const report = (text: string) => steps.push(text);
    return injectAndSettle(fakeCluster as unknown as EmbeddedCluster, fakeFault, report, new AbortController().signal);
  };
  await expect(inject('3.4.1')).rejects.toMatchObject({
    code: 'usage',
    message: '"new-tls" cannot be injected on this computer.',
    why: 'etcd 3.4 is too old.',
    next: ['etcd-wizard try --fault list'],
  });
  expect(await inject('3.5.1')).toEqual({ endpoints: ['m1'] });
  expect(steps).toEqual(['Healthy. Injecting the fault…', 'injected']);
});
