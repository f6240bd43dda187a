/** The command line of `certs`. */

import { addAnswerOption } from '../../runner/answer-options.ts';
import type { CliCommand } from '../../runner/cli-command.ts';
import type { AccessOptions } from '../../runner/connect-options.ts';
import { CA_QUESTIONS } from '../../wizard/preset-answers.ts';
import { revokeOperation } from './operations.ts';
import type { RevokeOptions } from './revoke/run.ts';
import type { RotateOptions } from './rotate.ts';
import type { ExportOptions, RenewOptions } from './run.ts';

const TEXTFILE = [
  '--textfile <file>',
  'also write the dates for the textfile collector of Prometheus’ node_exporter',
] as const;

export function defineCertsCommands(certs: CliCommand): void {
  const exportExample = 'etcd-wizard certs export homelab --client root --out ./root';
  certs
    .description('list, renew and export certificates')
    .examples('etcd-wizard certs list homelab', 'etcd-wizard certs renew homelab --yes', exportExample);
  certs
    .command('list')
    .profileArgument()
    .description(
      'show how long each certificate lasts (exit code 0: fine, 2: some are due, 1: expired or missing, 6: a host could not be read)',
    )
    .accessOptions()
    .option('--ics <file>', 'also write a calendar file that reminds you a month before the first one expires')
    .option(...TEXTFILE)
    .examples('etcd-wizard certs list homelab', 'etcd-wizard certs list homelab --ics homelab.ics')
    .runs(async (io, profile: string, options: AccessOptions & { ics?: string; textfile?: string }) =>
      (await import('./list.ts')).listCertificates(io, profile, options),
    );
  certs
    .command('renew')
    .profileArgument()
    .description('replace certificates past two thirds of their lifetime, one member at a time')
    .accessOptions()
    .option('--all', 'replace all of them, new ones too')
    .dryRunOption()
    .option('--due', 'for cron and timers: never prompts, and prints nothing if none is due')
    .option('--timer', 'have this computer renew them by itself; shows what it sets up, and asks')
    .option('--remove', 'with --timer: remove that again')
    .option(...TEXTFILE)
    .examples('etcd-wizard certs renew homelab', 'etcd-wizard certs renew homelab --timer')
    .runs(async (io, profile: string, options: RenewOptions) =>
      (await import('./run.ts')).renewCertificates(io, profile, options),
    );
  certs
    .command('requests')
    .profileArgument()
    .description('list open CSRs and returned certificates')
    .examples('etcd-wizard certs requests homelab')
    .runs(async (io, profile: string) => (await import('./requests.ts')).showRequests(io, profile));
  certs
    .command('import')
    .profileArgument()
    .argument('<file...>', 'signed certificates: PEM, DER or PKCS#7, in any order')
    .description('import certificates from an external CA; "replay" then installs them')
    .examples('etcd-wizard certs import homelab ~/Downloads/*.cer')
    .runs(async (io, profile: string, files: string[]) =>
      (await import('./requests.ts')).importCertificates(io, profile, files),
    );
  certs
    .command('export')
    .profileArgument()
    .description('write a client’s files: ca.pem, NAME.pem and NAME-key.pem')
    .requiredOption('--client <name>', 'name of the client in the profile, such as root')
    .requiredOption('--out <folder>', 'folder to write to')
    .option('--p12', 'also NAME.p12, for browsers and Java')
    .option('--p12-password-file <file>', 'file with the password for the .p12')
    .option('--force', 'overwrite files that are there and differ')
    .examples(exportExample, `${exportExample} --p12`)
    .runs(async (io, profile: string, options: ExportOptions) =>
      (await import('./run.ts')).exportClient(io, profile, options),
    );
  certs
    .command('revoke')
    .profileArgument()
    .argument('<client>', 'name of the client, such as root')
    .description(
      'have all members refuse every certificate that a client has had, as after the loss of a laptop; the client gets a new one',
    )
    .accessOptions()
    .option('--certificate <file...>', 'also this certificate, which was not made on this computer')
    .option('--remove', 'take the client out of the profile: no new certificate')
    .dryRunOption()
    .examples('etcd-wizard certs revoke homelab root', 'etcd-wizard certs revoke homelab laptop --remove')
    .runs((io, profile: string, client: string, options: AccessOptions & RevokeOptions) =>
      revokeOperation.run(io, profile, { ...options, client }),
    );
  addRotateCommand(certs);
}

function addRotateCommand(certs: CliCommand): void {
  const command = certs
    .command('rotate-ca')
    .profileArgument()
    .description(
      'replace the CA in three phases while members and clients keep working; run it again for the next phase',
    )
    .addOption(
      certs
        .createOption('--to <source>', 'where the new CA comes from; default: as the profile says')
        .choices(['self-signed', 'existing', 'vault']),
    )
    .option('--all-phases', 'go to the end at once; clients in other hands are refused until they have new files')
    .option('--stolen', 'someone else has the old CA’s key: replace it at once, with a pause of the whole cluster')
    .option('--lost', 'no machine has the old CA and its client certificates any more: the same')
    .option('--dry-run', 'show the plan of the next phase and stop')
    .examples(
      'etcd-wizard certs rotate-ca homelab',
      'etcd-wizard certs rotate-ca homelab --to existing --ca-file ~/ca/ca.crt --ca-key ~/ca/ca.key',
      'etcd-wizard certs rotate-ca homelab --to vault --vault-address https://vault.home:8200',
    )
    .optionsGroup('The new CA, where --to names one; what is missing is asked for:');
  const questions = CA_QUESTIONS.filter(({ id }) => id !== 'caSource');
  for (const question of questions) addAnswerOption(command, question);
  command
    .optionsGroup('Access to the hosts:')
    .accessOptions()
    .runs(
      async (io, profile: string, { to, ...options }: RotateOptions & { to?: string } & Record<string, unknown>) => {
        const given = questions.flatMap(({ id }) => (options[id] === undefined ? [] : [[id, String(options[id])]]));
        const answers = Object.fromEntries([...(to === undefined ? [] : [['caSource', to]]), ...given]);
        return (await import('./rotate.ts')).rotateCa(io, profile, { ...options, given: answers });
      },
    );
}
