/** The command line of `notify`. */

import type { CliCommand } from '../../runner/cli-command.ts';
import type { AccessOptions } from '../../runner/connect-options.ts';
import { alertsOperation } from './operations.ts';
import type { NotifyOptions } from './run.ts';

export function defineNotifyCommand(command: CliCommand): void {
  command
    .profileArgument()
    .description('set up alerts: the hosts monitor each other and notify you of problems')
    .examples(
      'etcd-wizard notify homelab --to ntfy:https://ntfy.sh/TOPIC',
      'etcd-wizard notify homelab --to mail:you@example.org --server smtps://smtp.example.org --login you@example.org',
      'etcd-wizard notify homelab --to matrix:https://matrix.example.org/!ROOM:example.org',
      'etcd-wizard notify homelab --to webhook --secret-file FILE',
      'etcd-wizard notify homelab --off',
    )
    .option('--to <service>', 'ntfy:URL/TOPIC, mail:ADDRESS, matrix:URL/!ROOM, webhook, or command:/PATH on the hosts')
    .option('--server <url>', 'mail server, as smtps://HOST or smtp://HOST')
    .option('--login <name>', 'user name for the mail server')
    .option(
      '--secret-file <file>',
      'file with the password, token or webhook URL; - reads standard input; default: prompt',
    )
    .option('--off', 'turn off alerts')
    .dryRunOption()
    .accessOptions()
    .runs((io, profile: string, options: NotifyOptions & AccessOptions) => alertsOperation.run(io, profile, options));
}
