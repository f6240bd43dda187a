/** All that is read of a member of a `try` cluster. After a change: npx vitest run test/doctor/gather/embedded.test.ts -u */
import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { stringify } from 'yaml';
import { gatherEmbedded } from '../../../src/doctor/gather/embedded.ts';
import { ARGUMENTS_FILE, LOG_FILE, PID_FILE } from '../../../src/runtimes/layout.ts';

let folder = '';
beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), 'etcd-wizard-embedded-'));
  await mkdir(join(folder, 'data/member/wal'), { recursive: true, mode: 0o700 });
  const texts = {
    'etcd.conf': 'ETCD_NAME=m1\nETCD_DATA_DIR=data\nETCD_CERT_FILE=server.pem\nETCD_KEY_FILE=none.pem\nETCD_NMAE=x\n',
    [ARGUMENTS_FILE]: '--config-file\nmore.yaml\n',
    'more.yaml': 'data-dir: data\nclient-transport-security: { cert-file: data }\nheartbeat-interval: 200\n',
    'server.pem': 'no certificate',
    [LOG_FILE]: '{"level":"info","msg":"starting","etcd-version":"3.5.16"}\n{"level":"warn","msg":"x","error":"EOF"}\n',
    [PID_FILE]: `${process.pid}`,
    'data/member/wal/0.wal': '',
  };
  for (const [name, text] of Object.entries(texts)) await writeFile(join(folder, name), text, { mode: 0o600 });
});
afterAll(() => rm(folder, { recursive: true }));

async function show(title: string): Promise<string> {
  const { member, lines, gaps } = await gatherEmbedded(folder, { name: 'm1', clientUrl: 'http://127.0.0.2:2379' });
  const { addresses, settings, process: running, dataDir, files, ...rest } = member;
  const shown = {
    ...rest,
    hasAddresses: addresses.includes('127.0.0.1'),
    process: running && { manager: running.manager, version: running.version, isThis: running.pid === process.pid },
    dataDir: dataDir && { ...dataDir, mode: dataDir.mode?.toString(8), freeBytes: (dataDir.freeBytes ?? 0) > 0 },
    files: Object.entries(files).map(([role, { path, exists, form, damage }]) => ({
      role,
      path,
      exists,
      form,
      damage,
    })),
    settings: settings
      .filter(({ kind }) => kind !== 'default')
      .map(({ flag, value, from }) => `${flag}=${value} (${from})`),
    lines: lines.map(({ raw }) => raw),
    gaps,
  };
  return `=== ${title}\n${stringify(JSON.parse(JSON.stringify(shown).replaceAll(folder, '~')), { lineWidth: 0 })}`;
}

it('is as in the file, running, stopped and empty', async () => {
  const shown = [await show('running')];
  await rm(join(folder, PID_FILE));
  await rm(join(folder, ARGUMENTS_FILE));
  shown.push(await show('stopped, without arguments'));
  await rm(join(folder, 'data'), { recursive: true });
  await rm(join(folder, LOG_FILE));
  shown.push(await show('without data and log'));
  await expect(shown.join('\n')).toMatchFileSnapshot('embedded.txt');
});
