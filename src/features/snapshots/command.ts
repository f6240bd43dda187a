/** The command line of `snapshot`. */

import type { CliCommand } from '../../runner/cli-command.ts';
import type { CopyReadOptions } from './copies/read.ts';
import type { RestoreKeysOptions } from './keys/run.ts';
import { scheduleOperation } from './operations.ts';
import type { RestoreOptions } from './restore/run.ts';
import type { PackOptions } from './save.ts';
import type { SaveOptions } from './save-run.ts';
import type { ScheduleOptions } from './schedule/run.ts';
import type { ShowOptions } from './show.ts';

const FILE_HELP = 'snapshot file, recovery kit, or a name from "snapshot list"';
const FROM_HELP = 'current location of the off-site copies, in --copy-to format; default: the configured one';
export const KIT_PASSPHRASE_HELP = 'passphrase of a recovery kit; or set ETCD_WIZARD_PASSPHRASE';

export function defineSnapshotCommands(snapshot: CliCommand): void {
  snapshot
    .description('back up and restore a cluster’s data')
    .examples(
      'etcd-wizard snapshot save homelab --to ~/backups',
      'etcd-wizard snapshot restore homelab ~/backups/FILE',
      'etcd-wizard snapshot schedule homelab --every 6h --keep 20',
    );
  addSavingCommands(snapshot);
  addReadingCommands(snapshot);
}

function addSavingCommands(snapshot: CliCommand): void {
  snapshot
    .command('save')
    .profileArgument()
    .description('take a snapshot and verify that it can be restored; reads the members’ disks if none answers')
    .examples(
      'etcd-wizard snapshot save homelab',
      'etcd-wizard snapshot save homelab --to ~/backups',
      'etcd-wizard snapshot save homelab --to ~/backups --with-state',
    )
    .option('--to <dir>', 'output directory; default: the current directory')
    .option(
      '--with-state',
      'save a recovery kit: one encrypted file with the snapshot, profile, CA and client certificates',
    )
    .option('--passphrase-file <file>', KIT_PASSPHRASE_HELP)
    .accessOptions()
    .runs(async (io, profile: string, options: SaveOptions & PackOptions) =>
      (await import('./save.ts')).saveToFile(io, profile, options),
    );
  snapshot
    .command('schedule')
    .profileArgument()
    .description('schedule automatic backups on each host')
    .examples(
      'etcd-wizard snapshot schedule homelab --every 6h --keep 20',
      'etcd-wizard snapshot schedule homelab --copy-to backup@nas.home:/srv/etcd',
      'etcd-wizard snapshot schedule homelab --copy-to s3:https://s3.example.org/BUCKET --copy-login-file FILE',
    )
    .option('--every <time>', 'interval in hours or days, such as 6h; default: 1d')
    .option('--keep <n>', 'number of snapshots to keep on each host; default: 7')
    .option(
      '--directory <dir>',
      'directory on the hosts, ideally on a separate disk; default: /var/backups/etcd-snapshots',
    )
    .option('--off', 'turn off scheduled backups; existing snapshots are kept')
    .dryRunOption()
    .optionsGroup('Off-site copies:')
    .option(
      '--copy-to <place>',
      'also send encrypted copies to USER@HOST:/FOLDER, a directory on a mounted disk, or s3:https://SERVER/BUCKET; none turns this off',
    )
    .option('--keep-copies <n>', 'number of off-site copies to keep; default: 30')
    .option('--copy-login-file <file>', 'file with the S3 access key ID and secret, one per line')
    .option('--copy-password-file <file>', 'password of existing off-site copies; default: generate a new one')
    .accessOptions()
    .runs((io, profile: string, options: ScheduleOptions) => scheduleOperation.run(io, profile, options));
}

function addReadingCommands(snapshot: CliCommand): void {
  snapshot
    .command('list')
    .profileArgument()
    .description('list the backups on the hosts, off-site and in this folder, newest first')
    .examples('etcd-wizard snapshot list homelab', 'etcd-wizard snapshot list homelab --from /media/usb')
    .option('--from <place>', FROM_HELP)
    .accessOptions()
    .runs(async (io, profile: string, options: CopyReadOptions) =>
      (await import('./list.ts')).listSnapshots(io, profile, options),
    );
  snapshot
    .command('show')
    .argument('<file>', FILE_HELP)
    .argument('[prefix]', 'key prefix, such as /registry/configmaps/; default: all keys')
    .description('browse the keys in a snapshot and see what has changed since')
    .examples(
      'etcd-wizard snapshot show FILE',
      'etcd-wizard snapshot show FILE /registry/configmaps/',
      'etcd-wizard snapshot show FILE --compare homelab',
    )
    .option('--compare <profile>', 'also show which keys have been deleted or changed in this cluster')
    .option('--passphrase-file <file>', KIT_PASSPHRASE_HELP)
    .option('--from <place>', FROM_HELP)
    .accessOptions()
    .runs(async (io, file: string, prefix: string | undefined, options: ShowOptions) =>
      (await import('./show.ts')).showSnapshot(io, file, prefix, options),
    );
  snapshot
    .command('restore')
    .profileArgument()
    // The file is required, but the command checks that itself, because until 0.1.0 it took no file.
    .argument('[file]', `${FILE_HELP}, or a member’s data directory or db file`)
    .description('restore a snapshot on all members; their current data is moved aside')
    .examples(
      'etcd-wizard snapshot restore homelab ~/backups/FILE',
      'etcd-wizard snapshot restore homelab FILE --over homelab --yes',
    )
    .accessOptions()
    .dryRunOption()
    .option('--over <cluster>', 'cluster name, to confirm replacing the data of a working cluster')
    .advancedOptions()
    .option('--passphrase-file <file>', KIT_PASSPHRASE_HELP)
    .option('--from <place>', FROM_HELP)
    .option('--other-cluster', 'allow a snapshot from another cluster')
    .option('--skip-revocations', 'ignore revocations that only the snapshot lists')
    .option('--new-ca', 'create a self-signed CA if the old one is gone; every client needs new files')
    .repeatableOption('--take-over <host>', 'stop any other etcd on this host and move its data aside')
    .runs(async (io, profile: string, file: string | undefined, options: RestoreOptions) =>
      (await import('./restore/run.ts')).restoreFromFile(io, profile, file, options),
    );
  snapshot
    .command('restore-keys')
    .profileArgument()
    .argument('<file>', FILE_HELP)
    .description('restore selected keys from a snapshot into a running cluster; other keys are not changed')
    .examples(
      'etcd-wizard snapshot restore-keys homelab FILE --key /registry/configmaps/default/settings',
      'etcd-wizard snapshot restore-keys homelab FILE --prefix /registry/configmaps/ --deleted',
    )
    .repeatableOption('--key <key>', 'this key')
    .repeatableOption('--prefix <prefix>', 'all keys with this prefix')
    .option('--deleted', 'only restore deleted keys; keep newer values')
    .dryRunOption()
    .advancedOptions()
    .option('--without-lease', 'include keys whose lease has expired; they are restored without a lease')
    .option('--passphrase-file <file>', KIT_PASSPHRASE_HELP)
    .option('--from <place>', FROM_HELP)
    .accessOptions()
    .runs(async (io, profile: string, file: string, options: RestoreKeysOptions) =>
      (await import('./keys/run.ts')).runRestoreKeys(io, profile, file, options),
    );
}
