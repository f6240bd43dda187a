/**
 * What counts of all that etcd is given, by version. After a change: npx vitest run test/etcd/effective-settings.test.ts -u
 */
import { expect, it } from 'vitest';
import { resolveSettings } from '../../src/etcd/effective-settings.ts';

interface Start {
  args?: string[];
  /** NAME=VALUE */
  variables?: string[];
  file?: string;
}

const STARTS: Readonly<Record<string, Start>> = {
  nothing: {},
  'flags in every form': {
    args: ['--name', 'a', '-data-dir=/d', '--debug', '--enable-v2=false', '--log-outputs=a=b', '--snapshot-count', '5'],
  },
  'flags after a word that is none': { args: ['--name=a', 'gateway', '--data-dir=/d'] },
  'a flag without its value': { args: ['--name'] },
  'unknown flags, and those of other versions': {
    args: [
      '--nome=a',
      '--experimental-corrupt-check-time=1m',
      '--feature-gates=A=true',
      '--enable-v2',
      '--discovery-token=x',
    ],
  },
  'a flag beside its variable': { args: ['--name=a', '--name=b'], variables: ['ETCD_NAME=c', 'ETCD_NAME=d'] },
  'empty, foreign and unknown variables': {
    variables: ['ETCD_NAME=', 'PATH=/', 'ETCD_UNSUPPORTED_ARCH=arm', 'ETCD_PORT=1', 'ETCD_NO=1', 'ETCD_data_dir=/d'],
  },
  'an empty variable beside its flag': { args: ['--name=a'], variables: ['ETCD_NAME='] },
  'a file that overrides flags and variables': {
    args: ['--config-file=etcd.yml', '--name=a', '--data-dir=/d'],
    variables: ['ETCD_LOG_LEVEL=debug'],
    file: 'name: b\nname: c\nlisten-client-urls: [http://a:1, http://b:2]\nsnapshot-count:\nno: 1\npeer-transport-security:\n  cert-file: p.pem\n  nothing: 1\nclient-transport-security: { Cert-File: c.pem, client-cert-auth: true }\n',
  },
  'a file that a variable names': { variables: ['ETCD_CONFIG_FILE=etcd.yml'], file: 'name: a' },
  'a missing file': { args: ['--config-file=none.yml', '--name=a'] },
  'an empty file': { args: ['--config-file=etcd.yml'], file: '# nothing\n' },
  'a file of another kind': { args: ['--config-file=etcd.yml'], file: '- a\n- b\n' },
  'a damaged file': { args: ['--config-file=etcd.yml'], file: 'a: 1\nb: [\n' },
  'a file without end': { args: ['--config-file=etcd.yml'], file: '['.repeat(600) },
};

it('flags, variables and the configuration file combine as in etcd', async () => {
  const texts = Object.entries(STARTS).map(([title, { args = [], variables = [], file }]) => {
    const { settings, unknown, configFile } = resolveSettings({
      args: args.map((value, index) => ({ value, from: `word ${index + 1}` })),
      environment: variables.map((text, index) => {
        const [name = '', value = ''] = text.split('=');
        return { name, value, from: `line ${index + 1}` };
      }),
      configFile: (path) => (file === undefined ? undefined : { path: `/etc/${path}`, text: file, modifiedAt: 7 }),
      version: '3.5.16',
    });
    const shown = settings
      // The defaults are the same each time.
      .filter(({ kind, hidden }) => title === 'nothing' || kind !== 'default' || hidden !== undefined)
      .map(({ flag, value, from, kind, hidden = [] }) => {
        const others = hidden.map((each) => `${each.value} (${each.from})`);
        return `${flag} = ${value} (${kind}: ${from})${others.length > 0 ? `, not ${others.join(', ')}` : ''}`;
      });
    return [
      `=== ${title}`,
      ...shown,
      ...unknown.map(({ name, from }) => `unknown: ${name} (${from})`),
      ...(configFile ? [`file: ${configFile.value}, ${configFile.modifiedAt}, ${configFile.broken ?? 'whole'}`] : []),
      '',
    ].join('\n');
  });
  await expect(texts.join('\n')).toMatchFileSnapshot('effective-settings.txt');
});

it.each([
  ['3.4.23', ['--feature-gates']],
  ['3.5.16', ['--debug', '--feature-gates']],
  ['3.6.8', ['--debug', '--enable-v2']],
  [undefined, []],
])('etcd %s does not know the flags %j', (version, expected) => {
  const args = ['--debug', '--enable-v2', '--feature-gates=A=true'].map((value) => ({ value, from: 'the command' }));
  const { unknown } = resolveSettings({ args, environment: [], configFile: () => undefined, version });
  expect(unknown.map(({ name }) => name)).toEqual(expected);
});
