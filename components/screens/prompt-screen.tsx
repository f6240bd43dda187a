/** Prompts during a run: the plan, unknown host keys and secrets. They receive every key. */

import { type ReactNode, useState } from 'react';
import { t } from '../../src/base/language.ts';
import { useWindowSize } from '../../src/terminal/ink.ts';
import type { QuestionId } from '../../src/wizard/types.ts';
import { KEYS } from '../common-keys.ts';
import { Frame } from '../frame.tsx';
import { LEVEL, useBindings } from '../keys.tsx';
import { BLANK, bold, fitWidth, line, ok, paragraph, renderCommand, warn, width } from '../lines.ts';
import type { PasswordConsent, Prompt } from '../prompt-queue.ts';
import { useTextInput } from '../widgets/text-input.ts';
import { ChangedKeysScreen } from './changed-keys-screen.tsx';
import { ConfirmScreen } from './confirm-screen.tsx';
import { NameScreen } from './name-screen.tsx';
import { PlanScreen } from './plan-screen.tsx';
import { UserScreen } from './user-screen.tsx';

export interface PromptScreenProps {
  prompt: Prompt;
  /** Declines the plan to go back to a question; absent if that is not possible from here. */
  onChange?: (to: QuestionId) => void;
  /** Offers to try a password on the other hosts, with this default. */
  consent?: PasswordConsent;
  /** Logs in as another user; absent if that is not possible from here. */
  onUser?: (user: string) => void;
  /** What the user should know before a plan. */
  note?: string | undefined;
}

export function PromptScreen({ prompt, onChange, consent, onUser, note }: PromptScreenProps): ReactNode {
  if (prompt.kind === 'plan') return <PlanScreen key={String(prompt.changed)} {...{ prompt, onChange, note }} />;
  if (prompt.kind === 'name') return <NameScreen question={prompt} />;
  if (prompt.kind === 'host-key')
    return <HostKeyScreen key={prompt.keys.map(({ fingerprint }) => fingerprint).join()} question={prompt} />;
  // If another host's key arrives, the React key changes, which clears what the user has typed so far.
  if (prompt.kind === 'changed-key')
    return <ChangedKeysScreen key={prompt.keys.map(({ host }) => host).join()} question={prompt} />;
  if (prompt.kind === 'credentials') return <CredentialsScreen key={prompt.target.address} question={prompt} />;
  return <SecretScreen key={prompt.secret.id} question={prompt} offered={consent} onUser={onUser} />;
}

function HostKeyScreen({ question: { keys, answer } }: { question: Extract<Prompt, { kind: 'host-key' }> }): ReactNode {
  const [first, ...others] = keys;
  const keyType = ['ecdsa', 'rsa'].find((each) => first?.type.includes(each)) ?? 'ed25519';
  const isSingleHost = others.length === 0;
  const nameCells = Math.max(...keys.map(({ host }) => width(host)));
  return (
    <ConfirmScreen
      title={isSingleHost ? t`First connection to ${first?.host}` : t`First connection to ${keys.length} hosts`}
      yes={isSingleHost ? t`it matches: remember it` : t`they match: remember them`}
      no={t`no, do not connect`}
      onAnswer={answer}
      what={[
        isSingleHost ? t`Host key for ${first?.address}:` : t`Their host keys:`,
        // On lines of their own, so that they can be compared and copied.
        keys.map(({ host, fingerprint }) => line(isSingleHost ? '' : fitWidth(host, nameCells + 2), bold(fingerprint))),
        t`To compare, run this on the host’s own console:`,
        line(`ssh-keygen -lf /etc/ssh/ssh_host_${keyType}_key.pub`),
        t`If they differ, another computer is answering at that address.`,
      ]}
    />
  );
}

const CredentialsScreen = ({
  question: { target, answer },
}: {
  question: Extract<Prompt, { kind: 'credentials' }>;
}): ReactNode => (
  <ConfirmScreen
    title={t`Send your credentials?`}
    yes={t`it is mine: remember it`}
    no={t`no, send nothing`}
    onAnswer={answer}
    what={[
      t`To sign certificates, ${target.what} will be sent to`,
      line(bold(target.address)),
      ...(target.caFile === undefined ? [] : [t`It is verified using the CA in ${target.caFile}.`]),
      t`This address comes from the profile, which someone else may have written. Confirm only if this is your Vault.`,
    ]}
  />
);

