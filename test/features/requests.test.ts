/** Operations that add little to a run. */
import { expect, it } from 'vitest';
import { buildRequest as buildSettings } from '../../src/features/replay/settings.ts';
import { buildRequest as buildRestart, RESTART } from '../../src/features/restart/run.ts';
import type { ProfileFile } from '../../src/profile/schema.ts';
import { settle } from '../engine/outcome.ts';
import { RequestHome } from './request-home.ts';

const home = new RequestHome();
const allowed = { postpones: true };

it('a restart changes nothing else, and begins anew when it is run again', async () => {
  const { operation } = await buildRestart(home.io(), await home.load(), 'a b', {});
  const [command, journal] = ["etcd-wizard restart 'a b'", { kind: 'restart' }];
  expect(operation).toEqual({ command, beginsAnew: true, journal, allowed, plan: RESTART });
});

it('settings are planned as they will be saved, if they go together', async () => {
  const build = async (apply: (file: ProfileFile) => ProfileFile) =>
    buildSettings(home.io(), await home.load(), 'lab', { apply });
  const apply = (file: ProfileFile) => ({ ...file, etcd: { clientPort: 12379 } });
  expect(await build(apply)).toMatchObject({
    profile: { profile: { etcd: { clientPort: 12379 } } },
    edit: { apply, when: 'planned' },
  });
  expect(
    home.format(await settle(build((file) => ({ ...file, etcd: { clientPort: 0, peerPort: 0 } })))),
  ).toMatchSnapshot();
});

it('every request names its profile as the user did', async () => {
  for (const build of [buildRestart, buildSettings]) {
    const request = await build(home.io(), await home.load(), './a b', { apply: (file: ProfileFile) => file });
    expect(request.profileName).toBe('./a b');
  }
});
