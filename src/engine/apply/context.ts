/** Small helpers that all steps use to read the context of their run. */
import { WizardError } from '../../base/errors.ts';
import { t } from '../../base/language.ts';
import type { Transport } from '../../hosts/transport.ts';
import { getBackupRoot } from '../../runtimes/layout.ts';
import type { ApplyContext } from '../options.ts';

/** The `host` name of actions that run on this computer. */
export const CONTROLLER = 'controller';

/** @throws WizardError `connect` when the host has no open connection */
export function getTransport(context: Pick<ApplyContext, 'transports'>, host: string): Transport {
  const transport = context.transports.get(host);
  if (transport === undefined) throw new WizardError('connect', t`${host} is not connected.`, { host });
  return transport;
}

/** Where this run keeps the files that it replaces on a host. */
export const getBackupFolder = ({ profile, stamp }: ApplyContext): string => `${getBackupRoot(profile)}/${stamp}`;
