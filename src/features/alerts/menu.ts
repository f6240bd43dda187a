import { listWays } from '../../../components/features/alerts/services.ts';
import { t } from '../../base/language.ts';
import type { MenuTools } from '../../runner/feature.ts';
import { alertsOperation } from './operations.ts';

/** Runs `notify` with a service that is chosen. */
export async function notifyWithPrompts({ io, services, prompter }: MenuTools, name: string): Promise<void> {
  const { notify } = (await services.loadProfile(name)).profile;
  if (notify) prompter.print(t`Alerts are sent to ${notify.to}.`);
  const ways = listWays(name, notify);
  const choices = ways.map(({ service, title, detail }) => ({ value: service as string, label: title, detail }));
  const end = { value: 'off', label: t`Turn off`, detail: t`stop sending alerts` };
  const all = notify ? [...choices, end] : choices;
  const chosen = await prompter.choose(t`Which service should deliver the alerts? < to go back`, all, 'ntfy');
  if (chosen === '<') return;
  const way = ways.find(({ service }) => service === chosen);
  if (way?.about) prompter.printText(way.about);
  const values: string[] = [];
  for (const { label, value, placeholder } of way?.fields ?? [])
    values.push((await prompter.text(`${label} ${value ? `[${value}]` : `(${placeholder})`}: `)) || value);
  // Anything else is read as the command reads it.
  const options = way?.build(values) ?? (chosen === end.value ? { off: true } : { to: chosen });
  await alertsOperation.run(io, name, options);
}
