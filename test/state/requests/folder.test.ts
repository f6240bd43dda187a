/** The folder of requests: what is written first, what is kept, and that no key of a member is ever in it. */

import { execFileSync } from 'node:child_process';
import { mkdtempSync, readdirSync, readFileSync, rmSync, statSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { createCsr } from '../../../src/pki/leaf.ts';
import { ClusterState } from '../../../src/state/cluster.ts';
import { leafSpec, rootSpec } from '../../pki/certificates.ts';

let folder: string;
let state: ClusterState;
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'requests-'));
  state = new ClusterState(folder, 'homelab');
});
afterEach(() => rmSync(folder, { recursive: true, force: true }));

const peer = leafSpec({ id: 'pi1/peer', role: 'peer' });
const run = (stamp: string) => ({ stamp, profileArg: './homelab.yaml' });
const listFiles = () => readdirSync(state.requests.folder).sort();
const openIds = async () => Object.keys((await state.read()).requests ?? {});
const pathOf = (name: string) => join(state.requests.folder, name);

describe('certificate request files', () => {
  it('are written with an index and a README and contain no private key', async () => {
    const made = await Promise.all([leafSpec(), peer].map(createCsr));
    await state.requests.save(made, run('S1'));
    expect(listFiles()).toEqual(['README.txt', 'index.json', 'pi1-peer.csr', 'pi1-server.csr']);
    expect(statSync(state.requests.folder).mode & 0o777).toBe(0o700);
    for (const name of listFiles()) expect(readFileSync(pathOf(name), 'utf8')).not.toContain('PRIVATE KEY');
    expect(await openIds()).toEqual(['pi1/peer', 'pi1/server']);
  });

  it('name the command that continues a change of members', async () => {
    const command = 'etcd-wizard member add homelab pi4';
    await state.requests.save([await createCsr(peer)], { ...run('S1'), command });
    expect(readFileSync(pathOf('README.txt'), 'utf8')).toContain(`    ${command}\n`);
    expect((await state.read()).requests?.['pi1/peer']).toMatchObject({ command });
  });

  it('are all kept when several hosts finish at once', async () => {
    const specs = Array.from({ length: 9 }, (_, index) => leafSpec({ id: `pi${index}/server`, host: `pi${index}` }));
    const made = await Promise.all(specs.map(createCsr));
    await Promise.all(made.map((each) => state.requests.save([each], run('S1'))));
    expect(await openIds()).toHaveLength(9);
  });

  it('are archived when a newer request replaces them', async () => {
    const [first, second] = await Promise.all([createCsr(peer), createCsr(peer)]);
    await state.requests.save([first], run('S1'));
    await state.requests.save([second], run('S2'));
    expect(readFileSync(pathOf('pi1-peer.csr'), 'utf8')).toBe(second.csrPem);
    expect(readFileSync(pathOf('done/S2/pi1-peer.csr'), 'utf8')).toBe(first.csrPem);
  });

  it('are no responses after a mail or git has changed their line ends', async () => {
    const made = await createCsr(peer);
    await state.requests.save([made], run('S1'));
    writeFileSync(pathOf('pi1-peer.csr'), made.csrPem.replaceAll('\n', '\r\n'));
    expect(await state.requests.readResponses()).toEqual([]);
  });

  it('of a client are valid only while the matching key is pending', async () => {
    const made = await createCsr(rootSpec);
    await state.requests.save([made], run('S1'));
    const lost = async () => (await state.read()).requests?.['client/root']?.lost;
    expect(await lost(), 'cut off before the key was written').toBe(true);
    await state.requests.saveClientKey('root', made.keyPem);
    expect(await lost()).toBeUndefined();
    expect(statSync(join(state.folder, 'clients/root.pending')).mode & 0o777).toBe(0o600);
    expect((await state.read()).clients, 'it is no bundle yet').toEqual({});
    await state.requests.saveClientKey('root', (await createCsr(rootSpec)).keyPem);
    expect(await lost(), 'another key').toBe(true);
  });

  it('are reported by name when their index is damaged', async () => {
    await state.requests.save([await createCsr(peer)], run('S1'));
    writeFileSync(pathOf('index.json'), '{"pi1/peer": {}}');
    await expect(state.read()).rejects.toMatchObject({
      code: 'state',
      message: expect.stringContaining('index.json is corrupt'),
    });
  });
});

describe('returned files', () => {
  it('are read under any name, except hidden files, folders and files that are too large or never end', async () => {
    await state.requests.save([await createCsr(peer)], run('S1'));
    expect(await state.requests.add('/tmp/README.txt', Buffer.from('x'))).toBe('1-README.txt');
    expect(await state.requests.add('/tmp/.hidden', Buffer.from('x'))).toBe('hidden');
    writeFileSync(pathOf('.part'), 'x');
    writeFileSync(pathOf('giant'), Buffer.alloc(2 ** 20 + 1));
    // A link to where the mail program saves, and one to nowhere.
    writeFileSync(join(folder, 'saved'), 'x');
    symlinkSync(join(folder, 'saved'), pathOf('linked'));
    symlinkSync(join(folder, 'gone'), pathOf('dangling'));
    // What would never be read to its end: a device, a pipe without a writer, a link to itself.
    symlinkSync('/dev/zero', pathOf('endless'));
    execFileSync('mkfifo', [join(folder, 'pipe')]);
    symlinkSync(join(folder, 'pipe'), pathOf('pipe'));
    symlinkSync('loop', pathOf('loop'));
    expect(await state.requests.signature()).toContain('linked');
    const answers = await state.requests.readResponses();
    expect(answers.map(({ name }) => name)).toEqual([
      '1-README.txt',
      'endless',
      'giant',
      'hidden',
      'linked',
      'loop',
      'pipe',
    ]);
    const problem = (wanted: string) => answers.find(({ name }) => name === wanted)?.problem;
    expect(problem('giant')).toContain('too large');
    expect([problem('endless'), problem('pipe')]).toEqual(Array(2).fill(expect.stringContaining('not a regular file')));
    expect(problem('loop')).toContain('cannot be read');
  });
});

it('a returned file is copied once, and beside another one of its name', async () => {
  await state.requests.save([await createCsr(peer)], run('S1'));
  const add = (text: string, path = '/tmp/signed.pem') => state.requests.add(path, Buffer.from(text));
  expect([await add('one'), await add('one'), await add('other'), await add('a longer one')]).toEqual([
    ...['signed.pem', 'signed.pem'],
    ...['1-signed.pem', '2-signed.pem'],
  ]);
  expect(readFileSync(pathOf('signed.pem'), 'utf8')).toBe('one');
  expect([await add('x', '/tmp/pi1-peer.csr'), await add('x', '/tmp/...')]).toEqual([
    '1-pi1-peer.csr',
    'certificate.pem',
  ]);
  await state.requests.remove('signed.pem');
  expect(listFiles()).not.toContain('signed.pem');
});
