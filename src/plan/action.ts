import type { Action, ActionKind, ActionOf } from './types.ts';

type Fields<K extends ActionKind> = Omit<ActionOf<K>, 'id' | 'host' | 'kind' | 'commands'> &
  Partial<Pick<ActionOf<K>, 'id' | 'commands'>>;

/**
 * Builds one action, in a list so that callers can spread it. The default id is "KIND:HOST"; pass an `id` if a host may
 * have several actions of that kind.
 */
export const planAction = <K extends ActionKind>(kind: K, host: string, fields: Fields<K>): Action[] => [
  { id: `${kind}:${host}`, host, kind, commands: [], ...fields } as unknown as Action,
];
