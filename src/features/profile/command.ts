/** The command line of `profile`. */

import type { CliCommand } from '../../runner/cli-command.ts';
import type { AdoptCommandOptions } from '../adopt/run.ts';
import type { ExportOptions } from './run.ts';

export function defineProfileCommands(profile: CliCommand): void {
  profile
    .description('list, check, import and export saved profiles')
    .examples(
      'etcd-wizard profile list',
      'etcd-wizard profile validate ./three-pis.yaml',
      'etcd-wizard profile import ./three-pis.yaml',
    );
  const commands = () => import('./run.ts');
  const add = (usage: string, description: string, ...lines: string[]): CliCommand =>
    profile
      .command(usage)
      .description(description)
      .examples(...lines.map((line) => `etcd-wizard profile ${line}`));
  add('list', 'list saved profiles', 'list', 'list --json').runs(async (io) => (await commands()).listProfiles(io));
  add('show <profile>', 'print a profile', 'show homelab').runs(async (io, name: string) =>
    (await commands()).showProfile(io, name),
  );
  add('edit <profile>', 'change it in your editor; an error in it is named before it is saved', 'edit homelab').runs(
    async (io, name: string) => (await import('./edit.ts')).editProfile(io, name),
  );
  add('validate <profile>', 'check a profile, and list every error in it', 'validate ./three-pis.yaml').runs(
    async (io, name: string) => (await commands()).validateProfile(io, name),
  );
  add('path <profile>', 'print where its file is', 'path homelab').runs(async (io, name: string) =>
    (await commands()).showProfilePath(io, name),
  );
  add('delete <profile>', 'delete the saved profile; hosts and certificates stay as they are', 'delete homelab').runs(
    async (io, name: string) => (await commands()).deleteProfile(io, name),
  );
  add(
    'recover <user@host...>',
    'read the profile back from a host, after the disk of this computer was lost; changes nothing there',
    'recover pi@10.0.11.1',
    'recover pi@10.0.11.1 --ca-key ./backup/ca-key.pem',
  )
    .option('--name <name>', 'name of the profile; default: the one that it had')
    .repeatableOption('--ca-key <file>', 'a copy of the CA’s key')
    .accessOptions()
    .runs(async (io, hosts: string[], options: AdoptCommandOptions) =>
      (await import('../adopt/run.ts')).runAdopt(io, hosts, options),
    );
  add(
    'import <file>',
    'save a profile from a file; first shows which hosts and addresses it would contact',
    'import ./three-pis.yaml',
  )
    .option('--name <name>', 'save it under another name')
    .option('--passphrase-file <file>', 'passphrase of a file that "export --with-state" wrote')
    .runs(async (io, file: string, options: { name?: string; passphraseFile?: string }) =>
      (await commands()).importProfile(io, file, options),
    );
  add(
    'export <profile> [file]',
    'write a profile to a file, or to standard output',
    'export homelab',
    'export homelab ./homelab.yaml',
    'export homelab ./homelab-answers.yaml --answers',
    'export homelab ./homelab.etcd-wizard --with-state',
  )
    .option('--with-state', 'also the CA and the client certificates, for a second computer; under a passphrase')
    .option('--passphrase-file <file>', 'that passphrase; default: it is asked for')
    .option('--answers', 'write answers for "new --answers" instead')
    .runs(async (io, name: string, file: string | undefined, options: ExportOptions) =>
      (await commands()).exportProfile(io, name, file, options),
    );
}
