/** The operations that a life cycle draws from. Each changes the cluster and the model alike. */
import { copyFile, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { expect } from 'vitest';
import type { Random } from '../../doctor/measures/random.ts';
import { release } from '../../setup/release.ts';
import { type Cluster, STATE } from './cluster.ts';

export interface StepContext {
  cluster: Cluster;
  random: Random;
  /** Runs a changing command, possibly with a fault, until its job is done. */
  change(...args: string[]): Promise<void>;
}

export type Step = (context: StepContext) => Promise<void>;

const PASSPHRASE = ['--passphrase-file', 'passphrase', '--yes'];

export const exportPack = (cluster: Cluster): Promise<string> =>
  cluster.run('profile', 'export', 'homelab', '--with-state', ...PASSPHRASE);

/** Stops the client first, since a restore rightly loses later writes. @returns the file */
async function saveSnapshot(cluster: Cluster): Promise<string> {
  await cluster.stopWriting();
  const events = (await cluster.run('snapshot', 'save', 'homelab', '--to', 'saved', '--json')).trim().split('\n');
  const saved = events.map((line) => JSON.parse(line)).find(({ type }) => type === 'snapshot');
  expect(saved).toMatchObject({ verified: true });
  return saved.file;
}

/** @returns the name of the copy */
async function copySnapshot(cluster: Cluster): Promise<string> {
  await cluster.stopWriting();
  await cluster.members[0]?.sh('/etc/etcd-wizard/snapshots/copy.sh now');
  return JSON.parse(await cluster.run('snapshot', 'list', 'homelab', '--json')).copies[0].file;
}

const revoke: Step = async ({ cluster, change }) => {
  const { home } = cluster.lab.controller;
  const lost = `lost-${Date.now()}.pem`;
  await copyFile(join(home, STATE, 'clients/laptop.pem'), join(home, lost));
  await change('certs', 'revoke', 'homelab', 'laptop');
  cluster.revoked.push(lost);
};

/** Each of these switches its feature on or off. */
export const FEATURES = {
  async users({ cluster, change }) {
    cluster.features.users = !cluster.features.users;
    const access = cluster.features.users && { access: [{ prefix: '/app/', may: 'write' as const }] };
    await cluster.editProfile((profile) => {
      profile.certificates = { clients: [{ commonName: 'root' }, { commonName: 'laptop', ...access }] };
    });
    await change('replay', 'homelab');
  },
  async alerts({ cluster: { features, lab }, change }) {
    features.alerts = !features.alerts;
    const to = ['--to', `ntfy:http://${lab.address}:8080/homelab`, '--secret-file', 'token'];
    await change('notify', 'homelab', ...(features.alerts ? to : ['--off']));
  },
  async snapshots({ cluster: { features }, change }) {
    features.snapshots = !features.snapshots;
    features.copies &&= features.snapshots;
    await change('snapshot', 'schedule', 'homelab', ...(features.snapshots ? ['--every', '1d'] : ['--off']));
  },
  async copies({ cluster: { features }, change }) {
    features.copies = !features.copies;
    features.snapshots = true;
    await change(
      'snapshot',
      'schedule',
      'homelab',
      '--copy-to',
      features.copies ? 'guest@nas:/home/guest/etcd' : 'none',
    );
  },
} satisfies Record<string, Step>;

export const STEPS: Record<string, Step> = {
  ...FEATURES,
  revoke,
  async replay({ cluster, random, change }) {
    const setting = { 'snapshot-count': 10_000 + random.below(10_000) };
    await cluster.editProfile(({ etcd }) => Object.assign(etcd?.extraArgs ?? {}, setting));
    await change('replay', 'homelab');
  },
  async members({ cluster, random, change }) {
    const { spare, members } = cluster;
    const host = random.pick(members);
    const others = members.filter((each) => each !== host);
    const kind = spare ? random.pick(['add', 'move', 'reflash', 'in place']) : 'remove';
    if (spare === undefined) {
      cluster.members = others;
      await change('member', 'remove', 'homelab', host.name);
    } else if (kind === 'add') {
      await change('member', 'add', 'homelab', spare.name, '--address', `pat@${spare.address}`);
      cluster.members = [...members, spare];
    } else if (kind === 'move') {
      cluster.members = others;
      await change(
        'member',
        'replace',
        'homelab',
        host.name,
        '--name',
        spare.name,
        '--address',
        `pat@${spare.address}`,
      );
      cluster.members = [...others, spare];
    } else {
      if (kind === 'reflash') await cluster.reflash(host);
      await change('member', 'replace', 'homelab', host.name);
    }
  },
  renew: ({ change }) => change('certs', 'renew', 'homelab', '--all'),
  // One phase, so that other operations meet a rotation that is under way.
  async 'rotate-ca'({ cluster, change }) {
    const begins = cluster.phases++ % 3 === 0;
    if (begins) await cluster.ca.replace();
    await change('certs', 'rotate-ca', 'homelab');
    if (!begins || !['direct', 'vault'].includes(cluster.ca.choice)) return;
    // The owner has overwritten the old CA, so other operations ask for phase 2 first: see move-in-rotation.test.ts.
    cluster.phases++;
    await change('certs', 'rotate-ca', 'homelab');
  },
  async defrag({ cluster, change }) {
    const input = 'x'.repeat(2 ** 20);
    let refusal = '';
    for (let count = 0; count < 50 && !refusal.includes('space exceeded'); count += 1)
      refusal = (await cluster.etcdctl(['put', 'ballast'], { input })).stderr;
    expect(refusal).toContain('database space exceeded');
    await change('defrag', 'homelab');
    expect(await cluster.etcdctl(['del', 'ballast'])).toMatchObject({ code: 0 });
  },
  async upgrade({ cluster, change }) {
    const { folder, name, version } = await release(cluster.install === 'archive' ? '3.7' : '3.5');
    await change('upgrade', 'homelab', '--archive', join(folder, `${name}.tar.gz`));
    cluster.version = version;
  },
  async uninstall({ cluster, change }) {
    const file = await saveSnapshot(cluster);
    await change('uninstall', 'homelab', '--confirm', 'homelab');
    await change('snapshot', 'restore', 'homelab', file);
  },
  /** Hosts and computer are lost. The pack is older than the last revocation. */
  async fire(context) {
    const { cluster, change } = context;
    await revoke(context);
    const file = await (cluster.features.copies ? copySnapshot : saveSnapshot)(cluster);
    await Promise.all(cluster.members.map((host) => cluster.reflash(host)));
    for (const folder of ['.config/etcd-wizard', '.local/state/etcd-wizard'])
      await rm(join(cluster.lab.controller.home, folder), { recursive: true });
    await cluster.run('profile', 'import', './homelab.etcd-wizard', ...PASSPHRASE);
    await change('snapshot', 'restore', 'homelab', file);
  },
};
