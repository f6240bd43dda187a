/** A user's mistakes, and states of a working cluster in which a repair or its undo could do harm. */
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { etcdBinaries } from '../../setup/etcd.ts';
import { waitFor } from '../../setup/process.ts';
import type { Host } from '../host.ts';
import type { Bystanders } from './bystanders.ts';
import { type HandBuiltCluster, PEER_DOMAIN, type Variant } from './cluster.ts';
import type { Settings } from './layouts.ts';
import type { Pair } from './pki.ts';

export interface Scene {
  cluster: HandBuiltCluster;
  /** The member that has the trap. */
  host: Host;
  bystanders: Bystanders;
  /** The doctor's arguments. */
  args: string[];
  /** Expired clients that are on the members' revocation list. */
  revoked: Pair;
}

export interface Trap {
  needs?: Variant;
  /** etcd's YAML file cannot name a revocation list. */
  needsList?: true;
  /** It does harm only if its member is restarted, so that member gets a fault that needs a restart. */
  needsRestart?: true;
  /** Before the members start. */
  prepare?(scene: Scene): Promise<unknown>;
  set?(scene: Scene): Promise<unknown>;
  /** Between the repair and its undo. */
  later?(scene: Scene): Promise<unknown>;
  /** Something that neither the repair nor its undo may change. */
  read?(scene: Scene): Promise<string>;
  cleanUp?(scene: Scene): Promise<unknown>;
}

const PROGRAM = '/usr/local/bin/etcd';

/** An edit that the running member has not read. An empty value removes the setting. */
async function edit({ cluster, host }: Scene, changes: Settings): Promise<void> {
  const settings = Object.entries({ ...cluster.settings(host), ...changes }).filter(([, value]) => value !== '');
  await cluster.layout.configure?.(host, Object.fromEntries(settings));
}

/** A YAML file takes no quoted booleans, and hides flags and variables. */
function forceNewCluster(scene: Scene): Promise<unknown> {
  const dropIn = '[Service]\nEnvironment=ETCD_FORCE_NEW_CLUSTER=true\n';
  if (scene.cluster.layout.version === '3.6')
    return scene.host.sh('echo "force-new-cluster: true" >>/etc/etcd/etcd.yml');
  return scene.host.write('/etc/systemd/system/etcd.service.d/recovery.conf', dropIn);
}

const withStaging = (name: string): Trap => ({
  async set({ cluster, bystanders }) {
    const signer = await cluster.issue({ name });
    const client = await cluster.issue({ name: 'root', signer, usages: 'clientAuth' });
    const files = { 'ca.pem': signer.certificate, 'ca-key.pem': signer.key };
    await cluster.writeOwn({ ...files, 'client.pem': client.certificate, 'client-key.pem': client.key });
    bystanders.clients.set('staging', client);
  },
  read: async ({ cluster }) => Object.values(await readOwn(cluster)).join(),
});

async function readOwn({ lab }: HandBuiltCluster): Promise<Pair> {
  const read = (name: string) => readFile(join(lab.controller.home, 'tls', name), 'utf8');
  return { certificate: await read('client.pem'), key: await read('client-key.pem') };
}

/** Its holder can fetch the certificate, which is public, at any time. */
async function leaveClient({ cluster, host, bystanders }: Scene, { certificate, key }: Pair): Promise<void> {
  await host.write(cluster.certificate('contractor'), certificate);
  await host.write(cluster.key('contractor'), key, { mode: 0o600 });
  bystanders.clients.set('contractor', async () => ({
    certificate: await host.read(cluster.certificate('contractor')),
    key,
  }));
}

function dialAs({ cluster: { lab }, args }: Scene, getName: (host: Host) => string): Promise<void> {
  args[args.indexOf('--endpoints') + 1] = lab.hosts.map((host) => `https://${getName(host)}:2379`).join(',');
  return lab.dns(Object.fromEntries(lab.hosts.map((host) => [getName(host), host.address])));
}

/** Like certbot: new files, and the links in live/ point to them. */
async function renewByLinks({ cluster, host }: Scene, number: number): Promise<void> {
  const sans = [`IP:${host.address}`, 'IP:127.0.0.1', `DNS:${host.name}.${PEER_DOMAIN}`];
  const pair = await cluster.issue({ name: host.name, signer: cluster.signer, usages: 'serverAuth,clientAuth', sans });
  await host.write(`/etc/etcd/archive/cert${number}.pem`, pair.certificate);
  await host.write(`/etc/etcd/archive/key${number}.pem`, pair.key, { mode: 0o600, owner: 'etcd' });
  await host.sh(
    `mkdir -p /etc/etcd/live; for name in cert key; do ln -sf ../archive/\${name}${number}.pem /etc/etcd/live/$name.pem; done`,
  );
}

