/** Values that a client's text does not state plainly. */

import { expect, it } from 'vitest';
import { applyEdits } from '../../../src/doctor/client/apply-edits.ts';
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

const python = (call: string, above = '') => `import etcd3\n${above}\nclient = etcd3.client(${call})\n`;

it.each([
  ['/srv/app.py', python('host=HOST, port=2379')],
  ['/srv/app.py', python('host=os.environ["ETCD_HOST"], port=2379')],
  ['/srv/app.py', python('host=settings.ETCD_HOST', 'HOOK = "https://hooks.example.test/a"')],
  ['/srv/app.py', python('host=args.host, port=2379', 'cache = redis.Redis(host="cache.test", port=6379)')],
  ['/srv/app.py', python('host=os.getenv("ETCD_HOST", "kv1"), port=2379')],
  ['/srv/app.py', python('host=find_host()', 'HOOK = "https://hooks.example.test/a"')],
  ['/srv/app.py', python('host=args.host', 's3 = boto3.client("s3", endpoint_url="https://s3.test:9000")')],
  ['/srv/app.py', python('host=host', 'cache = redis.Redis(host="cache.test", port=6379)')],
  ['/srv/app.ts', "new Pool({ host: 'db.test' });\nconst client = new Etcd3({ hosts: [config.url] });\n"],
  ['/srv/app.js', "const HOOK = 'https://hooks.test/a';\nconst client = new Etcd3({ hosts });\n"],
  ['/srv/app.py', python('sys.argv[1], 2379', 'cache = redis.Redis(host="cache.test")')],
  ['/srv/app.py', python('host=CONFIG["kv"]', 'CONFIG = {"hook": "https://hooks.test/a"}')],
  ['/srv/app.js', "const HOOK = 'https://hooks.test/a';\nconst client = new Etcd3(options);\n"],
  ['/usr/local/bin/app', python('host=settings.HOST')],
  ['/srv/app.py', python('\n  port=2379,\n  host=args.host\n')],
  ['/srv/app.js', 'const client = new Etcd3({ hosts: hostList });\n'],
  ['/srv/play.yml', `- debug:\n    msg: "{{ lookup('community.general.etcd3', 'a', host=etcd_host, port=2379) }}"\n`],
])('leaves a host that code computes unchecked: %s, %#', (fileName, text) => {
  const configs = readClientConfigs(text, { fileName });
  expect(configs).toMatchObject([{ endpoints: [], unchecked: [expect.any(String)] }]);
  expect(configs[0]?.faults ?? []).toEqual([]);
});

it.each(['host=HOST, port=2379', '\n  port=2379,\n  host=args.host\n'])('finds no address in pasted %j', (call) => {
  expect(listUrls(python(call))).toEqual([]);
});

it('takes the constant of the same file, and no attribute for a file', () => {
  const call = 'host=HOST, port=2379, ca_cert=CA, cert_cert=config.cert, cert_key=self.key';
  const [config] = readClientConfigs(python(call, 'HOST = "kv1"\nCA = "/etc/ca.pem"'), { fileName: '/srv/app.py' });
  expect(config).toMatchObject({ endpoints: [{ url: 'https://kv1:2379' }], ca: { path: '/etc/ca.pem' } });
  expect([config?.certificate?.path, config?.key?.path]).toEqual([undefined, undefined]);
});

it('takes a bare word as the host in a configuration file that names a library', () => {
  expect(listUrls('jetcd:\n  host: kv1\n  port: 2379\n', { fileName: '/srv/app.yml' })).toEqual(['http://kv1:2379']);
});

it.each(['/srv/Dockerfile', undefined])('takes bare words in a text that only names a library: %s', (fileName) => {
  const text = 'FROM python\nRUN pip install etcd3gw\nENV ETCD_HOST=kv1\nENV ETCD_PROTOCOL=https\n';
  expect(listUrls(text, { fileName })).toEqual(['https://kv1:2379']);
});

it('keeps a literal host beside the computed one of another service', () => {
  const text = python('host="kv1"', 'cache = redis.Redis(host=CACHE)');
  expect(listUrls(text, { fileName: '/srv/app.py' })).toEqual(['http://kv1:2379']);
});

it.each([
  ['host=host', 'host = "kv1"'],
  ['host=host', 'def connect(host="kv1"):'],
  ['host=host', 'connect(host="kv1")\ndef connect(host):'],
  ['HOST, 2379', 'HOST = "kv1"'],
  ['host=CONFIG["host"]', 'DB = {"host": "db.test"}\nCONFIG = {"host": "kv1"}'],
  ['**options', 'options = {\n  "host": "kv1",\n}'],
])('follows %s to %j', (call, above) => {
  expect(listUrls(python(call, above), { fileName: '/srv/app.py' })).toEqual(['http://kv1:2379']);
});

it('adds a file to etcd’s call, not to the client of another library', () => {
  const other = 's3 = boto3.client(service_name="s3")';
  const text = python('host="kv1"', other);
  const edits = readClientConfigs(text, { fileName: '/srv/app.py' })[0]?.edit({ ca: '/etc/ca.pem' }) ?? [];
  expect(applyEdits(text, edits)).toBe(python('ca_cert="/etc/ca.pem", host="kv1"', other));
});
