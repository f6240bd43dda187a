/** The script that a member's own service runs before etcd, and the folders by which a first start passes it. */
import { posix } from 'node:path';
import { quote } from '../../base/quote.ts';
import { renderHeader } from '../../etcd/render.ts';
import type { Layout } from '../layout.ts';
import { ROOT } from '../layout-parts.ts';
import type { MemberConfiguration, RenderedFile, RuntimeHost } from '../types.ts';

/** Outside /etc/etcd, which the user etcd need not be able to enter. */
export const START_CHECK_FILE = '/etc/etcd-wizard/start-check.sh';

/**
 * The etcd key in which a restore names the members that it left out, as lines of "CLUSTER MEMBER". Another cluster with
 * the same CA may answer at a member's address, so only this record shows that the answering one is their successor.
 */
export const LEFT_OUT_KEY = 'etcd-wizard/left-out';

/**
 * @param script `start-check.sh`, or a script that includes it
 * @param moreVariables those that the including script needs
 */
export function renderStartCheck(
  { cluster, member, otherMembers }: MemberConfiguration,
  { layout, binary }: RuntimeHost,
  script: string,
  moreVariables: Record<string, string> = {},
): RenderedFile {
  const variables = {
    cluster,
    member: member.name,
    address: member.address,
    data: layout.dataDir,
    // Without the scheme, which changes while peers switch to TLS.
    peer_address: member.peerUrl.replace('https://', ''),
    others: otherMembers.map(({ clientUrl }) => clientUrl).join(' '),
    ca: layout.trust.client,
    cert: layout.certificates.client.cert,
    key: layout.certificates.client.key,
    etcdctl: posix.join(posix.dirname(binary), 'etcdctl'),
    left_out_key: LEFT_OUT_KEY,
    ...moreVariables,
  };
  const assignments = Object.entries(variables).map(([name, value]) => `${name}=${quote(value)}\n`);
  const text = `${renderHeader(cluster)}\n${assignments.join('')}\n${script}`;
  return { path: START_CHECK_FILE, text, owned: { mode: 0o644, ...ROOT } };
}

/**
 * The folders to create, parents first, so that a member may start without a write-ahead log. The last one is where etcd
 * builds its log before renaming it (server/storage/wal, Create). So the permission ends exactly when a log exists, also
 * if the run is killed, and is gone when the data is deleted.
 */
export function listFirstStartFolders({ dataDir, walDir }: Pick<Layout, 'dataDir' | 'walDir'>): string[] {
  return walDir === undefined ? [`${dataDir}/member`, `${dataDir}/member/wal.tmp`] : [`${walDir}.tmp`];
}
