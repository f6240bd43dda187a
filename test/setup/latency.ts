/** Fake members are as slow as the machine, so quick tests raise the threshold of "responding slowly". */
import { onTestFinished } from 'vitest';
import { LATENCY } from '../../src/health/warnings.ts';
import { SLOW_MS } from './limits.ts';

const realMs = LATENCY.slowMs;

export function raiseLatencyThreshold(): void {
  LATENCY.slowMs = SLOW_MS;
}

/** Until the test ends. For a test that sets the latency itself. */
export function restoreLatencyThreshold(): void {
  const before = LATENCY.slowMs;
  LATENCY.slowMs = realMs;
  onTestFinished(() => {
    LATENCY.slowMs = before;
  });
}
