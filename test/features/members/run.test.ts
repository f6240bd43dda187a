/** What the commands for members make of their flags, before any host is asked. */
import { expect, it } from 'vitest';
import { buildRequest, type MemberOptions } from '../../../src/features/members/run.ts';
import { RequestHome } from '../request-home.ts';

const home = new RequestHome();
const NAMED = 'hosts: [{ name: pi1, address: 10.0.11.1, dnsNames: [pi1.home] }]';
const NEW = '10.0.31.1';

/** @returns the command that continues the change, the hosts that are saved, and the host that retires */
async function build(options: MemberOptions, hosts?: string) {
  const loaded = await home.load('', { hosts });
  const { operation, edit } = await buildRequest(home.io(), loaded, 'lab', options);
  const saved = edit?.apply(loaded.file).hosts.map(({ name, address }) => `${name}=${address}`);
  return [operation?.command, `${saved?.join(' ')} when ${edit?.when}`, operation?.formerHost?.name];
}

it.each<[MemberOptions, words: string, saved: string, retired?: string]>([
  [
    { verb: 'add', member: 'pi3', address: NEW, takeOver: ['pi3'] },
    `add lab pi3 --address ${NEW} --take-over pi3`,
    `pi1=10.0.11.1 pi2=10.0.21.1 pi3=${NEW} when signed`,
  ],
  [
    { verb: 'add', member: 'a.b', hosts: ['a.b'], address: NEW, dnsName: 'pi3.home' },
    `add lab a.b --address ${NEW} --dns-name pi3.home`,
    `pi1=10.0.11.1 pi2=10.0.21.1 a.b=${NEW} when signed`,
  ],
  [
    { verb: 'add', member: NEW, hosts: [NEW, 'pi@10.0.41.1 attic.home zone=az4'] },
    `add lab pi3=${NEW} 'attic=pi@10.0.41.1 attic.home zone=az4'`,
    `pi1=10.0.11.1 pi2=10.0.21.1 pi3=${NEW} attic=10.0.41.1 when signed`,
  ],
  [
    { verb: 'remove', member: 'pi2', despiteFaults: true },
    'remove lab pi2 --despite-faults',
    'pi1=10.0.11.1 when verified',
    'pi2',
  ],
  [{ verb: 'replace', member: 'pi2' }, 'replace lab pi2', 'pi1=10.0.11.1 pi2=10.0.21.1 when signed'],
  [
    { verb: 'replace', member: 'pi2', address: NEW },
    `replace lab pi2 --address ${NEW}`,
    `pi1=10.0.11.1 pi2=${NEW} when signed`,
    'pi2 (old)',
  ],
  [
    { verb: 'replace', member: 'pi2', address: NEW, name: 'pi3' },
    `replace lab pi2 --address ${NEW} --name pi3`,
    `pi1=10.0.11.1 pi3=${NEW} when signed`,
    'pi2',
  ],
  [
    { verb: 'replace', member: 'pi2', details: { zone: 'attic' } },
    'replace lab pi2 --zone attic',
    'pi1=10.0.11.1 pi2=10.0.21.1 when signed',
  ],
  [
    { verb: 'replace', member: 'pi2', zone: 'attic' },
    'replace lab pi2 --zone attic',
    'pi1=10.0.11.1 pi2=10.0.21.1 when signed',
  ],
  [
    { verb: 'update', member: 'pi2', address: ['10.0.41.1', NEW] },
    `update lab pi2 --address ${NEW}`,
    `pi1=10.0.11.1 pi2=${NEW} when signed`,
  ],
  [
    { verb: 'update', member: undefined, address: [`pi1=${NEW}`] },
    `update lab --address pi1=${NEW}`,
    `pi1=${NEW} pi2=10.0.21.1 when signed`,
  ],
])('%j is continued by "member %s"', async (options, words, saved, retired) => {
  expect(await build(options)).toEqual([`etcd-wizard member ${words}`, saved, retired]);
});

it.each<[MemberOptions, string]>([
  [
    { verb: 'add', member: 'pi3', address: NEW },
    'pi3 needs a DNS name: the members of lab connect to each other by name.',
  ],
  [{ verb: 'remove', member: 'pi1' }, 'pi1 is the only member of lab.'],
  [{ verb: 'update', member: undefined, address: NEW }, `Cannot determine which member has the address ${NEW}.`],
  [
    { verb: 'update', member: 'pi1', address: ['pi1=10.0.12.1', NEW] },
    `Cannot determine which member has the address ${NEW}.`,
  ],
])('refuses %j', (options, message) => expect(build(options, NAMED)).rejects.toThrow(message));

it.each<[MemberOptions, string[]]>([
  [{ verb: 'remove', member: 'a1b2' }, ['a1b2']],
  [{ verb: 'replace', member: 'pi2', address: NEW, name: 'pi3' }, ['pi2', 'pi3']],
])('%j is recorded as a change of the members %j', async (options, members) => {
  const request = await buildRequest(home.io(), await home.load(), './lab', options);
  expect(request).toMatchObject({ profileName: './lab', operation: { journal: { members } } });
});

it.each([
  ['add ./lab.yaml pi3', '- {"name":"pi3","address":"10.0.31.1"}'],
  ['replace ./lab.yaml pi2', '- {"name":"pi2","address":"10.0.31.1"}'],
])('member %s names the line for a file of the user’s own', (words, line) =>
  home.expectAdvice(`member ${words} --address ${NEW}`, '', line),
);

it('asks for a DNS name if the profile sets the addressing itself', () =>
  expect(build({ verb: 'add', member: 'pi3', address: NEW }, `${NAMED}\naddressing: dns`)).rejects.toMatchObject({
    code: 'bad-input',
  }));
