import type { Runs } from '../../support/fake-cluster.ts';

export const runs: Runs = () => ({
  drill: ['drill lab --yes'],
});
