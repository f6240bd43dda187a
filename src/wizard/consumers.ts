/** The "consumers": programs that will use the cluster, and the client certificates they need. */
import { t } from '../base/language.ts';
import { OWN_CLIENT } from '../profile/handoffs.ts';
import { usesStaticPods } from '../profile/kubeadm.ts';
import type { Answers, Choice, Consumer } from './types.ts';

export const CONSUMERS: readonly Consumer[] = ['etcdctl', 'kubeadm', 'k3s', 'prometheus', 'patroni'];

/** Static pods nearly always mean kubeadm. */
export const listDefaultConsumers = (answers: Answers): Consumer[] =>
  usesStaticPods(answers) ? ['etcdctl', 'kubeadm'] : ['etcdctl'];

export const listConsumerChoices = ({ topology }: Answers): Choice[] => [
  { value: 'etcdctl', label: 'etcdctl', detail: t`You, on the command line.`, isRequired: true },
  {
    value: 'kubeadm',
    label: 'kubeadm',
    detail: t`The API servers of a kubeadm cluster.`,
    // "stacked": etcd runs on the control plane hosts of a kubeadm cluster.
    ...(topology === 'stacked' && { isRequired: true }),
  },
  { value: 'k3s', label: 'K3s', detail: t`K3s servers keep their state in this etcd.` },
  {
    value: 'prometheus',
    label: 'Prometheus',
    detail: t`Scrapes the members’ metrics, which anyone on your network can then read.`,
  },
  { value: 'patroni', label: 'Patroni', detail: t`PostgreSQL: uses this etcd to elect a leader.` },
];

/** etcdctl comes first; before the question is answered, the defaults apply. */
export function listConsumers(answers: Answers): Consumer[] {
  const { consumers = listDefaultConsumers(answers) } = answers;
  const required = listConsumerChoices(answers).flatMap((each) => (each.isRequired ? each.value : []));
  return CONSUMERS.filter((each) => required.includes(each) || consumers.includes(each));
}

/** The name of the consumer's client certificate, as a list. It is empty for etcdctl, which uses `root`. */
const listOwnClient = (consumer: Consumer): string[] => (consumer === 'etcdctl' ? [] : [OWN_CLIENT[consumer]]);

/** `root` for the user, and one client for each consumer. */
export const listDefaultClients = (answers: Answers): string[] => [
  'root',
  ...listConsumers(answers).flatMap(listOwnClient),
];

/** Consumers whose client certificate is not issued, such as "kubeadm (kube-apiserver-etcd-client)". */
export function findConsumersWithoutClient(answers: Answers): string[] {
  const { certificates, clients } = answers;
  const issuedClients = certificates === 'own' && clients !== undefined ? clients : listDefaultClients(answers);
  return listConsumers(answers).flatMap((each) =>
    listOwnClient(each).flatMap((name) => (issuedClients.includes(name) ? [] : [`${each} (${name})`])),
  );
}
