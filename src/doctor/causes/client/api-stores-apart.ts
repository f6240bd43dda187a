import { t } from '../../../base/language.ts';
import { inPastedText } from '../../checks/helpers.ts';
import { quoteLine } from '../../engine/patterns.ts';
import { findSeparateStores } from '../../log/api-use.ts';
import type { Cause, Check, Remedy } from '../types.ts';
import { readRecords, toRecordKey } from './shared.ts';

const WRITE_WITH_V3: Remedy = {
  instructions: [
    t`Write the key with v3, which today’s clients read. Through the JSON gateway that is /v3/kv/put (/v3alpha up to etcd 3.2, /v3beta in 3.3), with key and value in base64.`,
    t`Let all programs use v3: v2 is off since etcd 3.4 unless --enable-v2 is set, and etcd 3.6 does not have it.`,
  ],
  commands: ['ETCDCTL_API=3 etcdctl put {key} VALUE', 'ETCDCTL_API=3 etcdctl get --prefix {key}'],
};
const READ_WITH_V3: Remedy = {
  instructions: t`Read with v3, too. It has no folders: --prefix lists all keys that begin with a text.`,
  commands: ['ETCDCTL_API=3 etcdctl get --prefix --keys-only {key}'],
};
const LET_CLIENT_USE_V3: Remedy = {
  instructions: [
    t`Let this client use v3: a later version (flannel 0.18, CoreDNS in the place of SkyDNS, Traefik 2), or its setting for it (confd: -backend etcdv3; Traefik 1.7: useAPIV3; Patroni: the section etcd3).`,
    t`Until then write the key with v2. etcd 3.4 and 3.5 need --enable-v2 for it, and etcd 3.6 does not have it.`,
  ],
  commands: ['ETCDCTL_API=2 etcdctl set {key} VALUE'],
};

/** Keys that were written through one API and are read through the other. */
const detectSeparateStores: Check = inPastedText(({ lines }) => {
  const found = findSeparateStores(lines);
  if (found === undefined) return [];
  const { written, key, isTyped } = found;
  const text =
    written === 2
      ? t`The text shows a key that was written with API v2 and is read with v3.`
      : t`The text shows a key that was written with API v3 and is read with v2.`;
  return {
    ...(key !== '' && {
      title:
        written === 2
          ? t`{key} was written with API v2, and v3, which reads it, has data of its own`
          : t`{key} was written with API v3, and v2, which reads it, has data of its own`,
    }),
    text: [text, ...found.lines.map(quoteLine)],
    lines: found.lines,
    ...(written === 2 ? WRITE_WITH_V3 : isTyped ? READ_WITH_V3 : LET_CLIENT_USE_V3),
    ...(key !== '' && { values: { key } }),
  };
});

/** CoreDNS reads v3 since its release 1.2. */
const detectRecordOfV2: Check = inPastedText(({ lines }) => {
  const { written = [], name, path = '' } = readRecords(lines) ?? {};
  const [first] = written;
  if (first === undefined || written.some(({ version }) => version === 3)) return [];
  return {
    title: t`The record was written with API v2 of etcd, and CoreDNS reads v3, which has data of its own`,
    text: quoteLine(first.line),
    lines: [first.line],
    values: { key: name === undefined ? first.key : toRecordKey(path, name) },
    instructions: t`Write the record again with v3. CoreDNS finds it at once, without a restart.`,
    commands: [`ETCDCTL_API=3 etcdctl put {key} '{"host":"ADDRESS","ttl":60}'`],
  };
});

export const apiStoresApart: Cause = {
  id: 'api-stores-apart',
  family: 'client',
  title: t`A key was written through one API of etcd and is read through the other: v2 and v3 have separate data`,
  explanation: t`etcd keeps the keys of its old API (v2: /v2/keys, etcdctl set, ls and mk) and of today’s (v3: /v3/kv, etcdctl put) apart. Each key exists only where it was written, also if the name is the same, and no data is lost. Up to 3.3 etcdctl uses v2 unless ETCDCTL_API=3 is set, from 3.4 on v3.`,
  checks: [detectSeparateStores, detectRecordOfV2],
  leadsTo: ['request-wrong'],
  instructions: t`Write and read with the same API, best with v3: etcd 3.6 has no other.`,
  commands: ['ETCDCTL_API=3 etcdctl put KEY VALUE'],
};
