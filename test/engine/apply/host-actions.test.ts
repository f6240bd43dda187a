/** Steps that clear a host of the etcd that was there. The host only answers. */
import { expect, it } from 'vitest';
import { moveAside, stopForeign } from '../../../src/engine/apply/host-actions.ts';
import { createServiceControl } from '../../../src/engine/apply/service.ts';
import { type ApplyContext, REPLAY } from '../../../src/engine/options.ts';
import type { ExecOptions } from '../../../src/hosts/transport.ts';
import { createKubeletManager } from '../../../src/runtimes/static-pod/service.ts';
import { profileOf } from '../../etcd/fixtures.ts';
import { fakeTransport } from '../../support/fake-transport.ts';

const POD = { confFile: '/manifests/etcd.yaml', stagedConfFile: '/etcd.yaml', dataDir: '/data' };

function prepare(answer = {}) {
  const asked: ExecOptions[] = [];
  const host = fakeTransport('pi1', (_, options) => (asked.push(options) === 1 ? answer : {}));
  const context = {
    profile: profileOf(),
    operation: REPLAY,
    touched: new Set(),
    transports: new Map([['pi1', host]]),
    service: createServiceControl(
      () => createKubeletManager(POD),
      () => undefined,
    ),
    emit() {},
    signal: new AbortController().signal,
  } as unknown as ApplyContext;
  return { context, asked, host };
}

it('a static pod that does not stop is reported with the reason', async () => {
  const { context } = prepare({ code: 74 });
  const action = { id: 'stop-foreign:pi1', host: 'pi1', title: '', why: '', reason: '', commands: [], service: 'etcd' };
  await expect(stopForeign(context, { ...action, kind: 'stop-foreign', pod: true })).rejects.toMatchObject({
    host: 'pi1',
    why: expect.stringContaining('The kubelet did not stop it in time.'),
  });
});

it('data for which there is no room is reported with both sizes', async () => {
  const { context } = prepare({ code: 1, stdout: '@! 10 250\n' });
  await expect(moveAside(context, { host: 'pi1', from: '/data', to: '/old/data' } as never)).rejects.toMatchObject({
    why: 'It needs 250 KiB, but the destination has 10 KiB free. It was not moved.',
    next: expect.arrayContaining(['df -h /data /old']),
  });
});
