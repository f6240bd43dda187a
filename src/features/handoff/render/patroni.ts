/** Patroni with this etcd as the place where its PostgreSQL cluster keeps the leader. */

import { stringify } from 'yaml';
import { t } from '../../../base/language.ts';
import type { HandoffInput, Rendered } from '../../../profile/handoffs.ts';
import { getInstallPlace, listFileNotes } from './places.ts';

export function renderPatroni(input: HandoffInput<'patroni'>): Rendered {
  const { endpoints, profile, version, client, password, isInstalled } = input;
  const { files, folders } = getInstallPlace('patroni', profile.name);
  const { ca, cert, key } = files;
  const etcd3 = {
    // Patroni takes no URLs here.
    hosts: endpoints.map((url) => new URL(url).host),
    protocol: 'https',
    cacert: ca,
    cert,
    key,
    // Without etcd's users it changes nothing.
    ...(password && { username: client }),
  };
  const render = (section: object) => stringify({ etcd3: section }, { lineWidth: 0 });
  const path = `${folders[0]?.path}/etcd3.yml`;
  return {
    content: render(etcd3).trimEnd(),
    ...(password && { file: { path, content: render({ ...etcd3, password: password.text }), isSecret: true } }),
    notes: [
      t`On every PostgreSQL host: for Patroni’s configuration, in place of its section for another store (etcd, consul, zookeeper).`,
      t`On Debian that is /etc/patroni/VERSION-NAME.yml, once pg_createconfig_patroni has written it: that program fails if dcs.yml has paths.`,
      t`From these hosts Patroni learns the addresses that the members advertise, and uses those: all of them must be reachable.`,
      t`Patroni writes all the time and never deletes former values. Members of etcd-wizard do that by themselves after an hour; others need --auto-compaction-retention=1h.`,
      // On by default, except in 3.4 with a configuration file.
      ...(version?.startsWith('3.4.')
        ? [t`Members under OpenRC need "enable-grpc-gateway: true" under etcd.extraArgs, as they have etcd 3.4.`]
        : []),
      // The gateway answers 400 to them then. Patroni keeps its connections, with the old certificate, until it restarts.
      ...(password
        ? [
            isInstalled
              ? t`Use this section as it is in ${path} on those hosts: there it has the password of etcd’s user ${client}.`
              : t`It lacks the password of etcd’s user ${client}, which is in ${password.path} on this computer. --install copies the whole section to ${path}.`,
            t`Restart Patroni with it before you limit clients (access in the profile).`,
          ]
        : [
            t`etcd’s own users, which limit clients, need a certificate without a common name for Patroni: set anonymous: true beside commonName: ${client} under certificates.clients, replay, and run this again.`,
          ]),
      ...listFileNotes('patroni', input),
    ],
  };
}
