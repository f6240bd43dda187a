/**
 * Renders the settings that make K3s use this etcd as its datastore, for `handoff k3s`: as config.yaml, environment variables or
 * flags.
 */

import { stringify } from 'yaml';
import { t } from '../../../base/language.ts';
import { quote } from '../../../base/quote.ts';
import type { HandoffInput, Rendered } from '../../../profile/handoffs.ts';
import { getInstallPlace, listFileNotes } from './places.ts';

export function renderK3s(input: HandoffInput<'k3s'>): Rendered {
  const { files } = getInstallPlace('k3s', input.profile.name);
  const settings = {
    'datastore-endpoint': input.endpoints.join(','),
    'datastore-cafile': files.ca,
    'datastore-certfile': files.cert,
    'datastore-keyfile': files.key,
  };
  const entries = Object.entries(settings);
  // For each format: its text, and what to do with it.
  const [content, instruction] = {
    config: [
      stringify(settings, { lineWidth: 0 }).trimEnd(),
      t`On every K3s server, add this to /etc/rancher/k3s/config.yaml (root, 0600) before K3s starts.`,
    ],
    // Both systemd's EnvironmentFile and a shell can read this format. K3s's installer, which also upgrades it, rewrites the
    // service's environment file from the shell's variables. If they are not set then, K3s would start on an empty database.
    env: [
      entries.map(([name, value]) => `K3S_${name.toUpperCase().replaceAll('-', '_')}='${value}'`).join('\n'),
      t`On every K3s server, save this as /etc/rancher/k3s/etcd.env. Run "set -a; . /etc/rancher/k3s/etcd.env" before every run of the K3s installer, including upgrades, or K3s starts with no data. --format config avoids this step.`,
    ],
    flags: [
      ['k3s server', ...entries.map(([name, value]) => `--${name}=${quote(value)}`)].join(' \\\n  '),
      t`Use on every K3s server. All users can see flags in the process list, but none of these is secret.`,
    ],
  }[input.format] as [string, string];
  return {
    content,
    notes: [
      instruction,
      t`This is for a new K3s. Existing data in SQLite or embedded etcd is not moved.`,
      t`Use the same --token on all servers and do not set --server (K3S_URL): they find each other through this etcd.`,
      t`On a Raspberry Pi, add "cgroup_memory=1 cgroup_enable=memory" to the single line in /boot/firmware/cmdline.txt.`,
      ...listFileNotes('k3s', input),
    ],
  };
}
