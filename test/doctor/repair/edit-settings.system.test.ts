/** The printed edits run with a real shell and sed, twice, and the result is read as the doctor reads a host. */
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import type { MemberEvidence } from '../../../src/doctor/evidence.ts';
import { findSettingPlaces } from '../../../src/doctor/gather/setting-places.ts';
import { NoStepsError } from '../../../src/doctor/repair/plan/change.ts';
import { editSettings } from '../../../src/doctor/repair/plan/edit-settings.ts';
import { chooseEtcd } from '../../../src/hosts/discovery/instances.ts';
import { discover, text, unit } from '../../hosts/discovery/report.ts';
import { must } from '../../setup/process.ts';

const WANTED = {
  'cert-file': '/ssl/new.pem',
  'peer-trusted-ca-file': '/ssl/ca.pem',
  'listen-client-urls': 'https://[::1]:2379',
};
const ENVIRONMENT = 'EnvironmentFile=/etc/settings\nExecStart=/usr/bin/etcd $OPTIONS';
const YAML = 'ExecStart=/usr/bin/etcd --config-file /etc/settings';
const URL = 'http://[::1]:2379';
const CLIENT_SECTION = `listen-client-urls: "${URL}"\nclient-transport-security:\n    # The server\n    cert-file: '/ssl/a.pem' # old\n`;

function readMember(service: string, settings: string): MemberEvidence {
  const found = discover(unit('etcd', service, { ActiveState: 'failed' }), text('/etc/settings', settings));
  const { member: etcd } = chooseEtcd(found, { name: 'a' });
  if (etcd === undefined) throw new Error('no etcd');
  const resources = { nearby: [], tools: {}, peers: [], places: findSettingPlaces(etcd, found) };
  return { name: 'a', settings: etcd.effective.settings, unknownSettings: [], files: {}, addresses: [], resources };
}

const listValues = ({ settings }: MemberEvidence) =>
  Object.fromEntries(settings.map(({ flag, value }) => [flag, value]));

it.each([
  [
    'flags on one line',
    `ExecStart=/usr/bin/etcd --peer-cert-file /ssl/a.pem --cert-file /ssl/a.pem --listen-client-urls ${URL}`,
    '',
  ],
  ['quoted flags', `ExecStart=/usr/bin/etcd \\\n  --cert-file="/ssl/a.pem" \\\n  --listen-client-urls='${URL}'`, ''],
  [
    'flags in a shell',
    `ExecStart=/bin/bash -c "/opt/etcd \\\n  --cert-file \\"/ssl/a.pem\\" \\\n  --listen-client-urls ${URL}"`,
    '',
  ],
  [
    'flags with variables',
    `Environment=D=/ssl\nExecStart=/usr/bin/etcd --cert-file=\${D}/a.pem --listen-client-urls=${URL}`,
    '',
  ],
  ['flags in a variable', ENVIRONMENT, `OPTIONS="--listen-client-urls=${URL} --cert-file=/ssl/a.pem"\n`],
  [
    'variables in the unit',
    `Environment="ETCD_CERT_FILE=/a"\nEnvironment="ETCD_LISTEN_CLIENT_URLS=${URL}"\nExecStart=/usr/bin/etcd`,
    '',
  ],
  ['an environment file', ENVIRONMENT, `#ETCD_CERT_FILE=""\nETCD_CERT_FILE='/a'\nETCD_LISTEN_CLIENT_URLS=${URL}`],
  [
    'an empty variable further down',
    ENVIRONMENT,
    `ETCD_LISTEN_CLIENT_URLS=${URL}\nETCD_CERT_FILE=\nETCD_PEER_TRUSTED_CA_FILE=""\n`,
  ],
  ['YAML without a peer section', YAML, CLIENT_SECTION],
  [
    'YAML with one file in both sections',
    YAML,
    `${CLIENT_SECTION}peer-transport-security:\n    cert-file: '/ssl/a.pem'\n`,
  ],
  ['YAML with empty keys', YAML, `peer-transport-security:\n  cert-file:\n  trusted-ca-file:\n\n${CLIENT_SECTION}`],
])('changes only the wanted settings in %s', async (_title, lines, settings) => {
  const folder = await mkdtemp(join(tmpdir(), 'etcd-wizard-test-'));
  onTestFinished(() => rm(folder, { recursive: true }));
  const service = `[Service]\n${lines}\n`;
  await writeFile(join(folder, 'etcd.service'), service);
  await writeFile(join(folder, 'settings'), settings);
  const before = readMember(service, settings);
  const { commands } = editSettings(before, new Map(Object.entries(WANTED)));
  const script = commands.join(' && ').replace(/\/etc\/(?:systemd\/system\/)?/g, '');
  const read = (name: string) => readFile(join(folder, name), 'utf8');
  for (const run of ['first run', 'second run']) {
    await must('sh', ['-c', script], { cwd: folder });
    const after = readMember(await read('etcd.service'), await read('settings'));
    expect(listValues(after), `${run}: ${script}`).toEqual({ ...listValues(before), ...WANTED });
  }
});

it.each([
  ['a YAML section in flow style', YAML, `${CLIENT_SECTION}peer-transport-security: { cert-file: /a }\n`],
  ['a path with a space', `ExecStart=/usr/bin/etcd --cert-file="/my ssl/a" --listen-client-urls=${URL}`, ''],
  ['a value on the next line', `ExecStart=/usr/bin/etcd --cert-file \\\n /a --listen-client-urls=${URL}`, ''],
  ['flags quoted as a whole', `ExecStart=/usr/bin/etcd "--cert-file=/a" "--listen-client-urls=${URL}"`, ''],
])('offers no edit for %s', (_title, lines, settings) => {
  const member = readMember(`[Service]\n${lines}\n`, settings);
  expect(() => editSettings(member, new Map(Object.entries(WANTED)))).toThrow(NoStepsError);
});
