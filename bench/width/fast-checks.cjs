// Loaded into a command that checks a cluster at an interval: shortens the interval, and logs the checks and the heap's size.
const { subscribe } = require('node:diagnostics_channel');
const { appendFileSync } = require('node:fs');
const { Session } = require('node:inspector/promises');
const { setTimeout: sleep } = require('node:timers/promises');

const { intervalMs, member, checksPerLine, readings, log } = JSON.parse(process.env.FAST_CHECKS);
const TICK_MS = 10;
/** Longer than the timeouts that hold on to finished requests. Without a pause, a faster run would have more of those. */
const PAUSE_MS = 4000;
/** The home screen redraws at each tick, even during a check. On a slow machine, more ticks would leave no time for checks. */
const MAX_TICKS_PER_CHECK = 3;
const readRealMs = performance.now.bind(performance);
let checks = 0;
let checkedAt = readRealMs();
let lastCheckMs = 0;
let isDue = false;
/** The measurement in progress, during which no check begins. */
let measuring;

for (const name of ['setInterval', 'setTimeout']) {
  const start = globalThis[name];
  globalThis[name] = (callback, ms, ...args) => {
    if (ms !== intervalMs) return start(callback, ms, ...args);
    let tickedAt = Number.NEGATIVE_INFINITY;
    const tick = () => {
      if (name === 'setTimeout' && measuring) return void measuring.then(tick);
      const checkMs = Math.max(lastCheckMs, readRealMs() - checkedAt);
      if (measuring || readRealMs() - tickedAt < checkMs / MAX_TICKS_PER_CHECK) return;
      tickedAt = readRealMs();
      isDue = true;
      callback(...args);
    };
    return start(tick, TICK_MS);
  };
}

// Each check advances the clocks by a whole interval, so that rarer work, such as reconnecting, keeps its share.
for (const clock of [Date, performance]) {
  const now = clock.now.bind(clock);
  clock.now = () => now() + checks * intervalMs;
}

const inspector = new Session();
inspector.connect();
const report = (progress) => appendFileSync(log, `${JSON.stringify(progress)}\n`);

async function measure() {
  await sleep(PAUSE_MS);
  await inspector.post('HeapProfiler.collectGarbage');
  report({ checks, heapBytes: process.memoryUsage().heapUsed });
  measuring = undefined;
}

// A tick counts once it leads to a request, because a screen ignores ticks while a check is in progress.
subscribe('http2.client.stream.created', ({ headers }) => {
  if (!isDue || !headers[':path'].endsWith('/Status') || !headers[':authority'].startsWith(`${member}:`)) return;
  isDue = false;
  checks += 1;
  lastCheckMs = readRealMs() - checkedAt;
  checkedAt = readRealMs();
  if (readings.includes(checks)) measuring = measure();
  else if (checks % checksPerLine === 0) report({ checks });
});
