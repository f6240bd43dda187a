/** Setup file of the quick tests: they depend neither on this machine's loopback addresses nor on its speed. */
import { raiseLatencyThreshold } from './latency.ts';
import { installOneAddress } from './one-address.ts';
import { installPatientTimers } from './patient-timers.ts';

// Test files that share a process load this file once each.
const installed = Symbol.for('any-machine');
if (!(installed in globalThis)) {
  Object.assign(globalThis, { [installed]: true });
  installOneAddress();
  installPatientTimers();
}
raiseLatencyThreshold();
