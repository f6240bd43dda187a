/** Edits that an operation cannot work without: its plan stops, and the advice is to edit that field. */
import type { Difference } from '../../profile/differences.ts';
import { isDataFolder, type Owns, ownFields, RELEASE_FIELDS } from '../../profile/owned-fields.ts';
import type { Plan } from '../types.ts';

const correctsFlag: Owns = (edit) => ownFields('etcd.extraArgs')(edit) && edit.from !== undefined;

const REMEDIES: readonly { stops: readonly string[]; fields: Owns }[] = [
  {
    stops: [
      ...['snapshot-too-new', 'member-too-old', 'etcdutl-missing', 'downgrade', 'version-mix'],
      ...['etcd-missing', 'etcd-version', 'no-package', 'archive-architecture'],
    ],
    fields: ownFields(...RELEASE_FIELDS),
  },
  { stops: ['unknown-flag', 'flag-value', 'flag-twice', 'timing-refused'], fields: correctsFlag },
  { stops: ['plain-http-version'], fields: ownFields('etcd.plainHttp') },
  {
    stops: ['disk-missing', 'data-dir-changed', 'read-only', 'disk-full', 'disk-space'],
    fields: isDataFolder,
  },
  { stops: ['port-in-use'], fields: ownFields('hosts.*.clientPort', 'hosts.*.metricsUrl') },
  { stops: ['init'], fields: ownFields('runtime') },
];

export function listNeededEdits({ findings }: Plan, waiting: readonly Difference[]): Difference[] {
  const ids = findings.filter(({ severity }) => severity === 'stop').map(({ id }) => id);
  const remedies = REMEDIES.filter(({ stops }) => stops.some((id) => ids.includes(id)));
  return waiting.filter((edit) => remedies.some(({ fields }) => fields(edit)));
}
