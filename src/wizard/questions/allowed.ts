/**
 * The wizard's questions for the names that client and peer certificates must carry. They are asked if the CA also
 * signs for others, and the user has chosen to limit etcd to certain names (the use "named").
 */
import { t } from '../../base/language.ts';
import { isDnsName } from '../../profile/names.ts';
import { getSharedUse } from '../ca-capabilities.ts';
import { abbreviate } from '../hosts.ts';
import type { Answers, QuestionEntry, WizardContext } from '../types.ts';
import { getClusterName } from './cluster.ts';

declare module '../types.ts' {
  interface Answers {
    allowedClient?: string;
    allowedPeer?: string;
  }
}

const isLimitedByName = (answers: Answers): boolean => getSharedUse(answers) === 'named';

function validateAllowedName(text: string, example: string): string | undefined {
  const name = text.trim();
  if (name === '') return t`Type a name such as ${example}.`;
  return isDnsName(name) ? undefined : t`"${abbreviate(name)}" is not a DNS name such as ${example}.`;
}

const defaultClientName = (answers: Answers, context: WizardContext): string =>
  `clients.${getClusterName(answers, context)}.etcd`;
const defaultMemberName = (answers: Answers, context: WizardContext): string =>
  `members.${getClusterName(answers, context)}.etcd`;

export const ALLOWED: readonly QuestionEntry[] = [
  {
    id: 'allowedClient',
    kind: 'text',
    title: t`Which name must client certificates contain?`,
    label: t`Client name`,
    why: t`The wizard adds this name to the certificates it requests, and etcd accepts only certificates that contain it. It is just a label and needs no DNS record. Your CA must allow this name for etcd (in Vault, through the role) and must not sign it for anyone else. This breaks one thing: etcd’s JSON gateway, used with curl. etcdctl, Kubernetes and this wizard do not use it.`,
    hint: () => t`a made-up name that no other certificate contains`,
    when: isLimitedByName,
    default: defaultClientName,
    profileField: 'ca.allowedNames.client',
    validate: (text, answers, context) => validateAllowedName(text, defaultClientName(answers, context)),
  },
  {
    id: 'allowedPeer',
    kind: 'text',
    title: t`Which name must peer certificates contain?`,
    label: t`Peer name`,
    why: t`The same applies to the peer port: only the members’ own certificates contain this name. It must differ from the client name, because any connection on this port has member privileges and can read and change everything, even without a user name.`,
    hint: () => t`must differ from the client name`,
    when: isLimitedByName,
    default: defaultMemberName,
    profileField: 'ca.allowedNames.peer',
    validate: (text, answers, context) =>
      validateAllowedName(text, defaultMemberName(answers, context)) ??
      (text.trim().toLowerCase() === answers.allowedClient?.toLowerCase()
        ? t`This must differ from the client name, or any client could connect as a member.`
        : undefined),
  },
];