const SECRET_TITLES: Record<Extract<Prompt, { kind: 'secret' }>['secret']['kind'], string> = {
  'ssh-password': t`Login password required`,
  'key-passphrase': t`Key passphrase required`,
  'sudo-password': t`Password required to become root`,
  'keyboard-interactive': t`The host is asking for input`,
  'ca-passphrase': t`CA key passphrase required`,
  'kit-passphrase': t`Recovery kit passphrase required`,
  'vault-token': t`Vault token required`,
  'vault-password': t`Vault password required`,
  'vault-secret-id': t`Vault secret ID required`,
  'p12-password': t`PKCS#12 password required`,
  'notify-secret': t`Alert service credentials required`,
  'copy-login': t`Access key required for off-site copies`,
};

interface SecretScreenProps {
  question: Extract<Prompt, { kind: 'secret' }>;
  /** The default for trying a password on the other hosts; undefined hides that option. */
  offered: PasswordConsent | undefined;
  onUser: PromptScreenProps['onUser'];
}

function SecretScreen({ question, offered, onUser }: SecretScreenProps): ReactNode {
  const { secret, answer } = question;
  const isPassword = secret.kind === 'ssh-password' || secret.kind === 'sudo-password';
  const { columns } = useWindowSize();
  const [text, setText] = useState('');
  const [consent, setConsent] = useState(isPassword ? offered : undefined);
  // Whether to install the user's SSH key on the hosts; undefined hides that option.
  const [usesKey, setUsesKey] = useState(question.usesKey);
  const [wasEmpty, setWasEmpty] = useState(false);
  const [asksUser, setAsksUser] = useState(false);
  const active = !asksUser;
  const input = useTextInput({ value: text, onChange: setText, mask: '•', level: LEVEL.question, active });
  const submit = () => {
    if (text === '' && isPassword && !secret.mayBeEmpty) setWasEmpty(true);
    else answer(text, consent, usesKey);
  };
  const mark = (isOn: boolean) => (isOn ? ok('[x] ') : '[ ] ');
  useBindings(
    [
      { keys: ['enter'], hint: t`continue`, run: submit },
      usesKey !== undefined && {
        keys: ['tab'],
        hint: usesKey ? t`no key` : t`use a key`,
        help: t`whether to install your SSH key on the hosts`,
        run: () => setUsesKey(!usesKey),
      },
      consent !== undefined && {
        keys: ['ctrl-o'],
        hint: consent.isForAll ? t`this host only` : t`all hosts`,
        help: t`whether to try the password on the other hosts`,
        run: () => setConsent({ isForAll: !consent.isForAll }),
      },
      secret.kind === 'ssh-password' &&
        onUser !== undefined && {
          keys: ['ctrl-n'],
          hint: t`switch user`,
          help: t`log in to the hosts as another user`,
          run: () => setAsksUser(true),
        },
      { keys: [KEYS.back], hint: t`skip`, run: () => answer(undefined) },
    ],
    { level: LEVEL.question, modal: true, active },
  );
  const switchUser = (user: string) => {
    // Returns to the password field, because this prompt stays open if the user name has not changed.
    setAsksUser(false);
    onUser?.(user);
  };
  if (asksUser) return <UserScreen onDone={switchUser} onCancel={() => setAsksUser(false)} />;
  return (
    <Frame
      title={line(bold(SECRET_TITLES[secret.kind]))}
      body={[
        secret.retry && [line(' ', warn(t`That was not accepted. Try again.`)), BLANK],
        paragraph(secret.prompt, columns - 2, { indent: 1 }),
        BLANK,
        line('   ', input.field(columns - 4)),
        wasEmpty && text === '' ? line('   ', warn(t`Type the password, or press Esc to skip this host.`)) : BLANK,
        consent !== undefined && line('   ', mark(consent.isForAll), t`also try it on the other hosts`),
        usesKey !== undefined && line('   ', mark(usesKey), t`use an SSH key from now on`),
        (consent !== undefined || usesKey !== undefined) && BLANK,
        paragraph(t`It is kept only in memory.`, columns - 2, {
          role: 'dim',
          indent: 1,
        }),
        secret.hint && [
          BLANK,
          paragraph(secret.hint.text, columns - 2, { indent: 1 }),
          renderCommand(secret.hint.command, columns, 3),
        ],
      ]}
    />
  );
}
