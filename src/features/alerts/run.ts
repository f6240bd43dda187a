/** `notify`: sets the alert service in the profile, and applies the profile to the hosts (a replay). */

import { legacyHookDecode } from '@exodus/bytes/encoding-lite.js';
import { WizardError } from '../../base/errors.ts';
import { getLanguage, t } from '../../base/language.ts';
import { MAX_BYTES } from '../../base/limits.ts';
import { quote } from '../../base/quote.ts';
import { readStream } from '../../base/regular-file.ts';
import { registerSecret } from '../../base/secrets/known.ts';
import { formatOwnCommand } from '../../base/suggested-command.ts';
import type { CommandIo } from '../../frontends/io.ts';
import type { Interaction } from '../../plan/interaction.ts';
import type { NotifySettings } from '../../profile/notify-schema.ts';
import {
  findService,
  isSameServer,
  isUnencrypted,
  isValidSecret,
  type NotifyService,
  needsSecret,
} from '../../profile/notify-services.ts';
import { ownFields } from '../../profile/owned-fields.ts';
import type { ProfileFile } from '../../profile/schema.ts';
import type { LoadedProfile } from '../../profile/store.ts';
import { canAsk } from '../../runner/confirm.ts';
import { createOwnFileError, parseChangedProfile } from '../../runner/profile-edit.ts';
import type { OperationRequest } from '../../runner/run.ts';
import { ClusterState } from '../../state/cluster.ts';
import { readSecretFile } from '../../state/secret-file.ts';
import { readUnappliedEdits } from '../../state/unapplied-edits.ts';

export interface NotifyOptions {
  to?: string;
  server?: string;
  login?: string;
  secretFile?: string;
  off?: boolean;
  dryRun?: boolean;
}

/** @throws WizardError `usage` for invalid settings, `bad-input` if the profile is a file that the user maintains */
export async function buildRequest(
  io: CommandIo,
  loaded: LoadedProfile,
  reference: string,
  options: NotifyOptions,
): Promise<OperationRequest> {
  if (options.to === undefined && !options.off && loaded.file.notify === undefined)
    throw new WizardError('usage', t`No alert destination is set.`, {
      next: [
        t`Specify a service, for example:`,
        ...EXAMPLES.map((each) => `etcd-wizard notify ${quote(reference)} ${each}`),
      ],
    });
  const applyOptions = (file: ProfileFile) => withNotify(file, options);
  const file = applyOptions(loaded.file);
  const profile = parseChangedProfile(file, t`These alert settings are not valid.`, (field) =>
    field.replace(/^notify\./, '--'),
  );
  // etcd-wizard edits only the profiles that it stores itself. A file that the user maintains must have the settings already.
  if (!loaded.stored && JSON.stringify(file.notify) !== JSON.stringify(loaded.file.notify))
    throw createOwnFileError(loaded, [
      ...(file.notify
        ? [t`Add this line to the file, then run the same command again:`, `notify: ${JSON.stringify(file.notify)}`]
        : [t`Remove "notify" from the file, then apply the profile:`, `etcd-wizard replay ${quote(reference)}`]),
    ]);
  const headline = profile.notify === undefined ? t`Alerts are off.` : t`Alerts are on.`;
  const request: OperationRequest = {
    profile: { ...loaded, profile },
    profileName: reference,
    operation: {
      // Of the user's pending edits to the profile, this run applies only those under `notify`.
      owns: ownFields('notify'),
      resume: await chooseResume(io, loaded, reference, options),
      allowed: {},
      journal: { kind: 'alerts' },
      headline: () => headline,
      unchangedHeadline: headline,
    },
    // The edit is saved only once the user has accepted the plan.
    ...(loaded.stored && { edit: { apply: applyOptions, when: 'planned' } }),
  };
  const { notify } = profile;
  if (notify === undefined) return request;
  // A placeholder, so that the plan for a new server shows the setup without asking for the secret.
  if (options.dryRun) return { ...request, ...(!isSameServer(loaded.file.notify, notify) && { notifySecret: '' }) };
  const secretFromFile = options.secretFile && (await readSecret(io, options.secretFile));
  return {
    ...request,
    // Wraps `converge`, which plans and applies: the secret is asked for before it, and the summary is extended after it.
    async around(converge, run) {
      const notifySecret = secretFromFile ?? (await askSecret(io, notify, profile.name, run.interaction));
      checkSecret(notify, notifySecret);
      // The plan warns about other unencrypted services. A webhook's URL is its secret, which the plan never sees.
      if (notify.to === 'webhook' && isUnencrypted(notifySecret))
        run.emit({
          type: 'note',
          text: t`The webhook uses http://, so others on the network can read its secret URL. Use https:// if you can.`,
        });
      const { outcome, summary } = await converge({ ...request, notifySecret }, run);
      const hasSentTest = outcome !== 'declined' && outcome !== 'nothing-to-do';
      return {
        outcome,
        summary: [
          ...summary,
          ...(hasSentTest
            ? [t`The service accepted a test message from each host. If one is missing, check your spam folder.`]
            : []),
        ],
      };
    },
  };
}

