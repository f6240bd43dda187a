/** Addresses, and fake connections that come late or answer in another protocol. */
import { expect, it } from 'vitest';
import { parseAddress } from '../../src/etcd-client/connect.ts';

it.each([
  ['https://[fd00::1]:2379', { host: 'fd00::1', port: 2379, secure: true }],
  ['https://pi1', { host: 'pi1', port: 443, secure: true }],
  ['http://pi1', { host: 'pi1', port: 80, secure: false }],
])('reads the address of %s', (url, address) => expect(parseAddress(url)).toEqual(address));

it.each(['10.0.0.1:2379', 'pi1:2379', 'unix://etcd'])('refuses %s as an endpoint', async (url) => {
  await expect(async () => parseAddress(url)).rejects.toMatchObject({
    stage: 'dns',
    kind: 'unresolved',
    message: `"${url}" is not a valid endpoint; expected something like https://10.0.0.1:2379`,
  });
});
