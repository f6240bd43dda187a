/** The part of the members' record that says what protects the cluster. `state/shared/entries.ts` describes it. */
export const SHARED_RECORD_FILE = '/var/lib/etcd-wizard/shared.json';
