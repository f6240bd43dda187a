/** The command line of `snapshot`. */

import type { CliCommand } from '../../runner/cli-command.ts';
import type { CopyReadOptions } from './copies/read.ts';
import type { RestoreKeysOptions } from './keys/run.ts';
import { scheduleOperation } from './operations.ts';
import type { RestoreOptions } from './restore/run.ts';
import type { PackOptions, SaveOptions } from './save.ts';
import type { ScheduleOptions } from './schedule/run.ts';
import type { ShowOptions } from './show.ts';

const FROM = 'where the copies are now, as for --copy-to; default: where the hosts put them';

export function defineSnapshotCommands(snapshot: CliCommand): void {
  snapshot
    .description('save the data of a cluster into a file that is known to restore, and bring it back')
    .examples(
      'etcd-wizard snapshot save homelab --to ~/backups',
      'etcd-wizard snapshot restore homelab ~/backups/FILE',
      'etcd-wizard snapshot schedule homelab --every 1d --keep 7',
    );
  addSavingCommands(snapshot);
  addReadingCommands(snapshot);
}

function addSavingCommands(snapshot: CliCommand): void {
  snapshot
    .command('save')
    .profileArgument()
    .description('save the data of a running cluster into a file, and try out whether that can be restored')
    .examples(
      'etcd-wizard snapshot save homelab',
      'etcd-wizard snapshot save homelab --to ~/backups',
      'etcd-wizard snapshot save homelab --to ~/backups --with-state',
    )
    .option('--to <dir>', 'folder for the file; default: the present one')
    .option('--with-state', 'also pack the profile, the CA and the client certificates beside it; under a passphrase')
    .option('--passphrase-file <file>', 'that passphrase; default: it is asked for')
    .accessOptions()
    .runs(async (io, profile: string, options: SaveOptions & PackOptions) =>
      (await import('./save.ts')).saveToFile(io, profile, options),
    );
  snapshot
    .command('schedule')
    .profileArgument()
    .description('have each host save the data by itself, from now on')
    .examples(
      'etcd-wizard snapshot schedule homelab',
      'etcd-wizard snapshot schedule homelab --every 6h --keep 20',
      'etcd-wizard snapshot schedule homelab --copy-to backup@nas.home:/srv/etcd',
      'etcd-wizard snapshot schedule homelab --copy-to s3:https://s3.example.org/BUCKET --copy-login-file FILE',
      'etcd-wizard snapshot schedule homelab --off',
    )
    .option('--every <time>', 'hours or days, such as 6h; default: 1d')
    .option('--keep <n>', 'how many each host keeps; default: 7')
    .option('--directory <dir>', 'folder on the hosts, best on a disk of its own; default: /var/backups/etcd-snapshots')
    .option(
      '--copy-to <place>',
      'also copy them, encrypted, to USER@HOST:/FOLDER, the folder of a mounted disk, or s3:https://SERVER/BUCKET; none ends it',
    )
    .option('--keep-copies <n>', 'how many copies are kept there; default: 30')
    .option('--copy-login-file <file>', 'file with the access key for S3, its ID and its secret on a line each')
    .option('--copy-password-file <file>', 'password of copies that are there already; default: a new one is made')
    .option('--off', 'end it; what is saved stays')
    .dryRunOption()
    .accessOptions()
    .runs((io, profile: string, options: ScheduleOptions) => scheduleOperation.run(io, profile, options));
}

function addReadingCommands(snapshot: CliCommand): void {
  snapshot
    .command('list')
    .profileArgument()
    .description('show the newest snapshot that each host has saved by itself, and the copies elsewhere')
    .examples('etcd-wizard snapshot list homelab', 'etcd-wizard snapshot list homelab --from /media/usb')
    .option('--from <place>', FROM)
    .accessOptions()
    .runs(async (io, profile: string, options: CopyReadOptions) =>
      (await import('./list.ts')).listSnapshots(io, profile, options),
    );
  snapshot
    .command('show')
    .argument('<file>', 'the snapshot')
    .argument('[prefix]', 'how the keys begin, such as /registry/configmaps/; default: all')
    .description('show the keys in a snapshot, like a folder, and what became of them since')
    .examples(
      'etcd-wizard snapshot show FILE',
      'etcd-wizard snapshot show FILE /registry/configmaps/',
      'etcd-wizard snapshot show FILE --compare homelab',
    )
    .option('--compare <profile>', 'also show which of them are deleted or changed in this cluster')
    .runs(async (io, file: string, prefix: string | undefined, options: ShowOptions) =>
      (await import('./show.ts')).showSnapshot(io, file, prefix, options),
    );
  snapshot
    .command('restore')
    .profileArgument()
    // Optional for the parser only: until 0.1.0 the command took none.
    .argument('[file]', 'the snapshot, or the name of a copy elsewhere, which is fetched first')
    .description('give all members the data of a snapshot; what they have now is moved aside')
    .examples(
      'etcd-wizard snapshot restore homelab homelab-20261220T143000Z-r1234-0a1b2c3d4e5f.db',
      'etcd-wizard snapshot restore homelab FILE --over homelab --yes',
    )
    .accessOptions()
    .option('--from <place>', FROM)
    .dryRunOption()
    .option('--over <cluster>', 'name of the cluster, to replace its data while it works')
    .option('--other-cluster', 'the snapshot may be one of another cluster')
    .repeatableOption('--take-over <host>', 'move aside another etcd, or its data, found on this host')
    .runs(async (io, profile: string, file: string | undefined, options: RestoreOptions) =>
      (await import('./restore/run.ts')).restoreFromFile(io, profile, file, options),
    );
  snapshot
    .command('restore-keys')
    .profileArgument()
    .argument('<file>', 'the snapshot')
    .description('bring chosen keys of a snapshot back into a running cluster; all others stay as they are')
    .examples(
      'etcd-wizard snapshot restore-keys homelab FILE --key /registry/configmaps/default/settings',
      'etcd-wizard snapshot restore-keys homelab FILE --prefix /registry/configmaps/ --deleted',
    )
    .repeatableOption('--key <key>', 'this key')
    .repeatableOption('--prefix <prefix>', 'all keys that begin so')
    .option('--deleted', 'only those that the cluster no longer has; later values stay')
    .option('--without-lease', 'also keys whose lease has ended; they stay until you delete them')
    .dryRunOption()
    .runs(async (io, profile: string, file: string, options: RestoreKeysOptions) =>
      (await import('./keys/run.ts')).runRestoreKeys(io, profile, file, options),
    );
}
