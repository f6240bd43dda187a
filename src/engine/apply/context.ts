import { WizardError } from '../../base/errors.ts';
import { t } from '../../base/language.ts';
import type { Transport } from '../../hosts/transport.ts';
import type { ApplyContext } from '../options.ts';

/** The host of actions on this machine. */
export const CONTROLLER = 'controller';

/** @throws WizardError `connect` when the host has no open connection */
export function getTransport(context: Pick<ApplyContext, 'transports'>, host: string): Transport {
  const transport = context.transports.get(host);
  if (transport === undefined) throw new WizardError('connect', t`${host} is not connected.`, { host });
  return transport;
}
