/** Values that a client's text does not state plainly. */

import { expect, it } from 'vitest';
import { readClientConfigs } from '../../../src/doctor/client/read/index.ts';

const withDefault = (name: string, value: string) => `\${${name}:-${value}}`;
const URL = withDefault('ETCD_URL', 'https://kv1:2379');
const listUrls = (...args: Parameters<typeof readClientConfigs>) =>
  readClientConfigs(...args).flatMap(({ endpoints }) => endpoints.map(({ url }) => url));

it.each([
  `app --etcd-url "${URL}" --etcd-ca /etc/app/ca.pem`,
  `ETCD_URL=${URL}\nETCD_CA="${withDefault('ETCD_CA', '/etc/app/ca.pem')}"`,
  `etcd:\n  url: "${URL}"\n  ca: /etc/app/ca.pem`,
])('reads the default of a variable in pasted text: %s', (text) => {
  expect(readClientConfigs(text)).toMatchObject([
    { endpoints: [{ url: 'https://kv1:2379' }], ca: { path: '/etc/app/ca.pem' } },
  ]);
});

it('does not take the default of a variable that is set', () => {
  const command = `app --etcd-url "${URL}"`;
  expect(listUrls(`ETCD_URL=https://kv2:2379\n${command}`)).toEqual(['https://kv2:2379']);
  expect(listUrls(command, { environment: { ETCD_URL: 'https://kv2:2379' } })).not.toContain('https://kv1:2379');
});

const TLS = "credentials: { rootCertificate: fs.readFileSync('/etc/app/ca.pem') },";
const OVERRIDE = "grpcOptions: { 'grpc.ssl_target_name_override': 'kv1' },";

it.each([
  ['https://10.0.0.1:2379', TLS, '10.0.0.1', 1],
  ['https://[fd00::1]:2379', TLS, 'fd00::1', 1],
  ['https://10.0.0.1:2379', `${TLS}\n  ${OVERRIDE}`, 'kv1', 0],
  ['https://kv1:2379', TLS, 'kv1', 0],
  ['http://10.0.0.1:2379', '', '10.0.0.1', 0],
])('leaves etcd3 for Node.js unchecked only if its TLS server name is an IP address (%#)', (url, more, name, gaps) => {
  const text = `const client = new Etcd3({\n  hosts: '${url}',\n  ${more}\n});\n`;
  const [config] = readClientConfigs(text, { fileName: '/srv/app.cjs' });
  expect(config?.endpoints).toMatchObject([{ url, expectedName: name }]);
  expect(config?.unchecked ?? []).toHaveLength(gaps);
});
