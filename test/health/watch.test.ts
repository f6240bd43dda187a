/** The source of the live view, over several samples. */
import { expect, it, onTestFinished } from 'vitest';
import { encodeMessage } from '../../src/etcd/protobuf.ts';
import { createHealthSource, type HealthSourceOptions } from '../../src/health/watch.ts';
import { dialDirectly } from '../../src/hosts/dial.ts';
import { DialError } from '../../src/hosts/transport.ts';
import { serveChanging } from './changing-members.ts';
import { type Replies, startFakeEtcd } from './fake-etcd.ts';
import { certificate } from './samples.ts';
import { STATUS } from './servers.ts';

function watch(urls: string[], more: Partial<HealthSourceOptions> = {}) {
  const endpoints = urls.map((url, index) => ({ name: `e${index + 1}`, url }));
  const source = createHealthSource({ title: 'lab', endpoints, credentials: { caPem: '' }, ...more });
  onTestFinished(() => source.close());
  return source;
}

it('reads the member list again with every 30th sample, and keeps it if that fails', async () => {
  const replies: Replies = { memberList: { 2: encodeMessage({ 1: 1n, 2: 'pi1' }) } };
  const { url, calls } = await startFakeEtcd(replies);
  const source = watch([url]);
  await source.sample();
  replies.memberList = 'no leader';
  const listedAt: number[] = [];
  for (let sample = 1; sample <= 31; sample++) {
    calls.length = 0;
    expect((await source.sample()).members[0]?.name).toBe('pi1');
    if (calls.some(({ method }) => method.endsWith('MemberList'))) listedAt.push(sample);
  }
  expect(listedAt).toEqual([1, 31]);
});

it.each([
  [0n, []],
  [1n, [1]],
])('records the size in use only if there is one: %i', async (used, expected) => {
  const sizes: number[] = [];
  const recordSize = async (bytes: number) => {
    sizes.push(bytes);
    return [];
  };
  await watch([(await startFakeEtcd({ status: { ...STATUS, 9: used } })).url], { recordSize }).sample();
  expect(sizes).toEqual(expected);
});

it('does not wait for an endpoint that failed last time, and shows it again once it answers', async () => {
  const { members, servers } = await serveChanging([{}, {}]);
  const gone = await serveChanging([{}]);
  await gone.servers[0]?.close();
  let gate: Promise<unknown> | undefined;
  const dial = async () => {
    await (gate ?? Promise.reject(new DialError('refused', 'refused')));
    return dialDirectly('127.0.0.1', servers[1]?.port ?? 0, { timeoutMs: 3000 });
  };
  const urls = [members[0]?.clientUrl ?? '', gone.members[0]?.clientUrl ?? ''];
  const source = watch(urls, { dialers: new Map([['e2', dial]]) });
  const listUp = async () => (await source.sample()).members.map(({ up }) => up);
  expect(await listUp()).toEqual([true, false]);
  let open = () => {};
  gate = new Promise<void>((resolve) => {
    open = resolve;
  });
  expect(await listUp()).toEqual([true, false]);
  open();
  await expect.poll(listUp, { timeout: 10_000 }).toEqual([true, true]);
});

it('has its title and the recorded certificates, and asks no member after it is closed', async () => {
  const { url, calls } = await startFakeEtcd();
  const recorded = [{ member: 'e1', use: 'peer', certificate: certificate(1) }];
  let isClosed = false;
  const onClose = () => {
    isClosed = true;
  };
  const source = watch([url], { recorded, onClose });
  expect(source).toMatchObject({ title: 'lab', recorded });
  source.close();
  await source.sample();
  expect([isClosed, calls]).toEqual([true, []]);
});
