/** A saved cluster's certificates, hand-offs, profile and members in the plain-text menu. */

import { listWays } from '../../../components/features/alerts/services.ts';
import { HANDOFF_TARGETS } from '../../../components/features/handoff/targets.ts';
import { renderMemberTable, sampleHealth } from '../../../components/features/members/table.ts';
import { listRows } from '../../../components/features/snapshots/keys-rows.ts';
import { toText } from '../../../components/lines.ts';
import type { Proposal } from '../../../components/operations.ts';
import type { SaveResult } from '../../../components/services.ts';
import { cleanLine } from '../../base/clean.ts';
import { asWizardError } from '../../base/errors.ts';
import { t } from '../../base/language.ts';
import { nameProgram } from '../../base/program-name.ts';
import type { Menu, MenuEntry } from '../../frontends/plain/menu.ts';
import type { Prompter } from '../../frontends/plain/prompter.ts';
import { FORMATS, HANDOFFS, type HandoffKind } from '../../handoff/types.ts';
import { formatKey, parseKey } from '../../keys/key-text.ts';
import type { MenuTools } from './services.ts';

const BACK = '<';
/** No key is shown so: a backslash always begins `\\xff`. */
const ALL_DELETED = '\\deleted';

/** Roles are shown if the cluster answers without prompts. */
export async function showMembers({ io, services }: MenuTools, name: string): Promise<void> {
  const [{ profile }, check] = await Promise.all([
    services.loadProfile(name),
    sampleHealth(name, services).then(
      (value) => ({ value, said: value.quorum }),
      (error: unknown) => ({ error, said: asWizardError(error).message }),
    ),
  ]);
  for (const line of renderMemberTable(profile, check, Number.POSITIVE_INFINITY)) io.out(toText(line).trim());
  io.out(cleanLine(check.said));
  io.out(nameProgram(t`To change them: etcd-wizard member add|replace|remove ${name} MEMBER`));
}

export const listCertificateEntries = ({ io, services, prompter }: MenuTools, name: string): MenuEntry[] => [
  {
    label: t`List`,
    detail: t`location, purpose and expiry of each certificate`,
    run: async () => (await import('../../features/certs/list.ts')).listCertificates(io, name, {}),
  },
  {
    label: t`Renew what is due`,
    detail: t`certificates past two thirds of their lifetime; shows the plan first`,
    run: async () => (await import('../../features/certs/run.ts')).renewCertificates(io, name, {}),
  },
  {
    label: t`Renew all`,
    detail: t`new ones, too; shows the plan first`,
    run: async () => (await import('../../features/certs/run.ts')).renewCertificates(io, name, { all: true }),
  },
  {
    label: t`Export`,
    detail: t`a client’s files to a folder: its certificate, its key, the CA`,
    run: async () => {
      const client = await chooseClient({ services, prompter }, name, t`Whose files?`);
      if (client === undefined) return;
      await saveWithPrompts(prompter, t`Folder`, `./${name}-${client}`, (folder, replace) =>
        services.exportClient(name, client, folder, replace),
      );
    },
  },
  {
    label: t`Requests`,
    detail: t`list open CSRs and returned certificates`,
    run: async () => (await import('../../features/certs/requests.ts')).showRequests(io, name),
  },
  {
    label: t`Remind me`,
    detail: t`a file for your calendar, with the day on which to renew`,
    run: () =>
      saveWithPrompts(prompter, t`File`, `./${name}.ics`, (file, replace) =>
        services.saveReminder(name, file, replace),
      ),
  },
  {
    label: t`Revoke`,
    detail: t`have members refuse all certificates that a client has had; shows the plan first`,
    run: async () => {
      const client = await chooseClient({ services, prompter }, name, t`Whose certificates?`);
      if (client !== undefined)
        await (await import('../../features/operations.ts')).runOperation(io, 'revoke', name, { client });
    },
  },
];

/** @returns undefined to go back */
async function chooseClient(
  { services, prompter }: Pick<MenuTools, 'services' | 'prompter'>,
  name: string,
  question: string,
): Promise<string | undefined> {
  const { profile } = await services.loadProfile(name);
  const clients = profile.certificates.clients.map(({ commonName }) => commonName);
  const [first = 'root'] = clients;
  const choices = clients.map((value) => ({ value, label: value }));
  const chosen = clients.length > 1 ? await prompter.choose(question, choices, first) : first;
  return chosen === BACK ? undefined : chosen;
}

