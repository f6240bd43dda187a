/** What the plain-text wizard starts from, and the checks it can run. */
import type { AppServices } from '../../../components/services.ts';
import type { FailedHost } from '../../wizard/failed-hosts.ts';
import type { Answers, HostAnswer, WizardContext, WizardDraft } from '../../wizard/types.ts';

export interface PlainWizardOptions
  extends Pick<
    AppServices,
    | 'saveDraft'
    | 'findImportableHosts'
    | 'readHostFile'
    | 'resolveNames'
    | 'inspectCa'
    | 'checkCaAnswer'
    | 'checkDownload'
  > {
  context: WizardContext;
  /** Name of the saved cluster whose settings are edited. */
  settingsOf?: string;
  /** An unfinished wizard that the user may continue. With `settingsOf`, the saved settings. */
  draft?: WizardDraft;
  /** Answers from flags or a file; the wizard continues from there. */
  preset?: WizardDraft;
  /** Connection test of a new host: the lines to print, whether it rejected the login, and the facts to store. */
  probeHost(
    host: HostAnswer,
  ): Promise<
    { lines: string[]; refusesLogin?: boolean | undefined } & Pick<
      HostAnswer,
      'ca' | 'arch' | 'addresses' | 'etcd' | 'hasDataDisk' | 'member'
    >
  >;
  /** The hosts that this run has not tested yet, such as those from flags or a draft. */
  listUntested?(hosts: readonly HostAnswer[]): HostAnswer[];
  /** The hosts whose last connection test failed. */
  listFailed(hosts: readonly HostAnswer[]): FailedHost[];
  /** Tests the chosen CA. @returns the lines to print */
  checkCa(answers: Answers): Promise<string[]>;
}
