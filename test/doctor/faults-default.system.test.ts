/** Real faults on the etcd that new clusters get. Most of them on demand: ETCD_WIZARD_TEST_FAULTS=all, or ids. */
import { DEFAULT_ETCD } from '../setup/etcd.ts';
import { describeFaults } from './faults.ts';

await describeFaults(DEFAULT_ETCD);
