/** Variables that a client gets from outside the files that were read. It may work with them, so no failure is a finding. */

import { t } from '../../../base/language.ts';
import type { ClientLaunch, ClientShell } from '../../client/evidence.ts';
import type { ClientConfig } from '../../client/types.ts';
import { findScriptUser } from './context.ts';
import type { ClientHost } from './host.ts';

const SETS_VARIABLE = /^[ \t]*(?:export )?ETCDCTL_(?:ENDPOINTS|CACERT|CERT|KEY)=/m;
const HAS_NO_LOGIN = /\.service(?:$|\.d\/)|\/cron/;
const IN_HOME = ['.profile', '.bash_profile', '.bashrc', '.zshrc'];

/** sudo and containers do not pass the variables on. */
const mayInherit = ({ program, endpoints, user, mayHaveOwnNetwork }: ClientConfig): boolean =>
  program.id === 'etcdctl' && endpoints.some(({ isDefault }) => isDefault) && !user && !mayHaveOwnNetwork;

async function findLoginFile(
  host: ClientHost,
  file: string | undefined,
  shell?: ClientShell,
): Promise<string | undefined> {
  const home = await host.findValue(`~${await findScriptUser(host, file, shell)}`);
  const shared = (await host.listFolder('/etc/profile.d')).filter((path) => /etcd/.test(path)).slice(0, 5);
  const paths = [...shared, '/etc/environment', ...(home ? IN_HOME.map((name) => `${home}/${name}`) : [])];
  for (const path of paths.filter((each) => each !== file))
    if (SETS_VARIABLE.test((await host.readText(path)).text ?? '')) return path;
  return undefined;
}

/** etcdctl would refuse the flags that a repair adds beside them. On this computer, the reader has the variables themselves. */
export async function doubtLoginVariables(
  host: ClientHost,
  configs: ClientConfig[],
  file: string | undefined,
  shell?: ClientShell,
) {
  if (host.name === undefined || HAS_NO_LOGIN.test(file ?? '') || !configs.some(mayInherit)) return configs;
  const path = await findLoginFile(host, file, shell);
  if (path === undefined) return configs;
  const gap = t`${path} sets etcdctl’s variables, but only in a login shell. Test that file with --client, and set them in scripts that run without a login.`;
  return configs.map((config) => (mayInherit(config) ? addDoubt(config, gap) : config));
}

export function doubtLaunchVariables(config: ClientConfig, launch: ClientLaunch | undefined): ClientConfig {
  if (launch === undefined) return config;
  const { name, path, variables } = launch;
  const variable = variables.find((each) => config.unreadVariables?.includes(each));
  const hasLogin = variables.some((each) => config.loginVariables?.includes(each));
  if (variable === undefined) return hasLogin ? { ...config, hasLogin } : config;
  const gap =
    path === undefined
      ? t`${name} runs with ${variable}, which this file does not show. Test the script that starts it instead.`
      : t`${name} sets ${variable}, which this file does not show. Test ${path} instead.`;
  return addDoubt(config, gap);
}

function addDoubt(config: ClientConfig, gap: string): ClientConfig {
  const { doubts = [], unchecked = [] } = config;
  return { ...config, doubts: [...doubts, 'everything'], unchecked: [gap, ...unchecked] };
}
