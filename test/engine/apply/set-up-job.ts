import type { ApplyContext } from '../../../src/engine/options.ts';
import type { HostTimerFiles } from '../../../src/etcd/host-timers.ts';
import { COPY_FILE } from '../../../src/features/snapshots/copies/plan.ts';
import BOOT from '../../../src/hosts/scripts/boot.sh';
import { profileOf } from '../../etcd/fixtures.ts';
import { fakeTransport } from '../../support/fake-transport.ts';

/** Text by path. */
export type Files = Record<string, string>;

/** Sets up the first host, or several at once. @param hosts their files */
export async function setUp(
  work: (context: ApplyContext, action: never) => Promise<void>,
  hosts: Record<string, Files>,
  more: Partial<ApplyContext> = {},
  names = ['pi1'],
) {
  const installed: Files = {};
  let copying = 0;
  let most = 0;
  const connect = (host: string, files: Files) =>
    fakeTransport(host, async (script, { args = [], input }) => {
      if (script === BOOT) installed[host] = String(input);
      const isCopy = script.includes('copy.sh begin');
      if (isCopy) most = Math.max(most, ++copying);
      await new Promise(setImmediate);
      if (isCopy) copying--;
      const stdout = script.startsWith('cat --') ? files[args[0] ?? ''] : '';
      return { code: stdout === undefined ? 1 : 0, stdout };
    });
  const context: Partial<ApplyContext> = {
    profile: profileOf({
      snapshots: { every: '1d', copies: { to: '/mnt/usb' } },
      notify: { to: 'ntfy:https://ntfy.example/a' },
    }),
    transports: new Map(Object.entries(hosts).map(([host, files]) => [host, connect(host, files)])),
    touched: new Set(),
    emit: () => undefined,
    signal: new AbortController().signal,
    ...more,
  };
  const files: HostTimerFiles = { files: [{ path: COPY_FILE, text: '', mode: 0o755 }], start: [] };
  await Promise.all(names.map((host) => work(context as ApplyContext, { host, ...files } as never)));
  return { installed, most, touched: [...(context.touched ?? [])] };
}