export const listProfileEntries = ({ io, services, prompter }: MenuTools, name: string): MenuEntry[] => [
  {
    label: t`Show`,
    detail: t`print it as it is written`,
    run: async () => (await import('../../features/profile/run.ts')).showProfile(io, name),
  },
  {
    label: t`Path`,
    detail: t`where its file is`,
    run: async () => (await import('../../features/profile/run.ts')).showProfilePath(io, name),
  },
  {
    label: t`Export`,
    detail: t`copy it to a file`,
    run: async () => {
      const { text } = await services.loadProfile(name);
      await saveWithPrompts(prompter, t`File`, `./${name}.yaml`, (file, replace) =>
        services.saveText(file, text, replace),
      );
    },
  },
];

/** Answers that come through a pipe choose by number or name, so both stay, also those of the forms below. */
export const listHandoffEntries = (tools: MenuTools, name: string): MenuEntry[] =>
  HANDOFFS.map((kind) => ({
    label: kind,
    detail: HANDOFF_TARGETS.find((target) => target.kind === kind)?.detail,
    menu: buildFormatsMenu(tools, name, kind),
  }));

/** Prints a form; the last one printed can be saved to a file. */
function buildFormatsMenu({ io, services, prompter }: MenuTools, name: string, kind: HandoffKind): Menu {
  let printed: string | undefined;
  const print = async (format: string) => {
    printed = format;
    await (await import('../../features/handoff/run.ts')).runHandoff(io, kind, name, { format, check: true });
  };
  const save = async (format: string) => {
    const { content } = await services.renderHandoff(name, kind, format, false);
    await saveWithPrompts(prompter, t`File`, `./${name}-${kind}`, (file, replace) =>
      services.saveText(file, content, replace),
    );
  };
  return {
    title: t`In which form? (etcd-wizard handoff ${kind} ${name} --format …)`,
    entries: () => {
      const format = printed;
      const forms = FORMATS[kind].map((each): MenuEntry => ({ label: each, run: () => print(each) }));
      if (format === undefined) return forms;
      return [...forms, { label: t`Save`, detail: t`writes "${format}" to a file`, run: () => save(format) }];
    },
  };
}

/** Runs `snapshot restore` with a file that is proposed or typed. */
export async function restoreWithPrompts({ io, services, prompter }: MenuTools, name: string): Promise<void> {
  const file = await chooseOrType(prompter, t`Which snapshot? Number or path`, await services.listSnapshots(name));
  if (file !== undefined)
    await (await import('../../features/snapshots/restore/run.ts')).restoreFromFile(io, name, file, {});
}

/** Opens folder after folder of a snapshot, until the user chooses a key, or all that was deleted in a folder. */
export async function restoreKeysWithPrompts({ io, services, prompter }: MenuTools, name: string): Promise<void> {
  const file = await chooseOrType(prompter, t`Which snapshot? Number or path`, await services.listSnapshots(name));
  if (file === undefined) return;
  const snapshot = await services.openSnapshot(name, file);
  if (snapshot.problem !== undefined) prompter.printText(snapshot.problem);
  const { runRestoreKeys } = await import('../../features/snapshots/restore-keys.ts');
  const open = [''];
  for (;;) {
    const { prefix, rows, others } = listRows(snapshot, open.at(-1) ?? '');
    prompter.print('', prefix === '' ? t`All keys` : formatKey(prefix));
    if (rows.length === 0) prompter.print(t`There are no keys in it.`);
    const choices = rows.map(({ title, detail, entry }) => ({
      value: entry === undefined ? ALL_DELETED : formatKey(entry.name),
      label: title,
      detail,
    }));
    prompter.list(choices);
    if (others > 0) prompter.print(t`${others} more not shown.`);
    const question = t`Which one comes back? Number, or how its name begins, < to go back`;
    const typed = await prompter.choose(question, choices, BACK, true);
    if (typed === BACK) {
      open.pop();
      if (open.length === 0) return;
      continue;
    }
    const entry = rows.find((row) => row.entry !== undefined && formatKey(row.entry.name) === typed)?.entry;
    if (typed !== ALL_DELETED && (entry === undefined || entry.isFolder)) open.push(parseKey(typed));
    else {
      const chosen = entry ? { key: [typed], prefix: [] } : { key: [], prefix: [formatKey(prefix)], deleted: true };
      await runRestoreKeys(io, name, file, chosen);
      return;
    }
  }
}

