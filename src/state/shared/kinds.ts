/**
 * The kinds of entries in the shared record, and the files of the state folder that hold each. Commands read and change
 * only those files, which also work before any login.
 */

import { uniqBy } from 'es-toolkit/array/uniqBy';
import * as z from 'zod';
import { formatOwnCommand } from '../../base/suggested-command.ts';
import type { UnfinishedOperation } from '../../plan/controller-state.ts';
import { hostOrIp, memberName } from '../../profile/fields.ts';
import { hostSchema, type Profile } from '../../profile/schema.ts';
import type { ClusterState } from '../cluster.ts';
import { installedClients } from '../installed-clients.ts';
import { lostHostSchema, readLostHosts, saveLostHosts } from '../lost-hosts.ts';
import { revokedCertificates } from '../packed-files.ts';
import type { ControllerPaths } from '../paths.ts';
import { deleteFiles, readWithheld, saveHostFile } from '../withheld.ts';

export interface LocalCluster {
  paths: ControllerPaths;
  profile: Profile;
  state: ClusterState;
}

export interface Kind<Value = unknown> {
  /** Checks a value, and drops what is meant for this computer only. */
  schema: z.ZodType<Value>;
  /** A newer value replaces the one with the same id. */
  identify(value: Value): string;
  /** @param known the values of the last merge */
  read(cluster: LocalCluster, known: readonly Value[]): Promise<unknown[]>;
  save(cluster: LocalCluster, value: Value, known: readonly Value[]): Promise<void>;
  /** Absent if values are never removed. One that the state folder has lost is then saved again. */
  remove?(cluster: LocalCluster, value: Value, known: readonly Value[]): Promise<void>;
}

const defineKind = <Value>(kind: Kind<Value>): Kind => kind;

/** Keys, aliases and jump hosts are those of one computer. */
const sharedSsh = z.object(hostSchema.shape.ssh.unwrap().pick({ user: true, port: true }).shape).default({});

const withheldHost = z.object({
  name: z.union([memberName, hostOrIp]),
  address: hostOrIp,
  ssh: sharedSsh,
  /** It is withheld by its name too, wherever it moves. That ends when a successor may take the name. */
  isMember: z.boolean(),
});
export type WithheldEntry = z.output<typeof withheldHost>;

const identifyHost = ({ name, address }: Pick<WithheldEntry, 'name' | 'address'>): string => `${name} ${address}`;

async function readWithheldHosts({ paths, profile, state }: LocalCluster, known: readonly WithheldEntry[]) {
  const [records, { withheld: names = [] }] = await Promise.all([
    readWithheld(paths, profile.name, profile.hosts),
    state.read(),
  ]);
  // The saved profile may give a name to a successor already, so the oldest source of its address counts.
  const members = names.flatMap(
    (name) =>
      known.find((each) => each.isMember && each.name === name) ??
      records.findLast(({ host, file }) => host.name === name && file === undefined)?.host ??
      [],
  );
  const files = records.filter(({ file }) => file !== undefined);
  return { members, files };
}

async function forgetName(cluster: LocalCluster, value: WithheldEntry, known: readonly WithheldEntry[]) {
  const { members } = await readWithheldHosts(cluster, known);
  if (members.some((each) => identifyHost(each) === identifyHost(value)))
    await cluster.state.saveWithheld((names) => names.filter((name) => name !== value.name));
}

const withheld = defineKind<WithheldEntry>({
  schema: withheldHost,
  identify: identifyHost,
  async read(cluster, known) {
    const { members, files } = await readWithheldHosts(cluster, known);
    const all = [
      ...members.map((host) => ({ ...host, isMember: true })),
      ...files.map(({ host }) => ({ ...host, isMember: false })),
    ];
    return uniqBy(all, identifyHost);
  },
  async save(cluster, value, known) {
    const { paths, profile, state } = cluster;
    const isSame = (host: Pick<WithheldEntry, 'name' | 'address'>) => identifyHost(host) === identifyHost(value);
    const member = profile.hosts.find(isSame);
    if (value.isMember && member) return state.saveWithheld((names) => [...names, value.name]);
    const { files } = await readWithheldHosts(cluster, known);
    if (!files.some(({ host }) => isSame(host))) await saveHostFile(paths, profile.name, member ?? value);
    await forgetName(cluster, value, known);
  },
  async remove(cluster, value, known) {
    const { files } = await readWithheldHosts(cluster, known);
    await deleteFiles(files.filter(({ host }) => identifyHost(host) === identifyHost(value)));
    await forgetName(cluster, value, known);
  },
});

const isRevocation = ({ kind }: UnfinishedOperation): boolean => kind === 'revocation';

/** Members may still accept something that has left. `health` reports it, and any computer's replay finishes it. */
const unfinished = defineKind({
  schema: z.literal('revocation'),
  identify: (kind) => kind,
  read: async ({ state }) => ((await state.operations.read()).some(isRevocation) ? ['revocation'] : []),
  save: ({ state, profile }, kind) =>
    state.operations.begin({
      kind,
      command: formatOwnCommand(['replay', profile.name]),
      begunAt: Date.now(),
      members: [],
      decided: {},
    }),
  remove: ({ state }) => state.operations.end(isRevocation),
});

/** Members that keep open connections of something that has left, or an old CA, until they restart. */
const restart = defineKind({
  schema: memberName,
  identify: (member) => member,
  read: async ({ state }) => (await state.read()).unreadTrust ?? [],
  save: ({ state }, member) => state.saveUnreadTrust(member, true),
  remove: ({ state }, member) => state.saveUnreadTrust(member, false),
});

const lost = defineKind({
  schema: lostHostSchema.extend({
    name: memberName,
    address: hostOrIp,
    login: z
      .string()
      .regex(/^[\w[][\w.@:[\]-]*$/)
      .optional()
      .catch(undefined),
    entry: hostSchema.extend({ ssh: sharedSsh }).optional().catch(undefined),
  }),
  identify: ({ name }) => name,
  read: ({ state }) => readLostHosts(state),
  save: ({ state }, host) => saveLostHosts(state, [host]),
});

const installed = defineKind({
  schema: installedClients.element,
  identify: ({ kind, host, user = '' }) => `${kind} ${host} ${user}`,
  read: ({ state }) => state.installedClients.read(),
  save: ({ state }, record) => state.installedClients.save([record]),
});

const revoked = defineKind({
  schema: revokedCertificates.element,
  identify: ({ serial }) => serial,
  // An entry without a holder was read from a host's revocation list, where every computer finds it.
  read: async ({ state }) => (await state.read()).resolved?.revoked?.filter((each) => each.client ?? each.member) ?? [],
  async save({ state }, certificate) {
    const { resolved } = await state.read();
    // A computer that has only the profile must still look like one, or it could not import the cluster's state.
    if (resolved?.token === undefined) return;
    const others = resolved.revoked?.filter(({ serial }) => serial !== certificate.serial) ?? [];
    await state.saveResolved({ versions: {}, ...resolved, token: resolved.token, revoked: [...others, certificate] });
  },
});

/** If the file gets too large, the entries of later kinds are left out first. */
export const KINDS = { withheld, unfinished, restart, lost, installed, revoked };
export type KindName = keyof typeof KINDS;
export const KIND_NAMES = Object.keys(KINDS) as KindName[];
