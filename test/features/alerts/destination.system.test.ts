/** A destination that is changed in the profile, on fake hosts. */
import { expect, it } from 'vitest';
import { NOTIFY } from '../../../src/etcd/host-timers.ts';
import { SECRET_FILE } from '../../../src/features/alerts/plan.ts';
import { FakeCluster } from '../../support/fake-cluster.ts';

const cluster = new FakeCluster('built');
const NTFY = 'ntfy:https://old.example/topic';
const MAIL = 'mail:me@example.org --server smtps://old.example --login me';

const notify = (flags: string, secret: string) =>
  cluster.expectRun(`notify lab ${flags} --secret-file - --yes`, 0, [], { input: `${secret}\n` });
const readHost = () => [NOTIFY.settings, SECRET_FILE].map((path) => cluster.hosts.pi1.files.get(path)?.text);

it.each([NTFY, 'matrix:https://old.example/!room:example.org', MAIL])(
  'neither the hosts’ nor this computer’s secret for %s goes to another server',
  async (to) => {
    await notify(`--to ${to}`, 'tk_for_old');
    const before = readHost();
    await cluster.edit(/old\.example/, 'new.example');
    await cluster.expectRun('replay lab --yes --json', 4, 'notify-secret-missing');
    expect(readHost()).toEqual(before);
    await notify('', 'tk_for_new');
    expect(readHost()).toEqual([expect.stringContaining('new.example'), 'tk_for_new']);
  },
);

it.each([
  ['another topic with their token', /topic/, 'tk_for_old'],
  ['another server if they have no token', /old\.example/, ''],
])('a replay moves the hosts to %s', async (_, part, secret) => {
  await notify(`--to ${NTFY}`, secret);
  await cluster.edit(part, 'elsewhere');
  await cluster.expectRun('replay lab --yes', 0, []);
  expect(readHost()).toEqual([expect.stringContaining('elsewhere'), secret]);
});