/**
 * Chooses the command that finishes an interrupted run. A replay is best, because it asks for no secret. But it would
 * also apply the profile's other pending edits, so with such edits `notify` is repeated instead.
 * @returns undefined for a replay
 */
async function chooseResume(io: CommandIo, { profile }: LoadedProfile, reference: string, options: NotifyOptions) {
  const { fields } = await readUnappliedEdits(profile, new ClusterState(io.paths.state, profile.name));
  if (fields.every((field) => field.startsWith('notify'))) return undefined;
  return formatOwnCommand(['notify', reference], { '--off': options.off });
}

async function readSecret({ stdin }: CommandIo, file: string): Promise<string> {
  if (file !== '-') return readSecretFile(file);
  const bytes = await readStream(stdin, MAX_BYTES.secret).catch((cause: Error) => {
    throw new WizardError('bad-input', t`Cannot read ${t`Standard input`}.`, { why: cause.message, cause });
  });
  const [line = ''] = legacyHookDecode(bytes).split(/\r?\n/, 1);
  registerSecret(line);
  return line;
}

const EXAMPLES = [
  '--to ntfy:https://ntfy.sh/TOPIC',
  '--to mail:you@example.org --server smtps://SERVER --login you@example.org',
];

function withNotify(file: ProfileFile, { to, server, login, off }: NotifyOptions): ProfileFile {
  const { notify: before, ...rest } = file;
  if (off) return rest;
  if (to === undefined) return file;
  const isSameDestination = before?.to === to && before.server === server && before.login === login;
  return isSameDestination
    ? file
    : { ...rest, notify: { to, ...(server && { server }), ...(login && { login }), language: getLanguage() } };
}

const PROMPTS: Partial<Record<NotifyService, string>> = {
  ntfy: t`Access token for the topic; leave empty if anyone can publish to it`,
  matrix: t`Long-lived access token of the sending account (one copied from Element may expire)`,
  mail: t`Password for the mail server`,
  webhook: t`Webhook URL, starting with https://`,
};

async function askSecret(
  io: CommandIo,
  notify: NotifySettings,
  cluster: string,
  { secret }: Pick<Interaction, 'secret'>,
): Promise<string> {
  const need = needsSecret(notify);
  // "maybe": the service also works without a token.
  if (need === 'no' || (need === 'maybe' && !canAsk(io))) return '';
  const prompt = PROMPTS[findService(notify.to)?.service ?? 'webhook'] ?? '';
  const mayBeEmpty = need === 'maybe';
  const typed = await secret({ id: `notify:${cluster}`, kind: 'notify-secret', prompt, retry: false, mayBeEmpty });
  registerSecret(typed);
  if (typed === undefined) throw new WizardError('interrupted', t`Nothing was changed.`);
  return typed;
}

/** @throws WizardError `usage` */
function checkSecret(notify: NotifySettings, secret: string): void {
  if (isValidSecret(notify, secret)) return;
  if (notify.to !== 'webhook') throw new WizardError('usage', t`The password or token contains a control character.`);
  throw new WizardError('usage', t`This is not a valid webhook URL.`, {
    why: t`It must start with https:// or http:// and contain no spaces. It is hidden because anyone who knows it can post to it.`,
  });
}
