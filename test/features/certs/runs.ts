import type { Runs } from '../../support/fake-cluster.ts';

export const runs: Runs = () => ({
  'certs rotate-ca': ['certs rotate-ca lab --yes', 'certs rotate-ca lab --yes', 'certs rotate-ca lab --yes'],
  'certs renew': ['certs renew lab --all --yes'],
  'certs revoke': ['certs revoke lab root --yes'],
  'certs rotate-ca at once': ['certs rotate-ca lab --stolen --yes'],
});
