import type { Break } from '../clusters/break.ts';

/** As `doctor --ssh` sees a cluster whose settings are flags in a unit. */
export const withoutProfile: Break = ({ evidence }) => {
  evidence.source = 'endpoints';
  for (const member of evidence.members) {
    const place = { path: '/etc/etcd.service', separator: '=', quote: '' };
    const places = Object.fromEntries(
      member.settings.map(({ flag, value }) => [flag, { ...place, name: `--${flag}`, value }]),
    );
    // Some cases give only the facts that their own check reads.
    if (member.facts) member.facts = Object.assign({ hostname: member.name, etcdProcesses: [] }, member.facts);
    member.login = { address: member.name, ssh: {} };
    member.resources = { nearby: [], tools: { curl: '/usr/bin/curl' }, peers: [], places };
  }
};
