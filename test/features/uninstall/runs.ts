import type { Runs } from '../../support/fake-cluster.ts';

export const runs: Runs = (cluster) => ({
  'uninstall while a host is off': [
    () => {
      cluster.hosts.pi3.refusesLogins = true;
    },
    'uninstall lab --confirm lab --yes',
    () => {
      cluster.hosts.pi3.refusesLogins = false;
    },
    'uninstall lab --yes',
  ],
  uninstall: ['uninstall lab --yes', 'uninstall lab --confirm other --yes', 'uninstall lab --confirm lab --yes'],
});
