/** Reads the identity and owners of Kubernetes objects from their stored values. Pure. */
import { isObject } from '../../../base/objects.ts';
import { Message } from '../../../etcd/protobuf.ts';

interface Owner {
  kind: string;
  name: string;
  uid: string;
}

export interface KubernetesObject extends Owner {
  /** Empty for a cluster-scoped object. */
  namespace: string;
  owners: Owner[];
}

/** The prefix of a value in protobuf. A runtime.Unknown follows (k8s.io/apimachinery, pkg/runtime/generated.proto). */
const PROTOBUF = Buffer.from('k8s\0');

/** @returns undefined if the value is not a Kubernetes object, or is encrypted */
export function parseObject(value: Buffer): KubernetesObject | undefined {
  try {
    if (value.subarray(0, PROTOBUF.length).equals(PROTOBUF)) return readProtobuf(value.subarray(PROTOBUF.length));
    // Custom resources are stored as JSON, which begins with "{".
    return value[0] === 0x7b ? readJson(JSON.parse(value.toString())) : undefined;
  } catch {
    return undefined;
  }
}

/** The fields of ObjectMeta and OwnerReference are those of pkg/apis/meta/v1/generated.proto. */
function readProtobuf(bytes: Buffer): KubernetesObject | undefined {
  // The numbers are protobuf field numbers. runtime.Unknown has the TypeMeta in field 1, whose field 2 is the kind, and
  // the object in field 2, whose field 1 is its ObjectMeta.
  const envelope = new Message(bytes);
  const [meta] = new Message(envelope.bytes(2)).messages(1);
  const kind = envelope.messages(1)[0]?.text(2) ?? '';
  if (meta === undefined || kind === '') return undefined;
  return {
    kind,
    name: meta.text(1),
    namespace: meta.text(3),
    uid: meta.text(5),
    owners: meta.messages(13).map((owner) => ({ kind: owner.text(1), name: owner.text(3), uid: owner.text(4) })),
  };
}

function readJson(value: unknown): KubernetesObject | undefined {
  if (!isObject(value) || !isObject(value.metadata) || value.kind === undefined || value.apiVersion === undefined)
    return undefined;
  const { name, namespace = '', uid, ownerReferences: owners } = value.metadata;
  return {
    kind: String(value.kind),
    name: String(name),
    namespace: String(namespace),
    uid: String(uid),
    owners: (Array.isArray(owners) ? owners : [])
      .filter(isObject)
      .map((owner) => ({ kind: String(owner.kind), name: String(owner.name), uid: String(owner.uid) })),
  };
}

/** "Deployment default/web" */
export const formatObject = ({
  kind,
  namespace,
  name,
}: Pick<KubernetesObject, 'kind' | 'namespace' | 'name'>): string =>
  `${kind} ${namespace === '' ? '' : `${namespace}/`}${name}`;
