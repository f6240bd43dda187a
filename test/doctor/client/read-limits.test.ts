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
  ['sourcedFiles', 'a.sh', (count) => `${rows(count, (index) => `. ./a${index}.sh`)}${COMMAND}\n`],
  ['connections', 'a.sh', (count) => `${COMMAND}\n`.repeat(count)],
  ['blockLevels', 'nginx.conf', (count) => `${'location / {\n'.repeat(count)}${PASS}${'}\n'.repeat(count)}`],
  ['includes', 'nginx.conf', (count) => `${rows(count, (index) => `include a${index};`)}location / {\n${PASS}}\n`],
  ['blockSettings', 'nginx.conf', (count) => `location / {\n${'proxy_ssl_verify on;\n'.repeat(count)}${PASS}}\n`],
  ['yamlSettings', 'patroni.yml', (count) => `${PATRONI}${rows(count, (index) => `  a${index}: 1`)}`],
  ['containers', 'compose.yml', (count) => `services:\n${rows(count, (index) => `  a${index}: { image: a }`)}`],
])('says when %s exceed their limit', (limit, name, write) => {
  const listRemarks = (count: number) => {
    const { configs, problem } = readClientText(write(count), { fileName: `/etc/${name}` });
    return [problem?.message, ...(configs[0]?.unchecked ?? [])];
  };
  expect(listRemarks(MAX_READ[limit] - 10)).not.toContain(describeExceeded(limit));
  expect(listRemarks(MAX_READ[limit] + 1)).toContain(describeExceeded(limit));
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
