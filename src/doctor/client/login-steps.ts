/** What the user has to do for a client that needs an etcd user and password. The doctor never handles a password. */

import { t } from '../../base/language.ts';
import type { ClientProgram } from './types.ts';

/** By program id: the names of its login settings, and the key prefix that it uses by default. */
const LOGINS: Partial<Record<string, { user: string; password: string; prefix: string }>> = {
  patroni: { user: 'etcd3.username', password: 'etcd3.password', prefix: '/service/' },
};

export function describeLoginSteps({ id, name }: ClientProgram): { words: string; adminCommands: string[] } {
  const login = LOGINS[id];
  if (login === undefined)
    return {
      words: `${t`Configure ${name} with an etcd username and password.`} ${t`etcd’s administrator creates them:`}`,
      adminCommands: ['etcdctl user add NAME', 'etcdctl user grant-role NAME ROLE'],
    };
  // The suffix avoids the program's own name: that user often exists for its certificate, created with --no-password.
  const user = `${id}-login`;
  return {
    words: t`As etcd’s administrator, create the user ${user} with access to the namespace of ${name} (default: ${login.prefix}). Set its name as ${login.user} and its password as ${login.password}, and restart ${name}.`,
    adminCommands: [
      `etcdctl role add ${user}`,
      `etcdctl role grant-permission ${user} --prefix readwrite ${login.prefix}`,
      `etcdctl user add ${user}`,
      `etcdctl user grant-role ${user} ${user}`,
    ],
  };
}
