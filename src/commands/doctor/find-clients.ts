/** Finds the programs that use etcd on hosts. */
import type { ConnectHost } from '../../hosts/connect.ts';
import type { Profile } from '../../profile/schema.ts';

/** The hosts under `consumers` that are not members, each once. */
export function listConsumers({ consumers, hosts }: Profile): ConnectHost[] {
  const all = consumers.flatMap((each) => (typeof each === 'object' ? each.hosts : []));
  const others = all.filter(({ address }) => !hosts.some((member) => member.address === address));
  return [...new Map(others.map(({ address, ssh }) => [address, { name: address, address, ssh }])).values()];
}

/** The host as `--ssh` takes it. */
export function formatLogin({ address, ssh: { user, host = address, port } }: ConnectHost): string {
  const name = host.includes(':') && port !== undefined ? `[${host}]` : host;
  return `${user === undefined ? '' : `${user}@`}${name}${port === undefined ? '' : `:${port}`}`;
}
