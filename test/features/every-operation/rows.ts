/** How each operation starts, which edits of the profile it applies, and how many members it stops. */
import { readdir } from 'node:fs/promises';
import { join } from 'node:path';
import type { AppOperation } from '../../../components/operations.ts';
import { describeHost, PORTS, START } from '../../support/fake-cluster.ts';
import { setFields } from '../pending-edits.ts';
import type { ChosenCluster } from './cluster.ts';

/** Each value contains `pending-NAME`, which shows wherever it arrives, also in the members' record. */
export const EDITS = {
  zone: { 'hosts.0.zone': 'pending-zone' },
  flag: { 'etcd.extraArgs.log-outputs': '/tmp/pending-flag' },
  ca: { 'ca.allowedNames.peer': 'pending-ca.home' },
  name: { 'certificates.extraSans': ['pending-name.home'] },
  client: { 'certificates.clients.+': { commonName: 'pending-client' } },
  backups: { 'snapshots.directory': '/srv/pending-backups' },
  alerts: { 'notify.to': 'command:/bin/pending-alerts' },
  program: { 'consumers.+': { kind: 'kubeadm', controlPlaneEndpoint: 'pending-program.home' } },
};
export type Edit = keyof typeof EDITS;
export const ALL = Object.keys(EDITS) as Edit[];

export interface Row {
  /** What the app starts, or a command line. */
  start: AppOperation | string | ((cluster: ChosenCluster) => Promise<AppOperation>);
  before?(cluster: ChosenCluster): unknown;
  applies?: Edit[];
  /** Its own change replaces these edits in the profile. */
  overwrites?: Edit[];
  /** Default: it stops no member. */
  stops?: 'one at a time' | 'a majority';
}

async function saveSnapshot(cluster: ChosenCluster): Promise<string> {
  cluster.etcd.keys.set('app/color', 'red');
  await cluster.perform('snapshot save lab');
  cluster.etcd.keys.set('app/color', 'blue');
  return join(cluster.path, (await readdir(cluster.path)).find((name) => name.endsWith('.db')) ?? '');
}

function offerUpgrade(cluster: ChosenCluster): void {
  cluster.candidate = '3.9.2';
  cluster.refresh();
}

const stops = 'one at a time';

/** By the kind of operation or the command, which a colon separates from the situation. */
export const ROWS: Record<string, Row> = {
  replay: { start: { kind: 'replay' }, applies: ALL, stops },
  settings: { start: { kind: 'settings', apply: (file) => file }, applies: ALL, stops },
  'settings: one field': {
    start: { kind: 'settings', apply: (file) => file, fields: ['notify'] },
    applies: ['alerts'],
  },
  'replay: a renewal': { start: { kind: 'replay', renew: 'all' }, applies: ['name'] },
  'replay: a fix': { before: (cluster) => cluster.stopMembers('pi2'), start: 'doctor lab --fix' },
  restart: { start: 'restart lab', stops },
  'restart: two members': {
    async before(cluster) {
      await cluster.perform('member remove lab pi3');
      await cluster.perform('replay lab');
    },
    start: 'restart lab',
    stops: 'a majority',
  },
  resume: {
    before: (cluster) => cluster.interrupt('snapshot schedule lab --every 6h --yes', 'pi1', 'save.sh first'),
    start: { kind: 'resume' },
    applies: ['backups'],
  },
  'resume: a revocation': {
    before: (cluster) => cluster.interrupt('certs revoke lab k3s --yes', 'pi3', START),
    start: { kind: 'resume' },
    stops,
  },
  pull: { start: { kind: 'pull' } },
  upgrade: { before: offerUpgrade, start: { kind: 'upgrade' }, stops },
  'members: add': {
    before: (cluster) => setFields(cluster, { 'hosts.+': { name: 'pi4', ...describeHost('pi4') } }),
    start: 'member add lab pi4 --accept-new-host-keys',
    applies: ['zone'],
  },
  'members: remove': { start: { kind: 'members', edit: { verb: 'remove', name: 'pi2' } }, applies: ['zone'], stops },
  'members: replace': { start: { kind: 'members', edit: { verb: 'replace', name: 'pi2' } }, applies: ['zone'], stops },
  'members: update': {
    before: (cluster) => setFields(cluster, { 'etcd.peerPort': PORTS.spare }),
    start: { kind: 'members', edit: { verb: 'update', addresses: {} } },
    applies: ['zone'],
    stops,
  },
  'rotate-ca': { before: (cluster) => cluster.replaceCa(), start: 'certs rotate-ca lab', applies: ['ca'], stops },
  'rotate-ca: at once': {
    before: (cluster) => cluster.replaceCa(),
    start: { kind: 'rotate-ca', isLost: true },
    applies: ['ca'],
    stops: 'a majority',
  },
  revoke: { start: { kind: 'revoke', client: 'root' }, stops },
  restore: {
    start: async (cluster) => ({ kind: 'restore', file: await saveSnapshot(cluster) }),
    applies: ['zone'],
    stops: 'a majority',
  },
  'restore-keys': {
    start: async (cluster) => ({
      kind: 'restore-keys',
      file: await saveSnapshot(cluster),
      keys: ['app/color'],
      prefixes: [],
    }),
  },
  rescue: { before: (cluster) => cluster.loseMajority(), start: { kind: 'rescue' }, applies: ['zone'] },
  'save-snapshot': { start: 'snapshot save lab' },
  'recovery-kit': { start: 'snapshot save lab --with-state' },
  'save-daily': { start: { kind: 'save-daily' }, applies: ['backups'] },
  'stop-daily': { start: { kind: 'stop-daily' }, overwrites: ['backups'] },
  copies: { start: { kind: 'copies', to: '/mnt/disk' }, applies: ['backups'] },
  notify: { start: 'notify lab', applies: ['alerts'] },
  drill: { start: { kind: 'drill' }, stops },
  defrag: { start: { kind: 'defrag' } },
  connect: { start: 'handoff k3s lab --hosts pi1,pi2,pi3' },
  'open-metrics': { start: { kind: 'open-metrics', showsJob: true }, stops },
  disconnect: { start: { kind: 'disconnect', program: 'k3s' }, stops },
  'handoff: a new client': { start: 'handoff program lab --client app' },
  'limit-program': { start: { kind: 'limit-program', program: 'k3s', prefixes: ['/registry/'] }, stops },
  'remove-program': { start: { kind: 'remove-program', program: 'k3s' }, stops },
  'write-files': { start: { kind: 'write-files', client: 'k3s', host: 'pi2' } },
  uninstall: { start: { kind: 'uninstall' }, stops: 'a majority' },
  // It ends with a replay on blank hosts.
  'start-empty': { start: { kind: 'start-empty' }, applies: ALL, stops: 'a majority' },
};