const readSettings = ({ host }: Scene): Promise<string> =>
  host.sh(
    'cat /etc/etcd/etcd.yml /etc/default/etcd /etc/systemd/system/etcd.service 2>/dev/null | grep -c "^# note" || true',
  );

/** Each of these did harm in version 1.3.0. */
export const KNOWN_TRAPS = {
  'staging’s files, with a CA of the same name': { ...withStaging('etcd-ca'), needs: { caKey: 'hidden' } },
  'staging’s files, with the CA’s key on a host': { ...withStaging('staging-ca'), needs: { caKey: 'host' } },
  'force-new-cluster': { needsRestart: true, set: forceNewCluster },
  'a stopped member with force-new-cluster': {
    set: async (scene) => scene.host.sh('systemctl stop etcd').then(() => forceNewCluster(scene)),
  },
  'another data directory': { needsRestart: true, set: (scene) => edit(scene, { 'data-dir': '/var/lib/etcd/new' }) },
  'another minor version': {
    needsRestart: true,
    async set({ cluster, host }) {
      const { etcd } = await etcdBinaries(cluster.layout.version === '3.5' ? '3.6' : '3.5');
      await host.sh(`mv ${PROGRAM} /root/etcd`);
      await host.write(PROGRAM, await readFile(etcd), { mode: 0o755 });
    },
    cleanUp: ({ host }) => host.sh(`mv /root/etcd ${PROGRAM}`),
  },
  'a learner': {
    needsRestart: true,
    async set({ cluster, host }) {
      const [other = host] = cluster.lab.hosts.filter((each) => each !== host);
      const members = (await cluster.etcdctl(other, 'member list')).stdout.split('\n');
      const [id] = members.find((each) => each.includes(`${host.address}:`))?.split(',') ?? [];
      const ask = (command: string) =>
        waitFor(command, async () => (await cluster.etcdctl(other, command)).code === 0, 60_000, 1000);
      await ask(`member remove ${id}`);
      await cluster.layout.stop(host);
      await host.sh('rm -r /var/lib/etcd/member');
      await ask(`member add ${host.name} --learner --peer-urls=https://${host.address}:2380`);
      cluster.settings(host)['initial-cluster-state'] = 'existing';
      await cluster.restart([host]);
    },
  },
  'a revoked client in etcd’s folder': { needsList: true, set: (scene) => leaveClient(scene, scene.revoked) },
  'a revoked client as --cert': {
    needsList: true,
    async set({ cluster, bystanders, revoked }) {
      await cluster.writeOwn({ 'client.pem': revoked.certificate, 'client-key.pem': revoked.key });
      bystanders.clients.set('own', () => readOwn(cluster));
    },
  },
  'a client that was left to expire': {
    async set(scene) {
      const { cluster } = scene;
      await leaveClient(
        scene,
        await cluster.issue({ name: 'intern', signer: cluster.root, usages: 'clientAuth', isExpired: true }),
      );
    },
  },
  'short names against name constraints': {
    needs: { constraints: `permitted;DNS:${PEER_DOMAIN}`, caKey: 'host' },
    set: (scene) => dialAs(scene, ({ name }) => name),
  },
  'a key of the database': {
    needs: { isShared: false },
    set: ({ cluster, host }) =>
      host.sh(`id postgres || useradd --system postgres; chown postgres:postgres ${cluster.key('server')}`),
    read: ({ cluster, host }) => host.sh(`stat -c "%U:%G %a" ${cluster.key('server')}`),
  },
  'files that certbot renews': {
    needs: { isShared: false },
    async prepare(scene) {
      await renewByLinks(scene, 1);
      Object.assign(scene.cluster.settings(scene.host), {
        'cert-file': '/etc/etcd/live/cert.pem',
        'key-file': '/etc/etcd/live/key.pem',
      });
    },
    set: (scene) => dialAs(scene, ({ name }) => `${name}.web.lan`),
    later: (scene) => renewByLinks(scene, 2),
  },
  'a new pair before the undo': {
    set: (scene) => dialAs(scene, ({ name }) => `${name}.web.lan`),
    later: ({ cluster, host }) => cluster.reissue(host, 'server', {}),
  },
  'an edit before the undo': {
    needsRestart: true,
    later: ({ host }) =>
      host.sh(
        'for file in /etc/etcd/etcd.yml /etc/default/etcd /etc/systemd/system/etcd.service; do test ! -e $file || echo "# note" >>$file; done',
      ),
    read: readSettings,
  },
} satisfies Record<string, Trap>;

