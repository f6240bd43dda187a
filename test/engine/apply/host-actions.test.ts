/** Steps that clear a host of the etcd that was there. The host only answers. */
import { expect, it } from 'vitest';
import { moveAside, stopForeign } from '../../../src/engine/apply/host-actions.ts';
import { createServiceControl } from '../../../src/engine/apply/service.ts';
import { type ApplyContext, REPLAY } from '../../../src/engine/options.ts';
import type { ExecOptions } from '../../../src/hosts/transport.ts';
import { getKubelet } from '../../../src/runtimes/static-pod/service.ts';
import { profileOf } from '../../etcd/fixtures.ts';
import { fakeTransport } from '../../support/fake-transport.ts';

const POD = { confFile: '/manifests/etcd.yaml', waitingFile: '/etcd.yaml', dataDir: '/data' };

function prepare(answer = {}) {
  const asked: ExecOptions[] = [];
  const host = fakeTransport('pi1', (_, options) => (asked.push(options) === 1 ? answer : {}));
  const context = {
    ...{ profile: profileOf(), operation: REPLAY, touched: new Set(), transports: new Map([['pi1', host]]) },
    service: createServiceControl(
      () => getKubelet(POD),
      () => undefined,
    ),
    emit() {},
    signal: new AbortController().signal,
  } as unknown as ApplyContext;
  return { context, asked, host };
}

it('a static pod has a minute to stop after its manifest is taken out', async () => {
  const { context, asked } = prepare();
  await stopForeign(context, { host: 'pi1', pod: true } as never);
  expect(asked).toMatchObject([
    { label: 'take the manifest out', args: [...Object.values(POD), '60'], timeoutMs: 70_000 },
  ]);
});

it('a static pod that does not stop is reported with the reason', async () => {
  const { context } = prepare({ code: 74 });
  await expect(stopForeign(context, { host: 'pi1', pod: true } as never)).rejects.toMatchObject({
    host: 'pi1',
    why: expect.stringContaining('The kubelet did not stop it in time.'),
  });
});

it('the log of a static pod is read with as many lines as were asked for', async () => {
  const { context, asked, host } = prepare({ stdout: 'one\ntwo\n' });
  expect(await context.service.logs(host, 7)).toEqual(['one', 'two']);
  expect(asked).toMatchObject([{ label: 'inspect the kubelet', args: ['7'] }]);
});

it('data for which there is no room is reported with both sizes', async () => {
  const { context } = prepare({ code: 1, stdout: '@! 10 250\n' });
  await expect(moveAside(context, { host: 'pi1', from: '/data', to: '/old/data' } as never)).rejects.toMatchObject({
    why: 'It is 250 KiB large, and 10 KiB are free there. It stays where it is.',
    next: expect.arrayContaining(['df -h /data /old']),
  });
});

it('a step on a host without a connection fails', async () => {
  const stop = async () => stopForeign(prepare().context, { host: 'pi2', pod: true } as never);
  await expect(stop()).rejects.toMatchObject({ code: 'connect', host: 'pi2', message: 'pi2 is not connected.' });
});
