import type { PlainWizardOptions } from './wizard-options.ts';

/**
 * Adapts the plain-text wizard to answers from a pipe. Scripts answer by position, so they must keep getting the
 * questions and defaults of the first release. Questions check `context.isPiped`, and the connection test here drops
 * every result that would add a question or change a default.
 */
// Without `listFailed`, the wizard does not ask about hosts whose connection test failed.
export const adaptToPipe = ({ listFailed: _listFailed, ...options }: PlainWizardOptions): PlainWizardOptions => ({
  ...options,
  context: { ...options.context, isPiped: true },
  // CA files are not checked at their question: after a rejection, the script's next line would be read as the path.
  checkCaAnswer: undefined,
  async probeHost(host) {
    const { lines, ca, arch, addresses } = await options.probeHost(host);
    return { lines, ...(ca && { ca }), ...(arch && { arch }), ...(addresses && { addresses }) };
  },
});
