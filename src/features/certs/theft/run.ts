/** `--stolen`: a new CA does not stop a thief who can log in, or who has a member. These steps come before it. */

import { cleanLine } from '../../../base/clean.ts';
import { asWizardError } from '../../../base/errors.ts';
import { t } from '../../../base/language.ts';
import { quote } from '../../../base/quote.ts';
import type { CommandIo } from '../../../frontends/io.ts';
import { createPrompter, type PromptChoice, type Prompter } from '../../../frontends/plain/prompter.ts';
import type { Profile } from '../../../profile/schema.ts';
import { openProfile } from '../../../profile/store.ts';
import { canAsk } from '../../../runner/confirm.ts';
import type { AccessOptions } from '../../../runner/connect-options.ts';
import { ClusterState } from '../../../state/cluster.ts';
import { membersOperation } from '../../members/operations.ts';
import { listSecrets, type Stolen } from './secrets.ts';
import { listLoginKeys, removeLoginKey } from './ssh-key.ts';

interface Theft {
  io: CommandIo;
  profile: Profile;
  reference: string;
  access: AccessOptions;
}

/** Without a terminal it changes nothing. @returns what is left to do, for the result */
export async function shutOutThief(io: CommandIo, reference: string, access: AccessOptions): Promise<string[]> {
  const { profile } = await openProfile(io, reference);
  const theft = { io, profile, reference, access };
  const stolen = canAsk(io) ? await choose<Stolen>(io, t`What was stolen?`, KINDS) : undefined;
  let steps = [
    ...adviseOnKey(theft, t`If a computer was stolen, its SSH key still opens the hosts.`),
    t`If a host was stolen, remove its member:`,
    `  etcd-wizard member remove ${quote(reference)} HOST`,
  ];
  if (stolen === 'kit') steps = [];
  if (stolen === 'computer') steps = await closeLogin(theft);
  if (stolen === 'host') steps = await removeHost(theft);
  return [...(steps.length > 0 ? ['', ...steps] : []), '', ...listSecrets(profile, stolen, quote(reference))];
}

const KINDS: PromptChoice[] = [
  { value: 'computer', label: t`A computer`, detail: t`with the CA and an SSH key for the hosts` },
  { value: 'host', label: t`A host`, detail: t`or its disk, or someone became root on it` },
  { value: 'kit', label: t`A recovery kit`, detail: t`or a copy of the CA’s key` },
];

/** The screens of a run need the terminal in between. */
async function withPrompter<T>(io: CommandIo, ask: (prompter: Prompter) => Promise<T>): Promise<T> {
  const prompter = createPrompter(io);
  try {
    return await ask(prompter);
  } finally {
    prompter.close();
  }
}

/** No answer is safe enough to be the default. */
const choose = <Value extends string>(
  io: CommandIo,
  question: string,
  choices: readonly PromptChoice[],
): Promise<Value> =>
  withPrompter(io, async (prompter) => {
    prompter.print('', question);
    prompter.list(choices);
    for (;;) {
      const typed = await prompter.text('> ');
      const chosen = choices[Number(typed) - 1] ?? choices.find(({ value }) => value === typed);
      if (chosen) return chosen.value as Value;
    }
  });

const adviseOnKey = ({ reference }: Theft, reason: string): string[] => [
  `${reason} ${t`Delete its line from ~/.ssh/authorized_keys on every host. Then replace the CA again, because the thief may have read the new keys:`}`,
  `  etcd-wizard certs rotate-ca ${quote(reference)} --stolen`,
];

const adviseOnHost = ({ reference }: Theft, host: string): string[] => [
  t`A stolen host is still a member. Remove it:`,
  `  etcd-wizard member remove ${quote(reference)} ${host}`,
];

async function closeLogin(theft: Theft): Promise<string[]> {
  const { io, profile, access } = theft;
  const keys = await listLoginKeys(io, profile, access);
  const choices = keys.map(({ fingerprint, comment }) => ({
    value: fingerprint,
    label: comment || t`no name`,
    detail: fingerprint,
  }));
  const none = { value: 'none', label: t`None of these`, detail: t`it logged in with a password` };
  const chosen = await choose(io, t`These keys can log in to the hosts. Which one was on the stolen computer?`, [
    ...choices,
    none,
  ]);
  const key = keys.find(({ fingerprint }) => fingerprint === chosen);
  if (key === undefined) return [];
  io.err(t`The key is removed only where this computer can log in without it.`);
  const problems = await removeLoginKey(io, profile, access, key);
  if (problems.length > 0) return adviseOnKey(theft, problems.join(' '));
  io.err(t`The key was removed from every host, and this computer can still log in.`);
  return [];
}

async function removeHost(theft: Theft): Promise<string[]> {
  const { io, profile, reference, access } = theft;
  const choices = profile.hosts.map(({ name, address }) => ({ value: name, label: name, detail: address }));
  const host = await choose(io, t`Which host?`, [
    ...choices,
    { value: '-', label: t`None of these`, detail: t`a client’s host, or a former member` },
  ]);
  if (host === '-') return [];
  await new ClusterState(io.paths.state, profile.name).saveWithheld((hosts) => [...hosts, host]);
  try {
    const { outcome } = await membersOperation.perform(io, reference, { ...access, verb: 'remove', member: host });
    if (outcome !== 'declined') return [];
  } catch (thrown) {
    const { code, message } = asWizardError(thrown);
    if (code === 'interrupted' || code === 'bug') throw thrown;
    // The new CA keeps it out all the same.
    io.err(cleanLine(message));
  }
  return adviseOnHost(theft, host);
}
