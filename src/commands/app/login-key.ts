/** Does what ssh-copy-id does, for all hosts at once. */
import { asWizardError, WizardError } from '../../base/errors.ts';
import { formatList } from '../../base/format.ts';
import { t } from '../../base/language.ts';
import type { CommandIo } from '../../frontends/io.ts';
import { allowLoginKey, findOrCreateLoginKey } from '../../hosts/login-key.ts';
import type { ConnectQuestions } from '../../hosts/transport.ts';
import { hostSchema, type ProfileFile } from '../../profile/schema.ts';
import { buildConnectOptions, withTransports } from '../../runner/connect-options.ts';

/** Never rejects: without the key everything works as before. @returns a sentence for the user */
export async function installLoginKey(
  io: CommandIo,
  hosts: ProfileFile['hosts'],
  questions: ConnectQuestions,
): Promise<string> {
  try {
    const key = await findOrCreateLoginKey(io.environment);
    const options = buildConnectOptions(io, questions, io.signal);
    const failed = await withTransports(
      hosts.map((host) => hostSchema.parse(host)),
      options,
      async (opened) => {
        const done = [...opened].map(async ([host, transport]) => {
          if (transport instanceof WizardError) return host;
          return allowLoginKey(transport, key, io.signal).then(
            () => undefined,
            () => host,
          );
        });
        return (await Promise.all(done)).filter((host) => host !== undefined);
      },
    );
    const made = key.isNew ? t` New key: ${key.path}.` : '';
    return failed.length === 0
      ? t`You can now log in to these hosts with your SSH key.${made}`
      : t`Could not install your SSH key on ${formatList(failed)}, so a password is still required.${made}`;
  } catch (thrown) {
    const { message, next } = asWizardError(thrown);
    return [t`The hosts will keep asking for a password.`, message, ...next].join(' ');
  }
}
