import {
  describeAlerts,
  describeBlank,
  FINISH_SETUP,
  listChannels,
} from '../../../components/features/alerts/services.ts';
import { t } from '../../base/language.ts';
import type { MenuTools } from '../../runner/feature.ts';
import { alertsOperation } from './operations.ts';

/** The plain-text menu's entry for alerts: asks for a service and its settings, then runs `notify`. */
export async function notifyWithPrompts({ io, services, prompter }: MenuTools, name: string): Promise<void> {
  const { notify } = (await services.loadProfile(name)).profile;
  const isUnfinished = await services.isUnfinished(name, 'alerts');
  if (notify) prompter.printText(describeAlerts(notify, isUnfinished));
  // A channel is an alert service, such as ntfy or mail, with the fields that it needs.
  const channels = listChannels(name, notify);
  const choices = channels.map(({ service, title, detail }) => ({ value: service as string, label: title, detail }));
  const turnOff = { value: 'off', label: t`Turn off`, detail: t`stop sending alerts` };
  const finish = { value: 'finish', label: FINISH_SETUP.title, detail: FINISH_SETUP.detail };
  const allChoices = notify ? [...choices, turnOff, ...(isUnfinished ? [finish] : [])] : choices;
  const chosen = await prompter.choose(t`Which service should deliver the alerts? < to go back`, allChoices, 'ntfy');
  if (chosen === '<') return;
  // Without options, `notify` applies the saved settings again.
  if (chosen === finish.value) return void (await alertsOperation.run(io, name, {}));
  const channel = channels.find(({ service }) => service === chosen);
  if (channel?.about) prompter.printText(channel.about);
  const values: string[] = [];
  for (const field of channel?.fields ?? []) {
    const hint = field.value ? `[${field.value}]` : `(${describeBlank(field)})`;
    values.push((await prompter.text(`${field.label} ${hint}: `)) || field.value);
  }
  // An answer that is none of the choices is passed on as the value of --to.
  const options = channel?.build(values) ?? (chosen === turnOff.value ? { off: true } : { to: chosen });
  await alertsOperation.run(io, name, options);
}
