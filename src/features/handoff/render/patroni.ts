/**
 * Renders the `etcd3` section that makes Patroni use this cluster as its store, for `handoff patroni`, with notes for the user.
 */

import { stringify } from 'yaml';
import { WizardError } from '../../../base/errors.ts';
import { t } from '../../../base/language.ts';
import { describePatroniLockout } from '../../../plan/allowed-names.ts';
import type { HandoffInput, Rendered } from '../../../profile/handoffs.ts';
import type { Profile } from '../../../profile/schema.ts';
import { getInstallPlace, listFileNotes } from './places.ts';

/** @throws WizardError `preflight` if no settings can make Patroni work with this cluster */
export function assertPatroniCanConnect({ ca }: Profile, profileArg: string): void {
  // With `allowedNames.client`, etcd accepts only client certificates that have one of these names.
  if (ca.allowedNames.client === undefined) return;
  const { what, why, remedy } = describePatroniLockout(profileArg);
  throw new WizardError('preflight', what, { why, next: remedy });
}

export const getSectionFile = ({ name }: Profile): string => `/etc/patroni/etcd-${name}/etcd3.yml`;

export function renderPatroni(input: HandoffInput<'patroni'>): Rendered {
  const { endpoints, profile, version, client, password } = input;
  const { files } = getInstallPlace('patroni', profile.name);
  const { ca, cert, key } = files;
  const etcd3 = {
    // Patroni takes no URLs here.
    hosts: endpoints.map((url) => new URL(url).host),
    protocol: 'https',
    cacert: ca,
    cert,
    key,
    // A login as an etcd user is harmless while etcd's authentication is off.
    ...(password && { username: client }),
  };
  const render = (section: object) => stringify({ etcd3: section }, { lineWidth: 0 });
  const path = getSectionFile(profile);
  return {
    // The printed section omits the password. Only the file for the hosts has it.
    content: render(etcd3).trimEnd(),
    ...(password?.text && { file: { path, content: render({ ...etcd3, password: password.text }), isSecret: true } }),
    notes: [
      t`On every PostgreSQL host, add this to the Patroni configuration, replacing the section for any other store (etcd, consul, zookeeper).`,
      t`On Debian, edit /etc/patroni/VERSION-NAME.yml after pg_createconfig_patroni has created it: that tool fails if dcs.yml contains paths.`,
      t`Patroni uses these hosts to discover the members’ advertised addresses and then connects to those, so all of them must be reachable.`,
      t`Patroni writes constantly and never compacts old revisions. Members set up by etcd-wizard compact them automatically after an hour; others need --auto-compaction-retention=1h.`,
      // Patroni needs etcd's gRPC gateway. It is on by default, except in etcd 3.4 with a configuration file.
      ...(version?.startsWith('3.4.')
        ? [t`Members under OpenRC run etcd 3.4, so they need "enable-grpc-gateway: true" under etcd.extraArgs.`]
        : []),
      // With authentication on, the gateway rejects certificates that have a common name. Patroni keeps its connections, with
      // the old certificate, until it restarts.
      ...(password
        ? [
            describePassword(input, password),
            t`Restart Patroni with it before you restrict clients (access in the profile).`,
          ]
        : [
            t`To restrict clients with etcd users, Patroni needs a certificate without a common name: set anonymous: true next to commonName: ${client} under certificates.clients, run a replay, then run this again.`,
          ]),
      ...listFileNotes('patroni', input),
    ],
  };
}

function describePassword(
  { profile, client, isInstalled }: HandoffInput<'patroni'>,
  password: NonNullable<HandoffInput['password']>,
): string {
  const path = getSectionFile(profile);
  if (isInstalled)
    return t`Use the copy of this section in ${path} on those hosts, which includes the password of etcd user ${client}.`;
  if (password.text === undefined)
    return t`This computer has no password for etcd user ${client}. --install keeps the one in ${path} on those hosts, or creates one. To use your own, write it to ${password.path}.`;
  return t`This output omits the password of etcd user ${client}, which is in ${password.path} on this computer. --install copies the complete section to ${path}.`;
}
