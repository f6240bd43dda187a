import { type Runs, START } from '../../support/fake-cluster.ts';

export const runs: Runs = (cluster) => ({
  restart: [() => cluster.interrupt('restart lab --yes', 'pi3', START), 'restart lab --yes'],
});