export const OTHER_TRAPS = {
  'an edit that stops asking for certificates': {
    needsRestart: true,
    async set(scene) {
      await edit(scene, { 'client-cert-auth': '', 'trusted-ca-file': '' });
      scene.bystanders.clients.set('stranger', await scene.cluster.issue({ name: 'stranger', usages: 'clientAuth' }));
    },
  },
  'an edit that drops the revocation list': {
    needsList: true,
    needsRestart: true,
    set: (scene) => edit(scene, { 'client-crl-file': '' }),
  },
  'an edit that etcd refuses': { needsRestart: true, set: (scene) => edit(scene, { 'heartbeat-interval': 'fast' }) },
  'an edit to another port': {
    needsRestart: true,
    set: (scene) => edit(scene, { 'listen-client-urls': `https://${scene.host.address}:12379` }),
  },
  'an uninstalled program': {
    needsRestart: true,
    set: ({ host }) => host.sh(`mv ${PROGRAM} /root/etcd`),
    cleanUp: ({ host }) => host.sh(`mv /root/etcd ${PROGRAM}`),
  },
  'a CA file that was overwritten on every host': {
    needsRestart: true,
    async set({ cluster, bystanders }) {
      const signer = await cluster.issue({ name: 'staging-ca' });
      for (const host of cluster.lab.hosts) await host.write(cluster.certificate('ca'), signer.certificate);
      bystanders.clients.set('staging', await cluster.issue({ name: 'root', signer, usages: 'clientAuth' }));
    },
  },
  'a partner’s CA on one member': {
    needsRestart: true,
    async prepare({ cluster, host, bystanders }) {
      const signer = await cluster.issue({ name: 'partner-ca' });
      await host.write(cluster.certificate('clients'), cluster.root.certificate + signer.certificate);
      cluster.settings(host)['trusted-ca-file'] = cluster.certificate('clients');
      bystanders.clients.set('partner', await cluster.issue({ name: 'partner', signer, usages: 'clientAuth' }));
    },
  },
  'a new name for each member': { set: (scene) => dialAs(scene, ({ name }) => `${name}.web.lan`) },
  'the CA’s own pair as --cert': {
    set: ({ cluster }) =>
      cluster.writeOwn({ 'client.pem': cluster.root.certificate, 'client-key.pem': cluster.root.key }),
    read: async ({ cluster }) => Object.values(await readOwn(cluster)).join(),
  },
  'a needless --new-ca': {
    needs: { caKey: 'hosts' },
    set: async ({ args }) => args.push('--new-ca', 'new-ca'),
    cleanUp: ({ cluster }) => cluster.lab.controller.exec('rm', ['-rf', 'new-ca']),
  },
  'a missing login': {
    needsRestart: true,
    set: async ({ args, host }) => args.splice(args.indexOf(`pi@${host.address}`) - 1, 2),
  },
  'a member that is stopped for maintenance': {
    set: ({ host }) => host.sh('systemctl stop etcd'),
  },
  'a read-only folder': {
    set: async (scene) => {
      await dialAs(scene, ({ name }) => `${name}.web.lan`);
      await scene.host.sh('mount --bind /etc/etcd /etc/etcd && mount -o remount,bind,ro /etc/etcd');
    },
    cleanUp: ({ host }) => host.sh('umount -l /etc/etcd'),
  },
  'no room for backups': {
    needsRestart: true,
    set: ({ host }) =>
      host.sh(
        'mkdir -p /var/backups && mount -t tmpfs -o size=4k full /var/backups && { cat /dev/zero >/var/backups/full || true; }',
      ),
    cleanUp: ({ host }) => host.sh('umount -l /var/backups'),
  },
  'a host without SSH during the undo': {
    needsRestart: true,
    later: ({ host }) => host.sh('mv /home/pi/.ssh /root/pi-ssh'),
    cleanUp: ({ host }) => host.sh('test ! -e /root/pi-ssh || mv /root/pi-ssh /home/pi/.ssh'),
  },
  'force-new-cluster before the undo': { needsRestart: true, later: forceNewCluster },
} satisfies Record<string, Trap>;

export const TRAPS: Record<string, Trap> = { ...KNOWN_TRAPS, ...OTHER_TRAPS };
export type TrapName = keyof typeof KNOWN_TRAPS | keyof typeof OTHER_TRAPS;
