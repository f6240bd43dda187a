import { PORTS, type Runs } from '../../support/fake-cluster.ts';

export const runs: Runs = (cluster) => ({
  'member add': [() => cluster.addHost('pi4'), 'member add lab pi4 --yes --accept-new-host-keys'],
  'member remove': ['member remove lab pi1 --yes', 'member remove lab pi9 --yes'],
  'member replace': [() => cluster.lose('pi2'), 'replay lab --yes', 'member replace lab pi2 --yes'],
  'member update': [
    () => cluster.edit(/peerPort: \d+/, `peerPort: ${PORTS.spare}`),
    'replay lab --yes',
    'member update lab --yes',
  ],
});
