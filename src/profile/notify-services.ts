/** Alert services, as the profile names them. Keep this module light: the app's menus load it. */

const SERVER = String.raw`https?:\/\/[A-Za-z0-9.-]+(?::\d+)?|https?:\/\/\[[0-9a-f:]+\](?::\d+)?`;
const ADDRESS = `[A-Za-z0-9._%+=-]+@[A-Za-z0-9.-]+`;

/** The syntax of `notify.to` for each service. The groups capture its parts, such as the server and the topic. */
const SERVICES = {
  ntfy: new RegExp(`^ntfy:(${SERVER})/([A-Za-z0-9_-]{1,64})$`),
  matrix: new RegExp(`^matrix:(${SERVER})/(![A-Za-z0-9._~:=/+-]+)$`),
  mail: new RegExp(`^mail:(${ADDRESS})$`),
  webhook: /^webhook$/,
  command: /^command:((?:\/[A-Za-z0-9_@+-][A-Za-z0-9_.@+-]*)+)$/,
} as const;
export type NotifyService = keyof typeof SERVICES;

/** Where the hosts send alerts. */
export interface NotifyDestination {
  to: string;
  /** Mail server. */
  server?: string | undefined;
  login?: string | undefined;
}

export const isMailServer = (text: string): boolean =>
  /^smtps?:\/\/(?:[A-Za-z0-9.-]+|\[[0-9a-f:]+\])(?::\d+)?$/.test(text);

export function findService(to: string): { service: NotifyService; parts: string[] } | undefined {
  for (const [service, form] of Object.entries(SERVICES)) {
    const found = form.exec(to);
    if (found) return { service: service as NotifyService, parts: found.slice(1) };
  }
  return undefined;
}

/** The variables for the alert script on the hosts. Those that the service does not use are empty. */
export function toNotifyVariables({ to, server = '', login = '' }: NotifyDestination): Record<string, string> {
  const { service, parts } = findService(to) ?? { service: 'webhook', parts: [] };
  // The groups of the service's pattern in SERVICES: server and topic or room, or only the recipient or the program.
  const [first = '', second = ''] = parts;
  const serviceVariables = {
    ntfy: { url: first, topic: second },
    matrix: { url: `${first}/_matrix/client/v3/rooms/${encodeURIComponent(second)}/send/m.room.message` },
    mail: {
      url: server,
      to: first,
      // Most servers accept only the login's own address as the sender.
      from: login.includes('@') ? login : first,
      login,
      // Options of curl. Without a password to protect, encryption is opportunistic, as between mail servers.
      encryption: login !== '' || server.startsWith('smtps:') ? '--ssl-reqd' : '--ssl -k',
    },
    webhook: {},
    command: { program: first },
  }[service];
  return { service, url: '', topic: '', to: '', from: '', login: '', encryption: '', program: '', ...serviceVariables };
}

/** The inverse of {@link toNotifyVariables}. @returns undefined if the variables are invalid */
export function parseNotifyVariables({
  service,
  url = '',
  login,
  ...serviceVariables
}: Record<string, string | undefined>): NotifyDestination | undefined {
  const [, server, room = ''] = /^(.*)\/_matrix\/client\/v3\/rooms\/([^/]+)\//.exec(url) ?? [];
  const to = {
    ntfy: `ntfy:${url}/${serviceVariables.topic}`,
    matrix: `matrix:${server}/${decodeURIComponent(room)}`,
    mail: `mail:${serviceVariables.to}`,
    webhook: 'webhook',
    command: `command:${serviceVariables.program}`,
  }[service ?? ''];
  if (to === undefined || findService(to) === undefined) return undefined;
  return service === 'mail' ? { to, server: url, ...(login && { login }) } : { to };
}

/**
 * Whether two destinations have the same service and server, so that one's secret may be sent to the other. Topics,
 * rooms and recipients may differ.
 */
export function isSameServer(one: NotifyDestination | undefined, other: NotifyDestination): boolean {
  const identify = ({ to, server }: NotifyDestination) => {
    const { service, parts = [] } = findService(to) ?? {};
    return `${service} ${service === 'mail' ? server : parts[0]}`;
  };
  return one !== undefined && identify(one) === identify(other);
}

/**
 * Whether a secret is safe in curl's configuration file on the hosts, where a line break would begin another option. A
 * webhook's secret is its URL.
 */
export const isValidSecret = ({ to }: Pick<NotifyDestination, 'to'>, secret: string): boolean =>
  to === 'webhook' ? /^https?:\/\/[^\s"\\]+$/.test(secret) && URL.canParse(secret) : !/\p{Cc}/u.test(secret);

/** Whether the URL is plain http to another machine, so that a token sent to it can be read on the network. */
export const isUnencrypted = (url: string): boolean =>
  /^http:\/\/(?!(?:localhost|127(?:\.\d+){3}|\[::1\])(?:[:/]|$))/.test(url);

/**
 * Whether the service needs a password or token. For ntfy the answer is `maybe`, since only the user knows whether the
 * topic is protected.
 */
export function needsSecret(settings: Pick<NotifyDestination, 'to' | 'login'>): 'yes' | 'maybe' | 'no' {
  const service = findService(settings.to)?.service;
  if (service === 'ntfy') return 'maybe';
  return service === 'command' || (service === 'mail' && settings.login === undefined) ? 'no' : 'yes';
}
