/** Clients that the doctor sees only in part: in a container, or as an unknown program. The server is a fake. */
import { once } from 'node:events';
import { mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { readClientConfigs } from '../../../src/doctor/client/read/index.ts';
import type { Diagnosis } from '../../../src/doctor/types.ts';
import { makeAuthority } from '../../health/cluster.ts';
import { Home } from '../../support/home.ts';
import { variant, variants } from '../../support/variants.ts';
import { applyEdits } from './apply-edits.ts';

const home = new Home();
const authority = await makeAuthority();
const leaf = await authority.issue({ role: 'server', ipAddresses: ['127.0.0.2'] });
const server = createServer(
  { cert: leaf.certificatePem, key: leaf.keyPem, ca: authority.caPem, requestCert: true },
  (_, response) => response.end('{"health":"true"}'),
);
await once(server.listen(0, '127.0.0.2'), 'listening');
const url = `https://127.0.0.2:${(server.address() as AddressInfo).port}`;
afterAll(() => void server.close());

function write(name: string, text: string): string {
  const file = join(mkdtempSync(join(home.path, 'client-')), name);
  writeFileSync(file, text);
  return file;
}

const check = async (file: string): Promise<Diagnosis> =>
  JSON.parse((await home.run(['doctor', '--client', file, '--json'])).stdout);

describe('a path that only a container has', () => {
  const files = '--cacert /in/container/ca.pem --cert /in/container/a.pem --key /in/container/a.key';
  const etcdctl = `etcdctl ${files} --endpoints ${url} endpoint health`;

  it.each([
    ['Makefile', `health:\n\tdocker-compose exec etcd1 ${etcdctl}`],
    ['Makefile', `health:\n\t@docker compose -f a.yml exec -T etcd1 \\\n\t  ${etcdctl}`],
    ['Makefile', `COMPOSE ?= podman-compose\nhealth:\n\t-$(COMPOSE) exec etcd1 ${etcdctl}`],
    ['Makefile', `health:\n\t@docker run --rm --network host -v $(CURDIR)/pki:/in/container etcd ${etcdctl}`],
    ['job.sh', `#!/bin/sh\nkubectl -n kv exec etcd-0 -- sh -c "${etcdctl}"`],
    ['job.sh', '#!/bin/sh\nsudo docker exec etcd1 etcdctl member list'],
  ])('is not missing in %s: %j', async (name, text) => {
    const diagnosis = await check(write(name, `${text}\n`));
    expect(diagnosis).toMatchObject({ findings: [], client: { verdict: 'unchecked' } });
    expect(diagnosis.gaps[0]).toContain('container');
  });

  it.each([
    ['Makefile', `health:\n\t${etcdctl}`],
    ['job.sh', `docker run --network host -v /no/such/folder:/in/container etcd ${etcdctl}`],
  ])('is missing if the host has to provide it: %s', async (name, text) => {
    expect((await check(write(name, `${text}\n`))).findings).toMatchObject([{ id: 'file-missing' }]);
  });
});

describe('an unknown program', () => {
  async function repair(text: string, name = 'app.conf') {
    const file = write(name, text);
    const folder = mkdtempSync(join(home.path, 'ca-'));
    writeFileSync(join(folder, 'ca.pem'), authority.caPem);
    writeFileSync(join(folder, 'ca-key.pem'), authority.caKeyPem, { mode: 0o600 });
    const result = await home.run([
      'doctor',
      '--client',
      file,
      '--fix',
      '--yes',
      '--ca-key',
      join(folder, 'ca-key.pem'),
    ]);
    return { ...result, file };
  }
  const endpoint = `APP_ETCD_URL=${url}/health\n`;

  it.each([
    ['app.conf', endpoint],
    ...variants(['plain.conf', endpoint.replace('https', 'http')]),
    ...variants(['app.js', `const client = new Etcd3({ hosts: '${url}' });\n`]),
    ...variants(['main.go', `client, err := clientv3.New(clientv3.Config{Endpoints: []string{"${url}"}})\n`]),
  ])('gets all three files in one run, each named once, if %s shows no names', async (name, text) => {
    const { code, stdout, file } = await repair(text, name);
    expect(code, stdout).toBe(5);
    expect(readFileSync(file, 'utf8')).toBe(text);
    const paths = stdout.slice(stdout.lastIndexOf('✗')).match(/\S+\/etcd-clients\/\S+/g) ?? [];
    const labels = paths.map((path) => /BEGIN (?:\w+ )*(\w+)/.exec(readFileSync(path, 'utf8'))?.[1]);
    expect(labels, stdout).toEqual(['CERTIFICATE', 'CERTIFICATE', 'KEY']);
  });

  variant('gets them under the names in its comments, and is still not said to work', async () => {
    const { code, stdout, file } = await repair(`${endpoint}#APP_ETCD_CA=\n#APP_ETCD_CERT=\n#APP_ETCD_KEY_FILE=\n`);
    expect(code, stdout).toBe(0);
    expect(stdout).not.toMatch(/settings work|✓ /);
    const { client } = await check(file);
    expect(client).toMatchObject({ verdict: 'unchecked', isGuessed: true });
    expect(client?.checks).toContainEqual(expect.objectContaining({ id: 'request', state: 'passed' }));
  });

  const change = { ca: '/new/ca.pem', key: '/new/key.pem' };
  const read = (text: string) => readClientConfigs(text, { fileName: '/app/app.conf' })[0];

  it.each([
    'dcs-endpoints:\n  - https://kv1:2379\n# etcd-ca-file: "/path/to/ca"\n# etcd-key-file: "/path/to/key"\n',
    'web:\n  # key_file: a.key\netcd:\n  url: https://kv1:2379\n#  ca: ca.pem\n  # key: key.pem\nlog: debug\n',
    '[etcd]\nurl = https://kv1:2379\n;ca_file = \n;key_file = \n[web]\n;ca_file = \n',
    'APP_URL=https://kv1:2379\nAPP_ETCD_CA_FILE=""\n#APP_ETCD_KEY_FILE\n#APP_ETCD_KEY_PASSWORD\n',
  ])('uses the names in %j', (text) => {
    const changed = read(applyEdits(text, read(text)?.edit(change) ?? []));
    expect(changed).toMatchObject({ ca: { path: change.ca }, key: { path: change.key } });
  });

  it.each([
    'APP_URL=https://kv1:2379\n#APP_TLS_CA_FILE=\n#APP_TLS_KEY_FILE=\n',
    'etcd:\n  url: https://kv1:2379\n  # ca: ca.pem\n  # key: /service/leader\n',
    'etcd:\n  url: https://kv1:2379\n# consul:\n#   ca: ca.pem\n#   key: key.pem\n',
    'etcd:\n  url: https://kv1:2379\n  # tls:\n  #   ca: ca.pem\n  #   key: key.pem\n',
    'APP_URL=https://kv1:2379\n#APP_ETCD_CA_FILE=\n#APP_ETCD_CA_PATH=\n#APP_ETCD_KEY_FILE=\n',
  ])('does not guess from %j', (text) => expect(read(text)?.edit(change)).toEqual([]));
});
