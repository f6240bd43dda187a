/** Checks of members under OpenRC. */

import { formatList } from '../../base/format.ts';
import { t } from '../../base/language.ts';
import { ALLOWED_NAME_FLAGS } from '../../etcd/config.ts';
import { findFlagProblem } from '../../etcd/versions.ts';
import { findValueProblem, findYamlProblem } from '../../etcd/yaml.ts';
import { GUARDED_PORTS } from '../allowed-names.ts';
import { stop } from '../finding.ts';
import type { Check } from './check.ts';

/** In kubeadm's layout keys belong to root. systemd gives etcd the capability to read them; not every OpenRC can. */
export const checkOpenrcLayout: Check = ({ hosts }) => {
  const views = hosts.filter(({ layout }) => layout.kind === 'openrc' && layout.keyFile.owner === 'root');
  if (views.length === 0) return [];
  return stop('openrc-layout', views, {
    what: t`On ${formatList(views)} etcd could not read keys in kubeadm’s layout.`,
    why: t`There they belong to root alone; under OpenRC etcd runs as the user etcd, without a capability to read them.`,
    remedy: [t`Set certificates.directory to another folder, such as /etc/etcd/ssl.`],
  });
};

/** etcd silently ignores unknown keys of its configuration file. */
export const checkYamlFlags: Check = ({ input: { profile }, hosts }) =>
  hosts
    .filter(({ layout }) => layout.kind === 'openrc')
    .flatMap((view) => {
      const { name, version } = view;
      if (version === undefined) return [];
      const asked = [
        ...Object.entries(profile.etcd.extraArgs).map(
          ([flag, value]) => [`etcd.extraArgs.${flag}`, flag, `${value}`] as const,
        ),
        ...GUARDED_PORTS.flatMap((port) => {
          const name = profile.ca.allowedNames[port];
          return name === undefined ? [] : [[`ca.allowedNames.${port}`, ALLOWED_NAME_FLAGS[port], name] as const];
        }),
      ];
      return asked.flatMap(([field, flag, value]) => {
        // Unknown flags and invalid values have a finding that covers all hosts.
        const known = findFlagProblem(flag, version) === undefined && findValueProblem(flag, value) === undefined;
        const problem = known ? findYamlProblem(flag, value, version) : undefined;
        if (problem === undefined) return [];
        return stop('yaml-flag', [name], {
          what: t`etcd ${version} on ${name} would not take ${field} from its configuration file.`,
          why: t`${problem}. etcd itself would go on without it, or end.`,
          remedy: [t`Correct it in the profile, or leave it out.`],
        });
      });
    });
