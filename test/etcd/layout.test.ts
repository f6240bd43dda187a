import { expect, it } from 'vitest';
import { getLayout } from '../../src/runtimes/index.ts';
import { profileOf } from './fixtures.ts';
import { RUNTIMES } from './written.ts';

const HOST = { name: 'pi1' };
const withOctalModes = (key: string, value: unknown) => (key === 'mode' ? Number(value).toString(8) : value);

it('paths, owners and modes on hosts stay as they are, since existing clusters have them', async () => {
  const layouts = [
    ...RUNTIMES.map((runtime) => getLayout(profileOf({ runtime }), HOST)),
    getLayout(profileOf(), HOST, { root: '/try', etcdPath: '/bin/etcd', etcdVersion: '3.6.17' }),
  ];
  const texts = layouts.map((layout) =>
    Object.entries(layout).map(([field, value]) => `${field}: ${JSON.stringify(value, withOctalModes)}\n`),
  );
  await expect(texts.map((lines) => lines.join('')).join('\n')).toMatchFileSnapshot('layout.txt');
});
