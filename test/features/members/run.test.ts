/** What the commands for members make of their flags, before any host is asked. */
import { expect, it } from 'vitest';
import { buildRequest, type MemberOptions } from '../../../src/features/members/run.ts';
import { settle } from '../../engine/outcome.ts';
import { RequestHome } from '../request-home.ts';

const home = new RequestHome();
const NAMED = 'hosts: [{ name: pi1, address: 10.0.11.1, dnsNames: [pi1.home] }]';
const NEW = '10.0.31.1';

it.each<[MemberOptions, hosts?: string]>([
  [{ verb: 'add', member: 'pi3', address: NEW, dnsName: 'pi3.home', name: 'ignored', takeOver: ['pi3'] }, NAMED],
  [{ verb: 'add', member: 'pi3', address: NEW }, NAMED],
  [{ verb: 'remove', member: 'pi2', despiteFaults: true }],
  [{ verb: 'remove', member: 'pi1' }, NAMED],
  [{ verb: 'replace', member: 'pi2' }],
  [{ verb: 'replace', member: 'pi2', address: NEW }],
  [{ verb: 'replace', member: 'pi2', address: NEW, name: 'pi3' }],
  [{ verb: 'update', member: 'pi2', address: ['10.0.41.1', NEW] }],
  [{ verb: 'update', member: undefined, address: ['pi1=10.0.12.1', 'pi2=10.0.22.1'] }],
  [{ verb: 'update', member: undefined, address: NEW }],
  [{ verb: 'update', member: 'pi2', address: ['pi1=10.0.12.1', NEW] }],
])('%j', async (options, hosts) => {
  const loaded = await home.load('', { hosts });
  const request = buildRequest(home.io(), loaded, 'lab', options).then(({ operation, edit, takeOver, profile }) => ({
    command: operation?.command,
    hosts: profile.profile.hosts.map(({ name, address, dnsNames }) => [name, address, ...dnsNames].join(' ')),
    saves: `${edit?.apply(loaded.file).hosts.map(({ address }) => address)} when ${edit?.when}`,
    retires: operation?.formerHost && `${operation.formerHost.name} ${operation.formerHost.address}`,
    ...{ allowed: operation?.allowed, formerUrls: operation?.formerUrls?.join(' '), takeOver },
  }));
  expect(home.format(await settle(request))).toMatchSnapshot();
});

it.each<[MemberOptions, string[]]>([
  [{ verb: 'remove', member: 'a1b2' }, ['a1b2']],
  [{ verb: 'replace', member: 'pi2', address: NEW, name: 'pi3' }, ['pi2', 'pi3']],
])('%j is recorded as a change of the members %j', async (options, members) => {
  const request = await buildRequest(home.io(), await home.load(), './lab', options);
  expect(request).toMatchObject({ profileName: './lab', operation: { journal: { members } } });
});
