import type { PlainWizardOptions } from './wizard-options.ts';

/**
 * Adapts the plain-text wizard to answers from a pipe. Scripts answer by position, so they must keep getting the
 * questions of the first release. Questions check `context.isPiped`, and the connection test here drops
 * every result that would add a question or rename a member.
 */
// Without `listFailed`, the wizard does not ask about hosts whose connection test failed.
export const adaptToPipe = ({ listFailed: _listFailed, ...options }: PlainWizardOptions): PlainWizardOptions => ({
  ...options,
  context: { ...options.context, isPiped: true },
  // CA files are not checked at their question: after a rejection, the script's next line would be read as the path.
  checkCaAnswer: undefined,
  async probeHost(host) {
    const { lines, ca, arch, addresses, etcd, hasDataDisk, member } = await options.probeHost(host);
    return { lines, ca, arch, addresses, etcd, hasDataDisk, member };
  },
});
