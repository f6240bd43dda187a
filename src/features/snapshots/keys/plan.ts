/** What is written to bring keys back. Pure. */
import { formatCount } from '../../../base/format.ts';
import { t } from '../../../base/language.ts';
import { quote, quoteAll } from '../../../base/quote.ts';
import { abbreviateKey, formatKey, formatSomeKeys } from '../../../etcd/key-text.ts';
import { planAction } from '../../../plan/action.ts';
import { type Findings, flattenFindings, note, warn } from '../../../plan/finding.ts';
import type { Plan } from '../../../plan/types.ts';
import type { ChosenKey } from './chosen.ts';
import { formatObject } from './kubernetes.ts';
import type { MissingOwner } from './owners.ts';

export interface KeysPlanInput {
  cluster: string;
  chosen: readonly ChosenKey[];
  owners: readonly MissingOwner[];
  /** Where the present values are saved that are overwritten. */
  replacedFile: string;
}

/** The details of an action name so many keys. */
const MOST_COMMANDS = 1000;

/** "Deployment default/web" or the name of the key. */
const describe = ({ name, object }: ChosenKey): string => (object ? formatObject(object) : abbreviateKey(name));
const describeSome = (keys: readonly ChosenKey[]): string => formatSomeKeys(keys, describe);

export function planKeys({ cluster, chosen, owners, replacedFile }: KeysPlanInput): Plan {
  const having = (state: ChosenKey['state']) => chosen.filter((key) => key.state === state);
  const [deleted, changed, ended] = [having('deleted'), having('changed'), having('ended')];
  const written = [...deleted, ...changed];
  const parts = [
    ...(deleted.length > 0 ? [t`${deleted.length} that the cluster no longer has: ${describeSome(deleted)}.`] : []),
    ...(changed.length > 0 ? [t`${changed.length} over later values: ${describeSome(changed)}.`] : []),
  ];
  return {
    cluster,
    state: 'running',
    resolved: { token: '', versions: {} },
    findings:
      written.length === 0
        ? []
        : flattenFindings([warnOfOwners(owners), explainKubernetes(written), explainLeases(ended)]),
    actions: [
      ...(changed.length === 0
        ? []
        : planAction('mend', 'controller', {
            id: 'keep',
            title: t`save the present values of ${formatCount(changed.length, 'key')}, which will be overwritten`,
            why: t`From this file they can be brought back: ${replacedFile}`,
          })),
      ...(written.length === 0
        ? []
        : planAction('mend', 'controller', {
            id: 'write',
            title: t`write ${formatCount(written.length, 'key')} with their values of the snapshot`,
            why: parts.join(' '),
            commands: written.slice(0, MOST_COMMANDS).map(({ name }) => quoteAll(['etcdctl', 'put', formatKey(name)])),
          })),
    ],
  };
}

const explainLeases = (ended: readonly ChosenKey[]): Findings =>
  ended.length > 0 &&
  note('leases-ended', [], {
    what: t`${formatCount(ended.length, 'key')} will not come back, because their leases have ended: ${describeSome(ended)}.`,
    why: t`Such keys vanish with the client that wrote them. If it runs, it writes them anew. With --without-lease they come back, and stay until somebody deletes them.`,
  });

const warnOfOwners = (owners: readonly MissingOwner[]): Findings =>
  owners.map(({ owner, key, needed, isNamespace }) =>
    warn(isNamespace ? 'namespace-gone' : 'owner-gone', [], {
      what: isNamespace
        ? t`${owner} is gone, which ${formatCount(needed.length, 'object')} of Kubernetes need.`
        : t`Kubernetes will delete ${formatCount(needed.length, 'object')} again, because ${owner} is gone, to which they belong.`,
      why: isNamespace
        ? t`In a namespace that does not exist nothing new can be created, such as the pods of a deployment.`
        : formatSomeKeys(needed, abbreviateKey),
      remedy: [t`Bring it back as well, with this option:`, `--key ${quote(formatKey(key))}`],
    }),
  );

const explainKubernetes = (written: readonly ChosenKey[]): Findings => [
  written.some(({ object }) => object) &&
    note('kubernetes', [], {
      what: t`Kubernetes acts on what returns at once, as if somebody had just created or changed it.`,
      why: t`Deployments start their pods, for example. Objects keep their ids (uid) and get new versions (resourceVersion). Nothing has to be restarted.`,
    }),
  written.some(({ isEncrypted }) => isEncrypted) &&
    note('kubernetes-encrypted', [], {
      what: t`Kubernetes has encrypted some of these values, so their owners are not known here.`,
      why: t`It deletes objects again whose owner is gone. It can read them only with the encryption key of that time.`,
    }),
];
