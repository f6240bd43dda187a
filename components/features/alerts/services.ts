/**
 * The channels through which the hosts can send alerts, each with the fields of its form. A password or token is asked
 * for later, when the run begins.
 */

import { t } from '../../../src/base/language.ts';
import {
  findService,
  isMailServer,
  type NotifyDestination,
  type NotifyService,
} from '../../../src/profile/notify-services.ts';

export interface ChannelField {
  label: string;
  value: string;
  /** A valid value. Absent for the mail login, which may stay blank. */
  example?: string;
}

export interface Channel {
  service: NotifyService;
  title: string;
  detail: string;
  /** What the user should know while the fields are filled in. */
  about: string;
  fields: ChannelField[];
  /** @param values the typed text of each of `fields`, in the same order */
  build(values: readonly string[]): NotifyDestination;
}

/** @param currentDestination shown in the fields of its service */
export function listChannels(cluster: string, currentDestination?: NotifyDestination): Channel[] {
  const savedService = currentDestination && findService(currentDestination.to);
  const getSavedParts = (service: NotifyService) => (savedService?.service === service ? savedService.parts : []);
  const [ntfyServer, topic] = getSavedParts('ntfy');
  const [matrixServer, room] = getSavedParts('matrix');
  const [address] = getSavedParts('mail');
  const [program] = getSavedParts('command');
  return [
    {
      service: 'ntfy',
      title: t`Phone`,
      detail: t`via the free ntfy app; no account needed`,
      about: t`Subscribe to this topic in the ntfy app. Anyone who knows the name can read it, so the name is hard to guess.`,
      fields: [
        { label: t`Topic`, value: topic ?? `${cluster}-${createSuffix()}`, example: 'homelab-7f3a91c2d05e' },
        { label: t`Server`, value: ntfyServer ?? 'https://ntfy.sh', example: 'https://ntfy.sh' },
      ],
      build: ([name = '', server = '']) => ({ to: `ntfy:${dropFinalSlashes(server)}/${name}` }),
    },
    {
      service: 'mail',
      title: t`Email`,
      detail: t`via your email provider or your own server`,
      about: t`Without a login, the server must accept unauthenticated mail from the hosts. Many providers require an app password.`,
      fields: [
        { label: t`To`, value: address ?? '', example: 'you@example.org' },
        { label: t`Mail server`, value: currentDestination?.server ?? '', example: 'smtps://smtp.example.org' },
        { label: t`Login`, value: currentDestination?.login ?? '' },
      ],
      build: ([to = '', server = '', login = '']) => ({
        to: `mail:${to}`,
        server: server.includes('://') ? dropFinalSlashes(server) : `smtps://${server}`,
        ...(login !== '' && { login }),
      }),
    },
    {
      service: 'matrix',
      title: 'Matrix',
      detail: t`to a room, such as one in Element`,
      about: t`The sending account must be in the room, and the room must be unencrypted. The room ID is in its settings, under Advanced.`,
      fields: [
        { label: t`Server`, value: matrixServer ?? '', example: 'https://matrix.example.org' },
        { label: t`Room`, value: room ?? '', example: '!ROOM:example.org' },
      ],
      build: ([server = '', id = '']) => ({ to: `matrix:${dropFinalSlashes(server)}/${id}` }),
    },
    {
      service: 'webhook',
      title: t`Webhook`,
      detail: t`Slack, Discord, Home Assistant and others`,
      about: '',
      // The webhook's URL is its secret, so it is asked for later.
      fields: [],
      build: () => ({ to: 'webhook' }),
    },
    {
      service: 'command',
      title: t`Custom program`,
      detail: t`run by the hosts for each alert`,
      about: t`It must exist on every host. It runs as root, so only root may have write access.`,
      fields: [{ label: t`Path`, value: program ?? '', example: '/usr/local/bin/tell' }],
      build: ([path = '']) => ({ to: `command:${path}` }),
    },
  ];
}

/** The placeholder of an empty field. */
export const describeBlank = ({ example }: ChannelField): string =>
  example === undefined ? t`leave blank if not required` : t`e.g. ${example}`;

const dropFinalSlashes = (url: string): string => url.replace(/\/+$/, '');

/** A random suffix for an ntfy topic, because anyone who knows a topic's name can read it. */
const createSuffix = (): string => crypto.randomUUID().replaceAll('-', '').slice(0, 12);

/** @returns the first field with an invalid value; undefined if all are valid */
export function findWrongField({ fields, build }: Channel, values: readonly string[]): ChannelField | undefined {
  const { to, server } = build(values);
  // Only email has a `server`, which is the second field of its form.
  if (server !== undefined && !isMailServer(server)) return fields[1];
  if (findService(to) !== undefined) return undefined;
  // To find the invalid field, each value is tested together with the example values of the other fields.
  const isValidField = (index: number) =>
    findService(build(fields.map(({ example = '' }, at) => (at === index ? (values[at] ?? '') : example))).to);
  return fields.find((_, index) => !isValidField(index)) ?? fields[0];
}

/** The profile names the service from the moment the plan is accepted, even if the setup then fails. */
export function describeAlerts(currentDestination: NotifyDestination | undefined, isUnfinished: boolean): string {
  if (currentDestination === undefined)
    return t`The hosts monitor each other and alert you when the cluster needs attention.`;
  return isUnfinished
    ? t`Alerts to ${currentDestination.to} are not working yet: their setup did not finish.`
    : t`Alerts are sent to ${currentDestination.to}.`;
}

export const FINISH_SETUP = { title: t`Finish setup`, detail: t`try again with the same service` };
