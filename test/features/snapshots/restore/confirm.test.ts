/** What a restore asks before it replaces the data of members that answer, and what it says afterwards. */
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { buildRequest, type RestoreOptions, restoreFromFile } from '../../../../src/features/snapshots/restore/run.ts';
import { settle } from '../../../engine/outcome.ts';
import { MemoryEtcd } from '../../../support/memory-etcd.ts';
import { RequestHome, runAround } from '../../request-home.ts';

const home = new RequestHome();
const NAME = 'lab-20261220T143000Z-r9-0123456789ab.db';

interface Given extends RestoreOptions {
  name?: string;
  /** Lines of the profile. */
  more?: string;
  typed?: boolean;
  isDown?: boolean;
}

/** The member is adopted and has no TLS. Only its own list tells that the snapshot is of this cluster. */
async function restore({ name = NAME, more = '', typed = true, isDown = false, ...options }: Given) {
  const etcd = new MemoryEtcd();
  onTestFinished(async () => void (await etcd.stop()));
  const hosts = `hosts: [{ name: pi1, address: 127.0.0.1, clientPort: ${await etcd.start('pi1')} }]`;
  for (const member of etcd.members) member.isDown = isDown;
  await home.state.saveAdopted({ pi1: { settings: {} } }, 1);
  await writeFile(join(home.path, name), etcd.formatSnapshot());
  const loaded = await home.load(more, { hosts });
  const request = await buildRequest(home.io(), loaded, 'lab', { file: join(home.path, name), asks: true, ...options });
  const asked: string[] = [];
  const { end } = await runAround(request, ['healthy'], {
    typeName: async (...words) => asked.push(...words) > 0 && typed,
  });
  return { command: request.operation?.command, asked, ...end };
}

it.each<[string, Given]>([
  ['has the name typed', {}],
  ['is declined', { name: 'other.db', typed: false }],
  ['needs no typing with --over', { name: 'other.db', over: 'lab', takeOver: ['pi1'], more: 'consumers: [k3s]' }],
  ['needs no typing if the cluster is down', { isDown: true, otherCluster: true }],
  ['cannot tell whose snapshot it is if the cluster is down', { isDown: true }],
])('a restore %s', async (_, given) => {
  expect(home.format(await settle(restore(given)))).toMatchSnapshot();
});

it('a restore needs a file', async () => {
  expect(home.format(await settle(restoreFromFile(home.io(), 'lab', undefined, {})))).toMatchSnapshot();
});
