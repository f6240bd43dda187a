/** Objects as Kubernetes stores them. */
import { encodeMessage } from '../../../../src/etcd/protobuf.ts';

export interface ObjectFacts {
  kind: string;
  name: string;
  namespace?: string;
  uid: string;
  owners?: { kind: string; name: string; uid: string }[];
}

/** As built-in kinds are stored. */
export function storedObject({ kind, name, namespace, uid, owners = [] }: ObjectFacts): Buffer {
  const references = owners.map((owner) =>
    encodeMessage({ 13: encodeMessage({ 1: owner.kind, 3: owner.name, 4: owner.uid, 5: 'apps/v1' }) }),
  );
  const meta = Buffer.concat([encodeMessage({ 1: name, 3: namespace, 5: uid }), ...references]);
  const unknown = encodeMessage({ 1: encodeMessage({ 1: 'apps/v1', 2: kind }), 2: encodeMessage({ 1: meta }) });
  return Buffer.concat([Buffer.from('k8s\0'), unknown]);
}

/** As custom resources are stored. */
export const storedResource = ({ kind, name, namespace, uid, owners }: ObjectFacts): Buffer =>
  Buffer.from(
    JSON.stringify({ apiVersion: 'example.com/v1', kind, metadata: { name, namespace, uid, ownerReferences: owners } }),
  );
