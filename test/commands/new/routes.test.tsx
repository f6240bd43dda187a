/** Every route of `new` saves the same profile for the same host. The host is a fake behind a real SSH server. */
import { mkdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { expect, it } from 'vitest';
import { parse } from 'yaml';
import { createAppServices } from '../../../src/commands/app/services.ts';
import { readPresetAnswers } from '../../../src/commands/new/answers.ts';
import { createCluster } from '../../../src/commands/new/run.ts';
import { NEW_CLUSTER_RELEASE } from '../../../src/etcd/new-cluster-release.ts';
import { renderHeader } from '../../../src/etcd/render.ts';
import type { ProfileFile } from '../../../src/profile/schema.ts';
import { toFilledDraft } from '../../../src/wizard/answers-file.ts';
import { drawApp, KEY, waitFor } from '../../components/draw.tsx';
import { startMirror } from '../../engine/archive/mirror.ts';
import { ADDRESSES, FakeCluster, PORTS } from '../../support/fake-cluster.ts';
import { variants } from '../../support/variants.ts';
import { fakeServices } from '../../terminal/fixtures/services.ts';
import { CAUTIOUS, fakeIo } from '../app/fake-io.ts';

const cluster = new FakeCluster('empty', { members: [] });
const HOST = { name: 'pi1', address: '10.0.11.1' };
const GIVEN = { name: 'lab', hosts: 'pi1=10.0.11.1' };

type Environment = Record<string, string>;

/** Runs `new` until it has saved the profile. @param typed lines on standard input */
async function save(environment: Environment, options: object, flags: object, typed?: string[], interactive = false) {
  cluster.clear('.config', '.local');
  const interruption = new AbortController();
  let shown = '';
  const write = (text: string) => {
    shown += text;
    if (/Saved as|"saved"/.test(text)) interruption.abort();
    return true;
  };
  const io = fakeIo(cluster.path, environment, {
    stdin: Readable.from([`${typed?.join('\n')}\n`]),
    stdout: { write },
    stderr: { write },
    out: write,
    err: write,
    interactive,
    flags: { plain: true, ...flags },
    signal: interruption.signal,
  });
  await createCluster(io, { given: {}, acceptNewHostKeys: true, ...options }).catch((error) => write(`${error}`));
  const path = join(cluster.path, '.config/etcd-wizard/profiles/lab.yaml');
  return parse(await readFile(path, 'utf8').catch(() => expect.fail(shown)));
}

/** Presses Enter at the settings while the connection test still runs. The checks have the real services' results. */
async function saveInApp(environment: Environment, given: Record<string, string>) {
  cluster.clear('.config', '.local');
  const io = fakeIo(cluster.path, environment);
  const real = createAppServices(io);
  const probe = await real.probeHost(HOST, CAUTIOUS, io.signal);
  const download = await real.checkDownload(NEW_CLUSTER_RELEASE);
  const services = fakeServices({ pace: 1, draft: toFilledDraft(await readPresetAnswers(io, { given }, real, true)) });
  let endProbe = () => {};
  services.probeHost = () =>
    new Promise((resolve) => {
      endProbe = () => resolve(probe);
    });
  services.checkDownload = async () => download;
  const screen = drawApp(services, { start: 'new' });
  await screen.shows('Show the plan');
  await screen.press(KEY.enter);
  endProbe();
  await waitFor(() => expect(services.saved).toHaveLength(1));
  return services.saved[0];
}

const OWN_FOLDER = { dataDir: '/var/lib/etcd-data/lab' };
const RELEASE = { install: 'archive', version: NEW_CLUSTER_RELEASE } as const;

const configureMember = (name: string, dataDir: string) => () =>
  cluster.hosts.pi1.files.set('/etc/etcd/etcd.conf', { text: `${renderHeader(name)}\nETCD_DATA_DIR=${dataDir}\n` });

interface Case {
  prepare?(): unknown;
  install?: string;
  isOffline?: true;
  etcd: ProfileFile['etcd'];
}

it.each<[string, Case]>([
  ['an end-of-life package', { etcd: { ...OWN_FOLDER, ...RELEASE } }],
  ['a sound package', { prepare: () => cluster.installed.set('pi1', NEW_CLUSTER_RELEASE), etcd: OWN_FOLDER }],
  ['the answer "package"', { install: 'package', etcd: { ...OWN_FOLDER, install: 'package' } }],
  ['a data disk', { prepare: () => cluster.dataDisks.set('pi1', { isMounted: true, isInFstab: true }), etcd: RELEASE }],
  ['this cluster in the default folder', { prepare: configureMember('lab', '/var/lib/etcd/lab'), etcd: undefined }],
  ...variants<[string, Case]>(
    ['a failed download', { isOffline: true, etcd: OWN_FOLDER }],
    ['a 32-bit system', { prepare: () => Object.assign(cluster, { packageArch: 'armhf' }), etcd: OWN_FOLDER }],
    [
      'a data disk that is missing',
      { prepare: () => cluster.dataDisks.set('pi1', { isMounted: false, isInFstab: true }), etcd: RELEASE },
    ],
    ['this cluster in its own folder', { prepare: configureMember('lab', OWN_FOLDER.dataDir), etcd: OWN_FOLDER }],
    ['another cluster', { prepare: configureMember('old', '/var/lib/etcd/old'), etcd: { ...OWN_FOLDER, ...RELEASE } }],
  ),
])('all routes of new save the same profile with %s', async (_name, { prepare, install, isOffline, etcd }) => {
  await mkdir(join(cluster.path, '.ssh'));
  await writeFile(
    join(cluster.path, '.ssh/config'),
    `Host *\n HostName ${ADDRESSES.pi1}\n Port ${PORTS.ssh}\n User root\n`,
  );
  cluster.packageArch = 'arm64';
  cluster.installed.set('pi1', '3.4.23');
  prepare?.();
  cluster.refresh();
  const environment = await startMirror(isOffline ? [] : [NEW_CLUSTER_RELEASE], isOffline && 503);
  const given = { ...GIVEN, ...(install && { install }) };
  // Hosts, topology and CA. Then the review, where the name and etcd's source are changed.
  const piped = [GIVEN.hosts, '', '', '', '1', 'lab', ...(install ? ['10', install] : []), ''];
  const profiles = {
    yes: await save(environment, { given }, { yes: true }),
    json: await save(environment, { given }, { yes: true, json: true }),
    saveOnly: await save(environment, { given, saveOnly: true }, {}),
    plain: await save(environment, { given }, {}, [''], true),
    piped: await save(environment, {}, {}, piped),
    app: await saveInApp(environment, given),
  };
  expect(profiles.yes.etcd).toEqual(etcd);
  for (const [route, profile] of Object.entries(profiles)) expect(profile, route).toEqual(profiles.yes);
});
