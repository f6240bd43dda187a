import { statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { formatRelativeTime } from '../../../src/base/format.ts';
import { reportLastDrill, saveLastDrill } from '../../../src/features/drill/last-drill.ts';
import { buildRequest, formatReport } from '../../../src/features/drill/run.ts';
import { RequestHome } from '../request-home.ts';

const home = new RequestHome();

it('a drill reports what its steps have found, and health shows when it passed', async () => {
  const { operation, profile } = await buildRequest(home.io(), await home.load(), 'a b', {});
  expect(operation?.command).toBe("etcd-wizard drill 'a b'");
  const source = { inspect: async () => ({ signs: 'requests', findings: [] }) };
  const at = Date.UTC(2026, 11, 20, 3);
  const run = { profile: profile.profile, state: home.state, source, now: () => at } as never;
  await operation?.steps?.['drill-renewal']?.(run, { host: 'controller' } as never);
  expect(await operation?.conclude?.(run, {} as never)).toContain(
    '  Certificates: not tested, because an external CA signs them.',
  );
  expect(await reportLastDrill(home.state)).toEqual({
    successes: [{ field: 'drill', at, text: `Last successful drill: ${formatRelativeTime(at, Date.now())}.` }],
  });
});

it('the record of the last drill is private, and ignored if it is damaged', async () => {
  const path = join(home.state.folder, 'last-drill.json');
  await saveLastDrill(home.state, 7);
  expect(statSync(path).mode & 0o777).toBe(0o600);
  for (const text of ['{"at":"7"}', 'null', '{']) {
    writeFileSync(path, text);
    expect(await reportLastDrill(home.state), text).toEqual({});
  }
});

it('a drill reports what it has shown, with the shortest of breaks', () => {
  const outage = { host: 'pi2', count: 1, lost: 0, pauseMs: 49 };
  const restored = { host: 'pi2', revision: 7, elapsedMs: 1250, comparison: 'unknown' as const };
  expect(formatReport({ renewal: 'by-hand', restores: [restored], outages: [outage] })).toEqual([
    'Drill results:',
    '  Certificates: not tested, because an external CA signs them.',
    '  pi2 can restore the data: revision 7, in 1.3 s.',
    '    Not compared with the cluster, which has no checksum for that revision. This is normal after a compaction.',
    '  With pi2 down, client writes paused for 0.0 s.',
  ]);
  const saved = { ...restored, at: Date.UTC(2026, 0, 2) };
  const [, renewal, snapshot] = formatReport({
    renewal: 'works',
    restores: [saved],
    outages: [outage, outage],
  });
  expect(renewal).toBe('  All certificates can be renewed.');
  expect(snapshot).toMatch(/^ {2}pi2 can restore its snapshot from .*2026.*: revision 7, in 1\.3 s\.$/);
});

it('a drill reports its restores in the order of its plan, whichever ended first', () => {
  const restores = ['pi1', 'pi3', 'pi2'].map((host) => ({
    host,
    revision: 7,
    elapsedMs: 1,
    comparison: 'equal' as const,
  }));
  const outages = ['pi2', 'pi3', 'pi1'].map((host) => ({ host, count: 1, lost: 0, pauseMs: 1 }));
  expect(formatReport({ restores, outages }).join().match(/pi\d/g)?.join()).toBe('pi2,pi3,pi1,pi2,pi3,pi1');
});
