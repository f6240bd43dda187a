/** `handoff program`, on a cluster in memory. */
import { X509Certificate } from 'node:crypto';
import { mkdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { formatChange } from '../../../src/plan/applied/changes.ts';
import type { Action } from '../../../src/plan/types.ts';
import { expectMenu, operateInApp } from '../../support/app.ts';
import { FakeCluster } from '../../support/fake-cluster.ts';
import { variant } from '../../support/variants.ts';

const cluster = new FakeCluster('built');

it('adds a client, writes its files, and does the same when it runs again', async () => {
  const command = 'handoff program lab --client my-app --out files --yes';
  await cluster.expectRun(command, 0, ['files/my-app-key.pem', 'endpoint health']);
  const certificate = await readFile(join(cluster.path, 'files/my-app.pem'), 'utf8');
  expect(new X509Certificate(certificate).subject).toContain('CN=my-app');
  await cluster.expectRun(command, 0, []);
  expect(await readFile(join(cluster.path, 'files/my-app.pem'), 'utf8')).toBe(certificate);
});

it.each([
  ['--out', 'files'],
  ['--host', 'pi3'],
])('reports the files of a new client as not done if they are declined (%s)', async (...place) => {
  const key = join(cluster.path, 'files/blog-key.pem');
  await mkdir(join(cluster.path, 'files'));
  await writeFile(key, 'other');
  const answer = (input: string) =>
    cluster.run(['handoff', 'program', 'lab', '--client', 'blog', ...place], { isTyped: true, input });
  const partly = await answer('y\nn\n');
  expect(partly.code).toBe(4);
  expect(partly.stdout + partly.stderr).not.toMatch(/Nothing was (changed|written)/);
  // The client exists by then, so declining changes nothing.
  expect((await answer('n\n')).code).toBe(0);
  expect(await readFile(key, 'utf8')).toBe('other');
});

it('shows the files for a host as a step of that host, with one file in each row', async () => {
  await cluster.expectRun('handoff program lab --client blog --out files --yes', 0, []);
  const actions: Action[] = [];
  const write = { kind: 'write-files', client: 'blog', host: 'pi3' } as const;
  await operateInApp(cluster, write, { onPlan: (plan) => actions.push(...plan.actions) });
  const details = ['ca.pem', 'client.pem', 'client-key.pem'].map((file) => `/etc/etcd-clients/lab-blog/${file}`);
  expect(actions).toMatchObject([{ host: 'pi3', details }]);
});

variant('says a client’s access in words in the plans that limit and remove it', async () => {
  await cluster.expectRun('handoff program lab --client blog --out files --yes', 0, []);
  await cluster.expectRun('handoff limit lab blog --prefix /blog/ --yes', 0, ['all keys → read and write /blog/']);
  const removal = { field: '', path: ['certificates', 'clients', 'blog'], to: null };
  expect(formatChange({ ...removal, from: { access: [{ prefix: '/blog/', may: 'read' }] } })).toContain('read /blog/');
});

it('takes the proposed name and prefix in the plain menu, and names the clients that the prefix cuts off', async () => {
  const lines = ['5', 'connect', 'limited', '', '', '', 'n', '<', '<'];
  await expectMenu(cluster, lines, 'my-app can read and write /my-app/', 'certificates of root and my-app');
});

variant('offers curl as the test on a host only while no client is limited', async () => {
  const getTest = async (...options: string[]) => {
    const { stdout } = await cluster.run(['handoff', 'program', 'lab', '--host', 'pi1', '--yes', '--json', ...options]);
    return JSON.parse(stdout.trim().split('\n').at(-1) ?? '').testCommand;
  };
  expect(await getTest('--client', 'my-app')).toContain('curl');
  expect(await getTest('--client', 'sensor', '--prefix', '/sensor/')).toContain('etcdctl');
});

it('blames a pasted refusal of the JSON gateway on the key prefix, only if a client has one', async () => {
  const error = 'CommonName of client sending a request against gateway will be ignored and not used as expected';
  const explain = async () => (await cluster.run(['doctor', '--explain', error])).stdout;
  expect(await explain()).toContain('without a Common Name');
  await cluster.configure('certificates: { clients: [{ commonName: root }, { commonName: sensor, access: [] }] }');
  const answer = await explain();
  expect(answer).toContain('limits sensor to a key prefix');
  expect(answer).not.toContain('without a Common Name');
});

it.each([
  ['an invalid name', '--client ../app', 64],
  ['a prefix for the wizard’s own client', '--client root --prefix /app/', 65],
  ['both a folder and a host', '--client app --out files --host pi1', 64],
])('refuses %s', async (_, options, code) => {
  await cluster.expectRun(`handoff program lab ${options} --yes`, code, []);
});
