/** All questions in the order of asking, for every front end and the documentation. */
import { t } from '../base/language.ts';
import { ALLOWED } from './questions/allowed.ts';
import { AUTHORITY } from './questions/authority.ts';
import { CERTIFICATES } from './questions/certificates.ts';
import { CHECK, REVIEW } from './questions/check.ts';
import { CLUSTER } from './questions/cluster.ts';
import { completeQuestion } from './questions/common.ts';
import { HOSTS } from './questions/hosts.ts';
import { INSTALL } from './questions/install.ts';
import { NAMES } from './questions/names.ts';
import { VAULT } from './questions/vault.ts';
import type { Question, WizardStep } from './types.ts';

export const STEPS: readonly WizardStep[] = [
  { id: 'cluster', title: t`Cluster`, questions: CLUSTER },
  { id: 'hosts', title: t`Hosts`, questions: HOSTS },
  { id: 'names', title: t`Names`, questions: NAMES },
  { id: 'authority', title: 'CA', questions: [...AUTHORITY, ...VAULT, ...ALLOWED, ...CHECK] },
  { id: 'certificates', title: t`Certificates`, questions: CERTIFICATES },
  { id: 'install', title: t`Install`, questions: INSTALL },
  { id: 'review', title: t`Review`, questions: REVIEW },
];

export const QUESTIONS: readonly Question[] = STEPS.flatMap(({ id, questions }) =>
  questions.map((entry) => completeQuestion(entry, id)),
);