/** Runs `upgrade` with a release that is proposed or typed. Packages need none. */
export async function upgradeWithPrompts({ io, services, prompter }: MenuTools, name: string): Promise<void> {
  const { present, releases } = await services.listUpgrades(name);
  const question = t`${name} has etcd ${present}. Which one is next? Number or version`;
  const to = present === undefined ? undefined : await chooseOrType(prompter, question, releases);
  if (present === undefined || to !== undefined)
    await (await import('../../features/operations.ts')).runOperation(io, 'upgrade', name, { to, archive: [] });
}

/** Runs `snapshot schedule --copy-to` with a place that is typed. */
export async function copyWithPrompts({ io, services, prompter }: MenuTools, name: string): Promise<void> {
  const to = (await services.loadProfile(name)).profile.snapshots?.copies?.to;
  if (to !== undefined) prompter.printText(t`The hosts copy their snapshots to ${to}. "none" ends it.`);
  const example = `${to === undefined ? '' : `[${to}], `}USER@HOST:/FOLDER, /mnt/usb, s3:https://SERVER/BUCKET`;
  const typed = (await prompter.text(t`Where to? ${example}, < to go back: `)) || to || BACK;
  if (typed !== BACK)
    await (await import('../../features/snapshots/schedule.ts')).scheduleSnapshots(io, name, { copyTo: typed });
}

/** Runs `notify` with a service that is chosen. */
export async function notifyWithPrompts({ io, services, prompter }: MenuTools, name: string): Promise<void> {
  const { notify } = (await services.loadProfile(name)).profile;
  if (notify) prompter.print(t`The hosts write to ${notify.to}.`);
  const ways = listWays(name, notify);
  const choices = ways.map(({ service, title, detail }) => ({ value: service as string, label: title, detail }));
  const end = { value: 'off', label: t`End it`, detail: t`nobody writes any more` };
  const all = notify ? [...choices, end] : choices;
  const chosen = await prompter.choose(t`By which service do the hosts write to you? < to go back`, all, 'ntfy');
  if (chosen === '<') return;
  const way = ways.find(({ service }) => service === chosen);
  if (way?.about) prompter.printText(way.about);
  const values: string[] = [];
  for (const { label, value, placeholder } of way?.fields ?? [])
    values.push((await prompter.text(`${label} ${value ? `[${value}]` : `(${placeholder})`}: `)) || value);
  // Anything else is read as the command reads it.
  const options = way?.build(values) ?? (chosen === end.value ? { off: true } : { to: chosen });
  await (await import('../../features/operations.ts')).runOperation(io, 'notify', name, options);
}

/** @returns undefined to go back */
async function chooseOrType(
  prompter: Prompter,
  question: string,
  proposals: readonly Proposal[],
): Promise<string | undefined> {
  const choices = proposals.map(({ value, text }) => ({ value, label: text }));
  const typed = await prompter.choose(t`${question}, < to go back`, choices, choices[0]?.value ?? BACK);
  return typed === BACK ? undefined : typed;
}

/** Prompts for the path, and again before a file with other content is replaced. */
async function saveWithPrompts(
  prompter: Prompter,
  label: string,
  preset: string,
  write: (place: string, replace: boolean) => Promise<SaveResult>,
): Promise<void> {
  const typed = await prompter.text(t`${label} [${preset}], < to go back> `);
  if (typed === BACK) return;
  let saved = await write(typed || preset, false);
  if ('existing' in saved) {
    if (!(await prompter.confirm(t`${saved.existing} is there already and differs. Replace it?`, false))) return;
    saved = await write(typed || preset, true);
  }
  if ('existing' in saved) return;
  prompter.print(t`Written:`, ...saved.files.map((file) => `  ${file}`));
  if (saved.testCommand !== undefined) prompter.print(t`Try it:`, `  ${saved.testCommand}`);
}
