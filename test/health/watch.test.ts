/** The source of the live view, over several samples. */
import { expect, it, onTestFinished } from 'vitest';
import { createHealthSource, type HealthSourceOptions } from '../../src/health/watch.ts';
import { dialDirectly } from '../../src/hosts/dial.ts';
import { DialError } from '../../src/hosts/transport.ts';
import { serveChanging } from './changing-members.ts';

function watch(urls: string[], more: Partial<HealthSourceOptions> = {}) {
  const endpoints = urls.map((url, index) => ({ name: `e${index + 1}`, url }));
  const source = createHealthSource({ title: 'lab', endpoints, credentials: { caPem: '' }, ...more });
  onTestFinished(() => source.close());
  return source;
}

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
