/** What lies beyond a limit of the client readers is reported, never dropped silently. */

import { expect, it } from 'vitest';
import { MAX_COUNT, MAX_READ } from '../../../src/base/limits.ts';
import { describeExceeded, type ReadLimit } from '../../../src/doctor/client/read/exceeded.ts';
import { readClientText } from '../../../src/doctor/client/read/index.ts';

const COMMAND = 'etcdctl --endpoints=https://10.0.0.1:2379 get a';
const PASS = 'proxy_pass https://10.0.0.1:2379;\n';
const PATRONI = 'etcd3:\n  hosts: 10.0.0.1:2379\n';
const rows = (count: number, row: (index: number) => string) =>
  Array.from({ length: count }, (_, index) => `${row(index)}\n`).join('');

it.each<[ReadLimit, string, (count: number) => string]>([
  ['shellLevels', 'a.sh', (count) => `${'if true; then\n'.repeat(count)}${COMMAND}\n${'fi\n'.repeat(count)}`],
  ['shellVariables', 'a.sh', (count) => `${rows(count, (index) => `export A${index}=1`)}${COMMAND}\n`],
  ['shellWords', 'a.sh', (count) => `${COMMAND}${' b'.repeat(count)}\n`],
  [
    'expandedCharacters',
    'a.sh',
    (count) =>
      `A=${'a'.repeat(10_000)}\nB=${'b'.repeat(count % 10_000)}\necho $B${'$A'.repeat(count / 10_000)}\n${COMMAND}\n`,
  ],
  ['sourcedFiles', 'a.sh', (count) => `${rows(count, (index) => `. ./a${index}.sh`)}${COMMAND}\n`],
  ['connections', 'a.sh', (count) => `${COMMAND}\n`.repeat(count)],
  ['blockLevels', 'nginx.conf', (count) => `${'location / {\n'.repeat(count)}${PASS}${'}\n'.repeat(count)}`],
  ['includes', 'nginx.conf', (count) => `${rows(count, (index) => `include a${index};`)}location / {\n${PASS}}\n`],
  ['blockSettings', 'nginx.conf', (count) => `location / {\n${'proxy_ssl_verify on;\n'.repeat(count)}${PASS}}\n`],
  ['yamlSettings', 'patroni.yml', (count) => `${PATRONI}${rows(count, (index) => `  a${index}: 1`)}`],
  [
    'aliasedValues',
    'patroni.yml',
    (count) =>
      `${PATRONI}a: &a [${'a,'.repeat(999)}]\nb: &b b\nc: [${'*a,'.repeat(count / 1000)}${'*b,'.repeat(count % 1000)}]\n`,
  ],
  ['containers', 'compose.yml', (count) => `services:\n${rows(count, (index) => `  a${index}: { image: a }`)}`],
])('says when %s exceed their limit', (limit, name, write) => {
  const listRemarks = (count: number) => {
    const { configs, problem } = readClientText(write(count), { fileName: `/etc/${name}` });
    return [problem?.message, ...(configs[0]?.unchecked ?? [])];
  };
  expect(listRemarks(MAX_READ[limit] - 10)).not.toContain(describeExceeded(limit));
  expect(listRemarks(MAX_READ[limit] + 1)).toContain(describeExceeded(limit));
});

it.each([
  ['a list of addresses', `etcdctl --endpoints=${'https://10.0.0.2:2379,'.repeat(600)}https://10.0.0.1:2379 get a`],
  ['a quoted list', `etcdctl --endpoints="${'https://10.0.0.2:2379, '.repeat(600)}https://10.0.0.1:2379" get a`],
  ['a variable', `A=${'https://10.0.0.2:2379,'.repeat(600)}https://10.0.0.1:2379\netcdctl --endpoints=$A get a`],
])('reads the end of %s', (_, text) => {
  const [config] = readClientText(text, { fileName: '/etc/a.sh' }).configs;
  expect(config?.endpoints.at(-1)?.url).toBe('https://10.0.0.1:2379');
});

it.each([
  ['unknown keys', rows(150, (index) => `  a${index}: 1`)],
  ['jobs', rows(250, (index) => `- job_name: a${index}`)],
])('finds a misspelled key after many %s', (_, filler) => {
  const job = 'scrape_configs:\n- job_name: etcd\n  static_configs: [{ targets: [kv1:2379] }]\n';
  const [config] = readClientText(`${job}${filler}  metrics_pth: /a\n`, { fileName: '/etc/prometheus.yml' }).configs;
  expect(config?.faults).toHaveLength(1);
});

it('judges no command without the variables of its container', () => {
  const service = `  b:\n    image: b\n    command: etcdctl get a\n    environment:\n      ETCDCTL_ENDPOINTS: https://10.0.0.1:2379\n`;
  const listUrls = (others: number) => {
    const text = `services:\n${rows(others, (index) => `  a${index}: { image: a }`)}${service}`;
    return readClientText(text, { fileName: '/srv/compose.yaml' }).configs.map(({ endpoints }) => endpoints[0]?.url);
  };
  expect(listUrls(MAX_READ.containers - 1)).toEqual(['https://10.0.0.1:2379']);
  expect(listUrls(MAX_READ.containers)).toEqual([]);
});

it.each(['path: /a', 'environment: production'])('does not count a list of services with %s as containers', (more) => {
  const routes = rows(MAX_READ.containers + 20, (index) => `  - { name: s${index}, ${more} }`);
  const text = `etcd:\n  endpoints:\n    - https://10.0.0.1:2379\nservices:\n${routes}`;
  const { configs } = readClientText(text, { fileName: '/srv/gateway.yaml' });
  expect(configs.map(({ endpoints }) => endpoints[0]?.url)).toEqual(['https://10.0.0.1:2379']);
});

it('does not count the variables of a Compose file as connections', () => {
  const variables = rows(30, (index) => `      V${index}: x`);
  const others = rows(40, (index) => `  a${index}:\n    image: a\n    environment:\n${variables}`);
  const text = `services:\n${others}  b:\n    image: patroni\n    environment:\n      PATRONI_ETCD3_HOSTS: 10.0.0.1:2379\n`;
  const { configs } = readClientText(text, { fileName: '/srv/compose.yaml' });
  expect(configs).toHaveLength(1);
  expect(configs[0]?.unchecked ?? []).not.toContain(describeExceeded('connections'));
});

it.each([
  [
    MAX_COUNT.yamlLevels,
    `${'- '.repeat(2 * MAX_COUNT.yamlLevels)}a
`,
  ],
  [
    MAX_COUNT.yamlValues,
    `${PATRONI}a: [${'a,'.repeat(MAX_COUNT.yamlValues)}]
`,
  ],
])('refuses YAML beyond the limit of %i', (limit, text) => {
  expect(readClientText(text, { fileName: '/etc/a.yml' }).problem?.message).toContain(` ${limit} `);
});
