/** What the app's certificate pages call. */
import type { AppServices } from '../../../components/services.ts';
import type { CommandIo } from '../../frontends/io.ts';
import { expandHome } from '../../state/paths.ts';

type CertificateServices = Pick<
  AppServices,
  | 'listCertificates'
  | 'findClientFolders'
  | 'exportClient'
  | 'saveReminder'
  | 'setUpTimer'
  | 'removeTimer'
  | 'importCertificates'
>;

export const createCertificateServices = (io: CommandIo): CertificateServices => ({
  listCertificates: async (name, hostAccess) =>
    (await import('./certificate-facts.ts')).listCertificates(io, name, hostAccess),
  findClientFolders: async (name) => (await import('./certificate-facts.ts')).findClientFolders(io, name),
  async exportClient(name, client, folder, replace) {
    const { writeBundle } = await import('./run.ts');
    return writeBundle(io, name, { client, out: expandHome(folder), force: replace });
  },
  saveReminder: async (name, file, replace, rows) =>
    (await import('./certificate-facts.ts')).saveReminder(io, name, expandHome(file), replace, rows),
  setUpTimer: async (name) => (await import('./timer.ts')).setUpChosenTimer(io, name),
  async removeTimer(name) {
    const { describeRemoval, removeTimer } = await import('./timer.ts');
    return [describeRemoval(await removeTimer(io, name), name)];
  },
  async importCertificates(name, files) {
    const [{ importCertificates }, { splitPaths }] = await Promise.all([
      import('./requests.ts'),
      import('../adopt/adoption.ts'),
    ]);
    const paths = splitPaths(files).map((path) => expandHome(path, io.environment.HOME));
    // The command's output is discarded, because the page itself shows which certificates are still missing.
    await importCertificates({ ...io, out: () => {} }, name, paths);
  },
});
