// `npm run bench [-- PART…]`: runs the benchmark. bench/main.ts lists the parts.
import { bundleProgram, runProgram } from './program.mjs';

// The part "clients" runs it without a network.
await bundleProgram('test/doctor/clients/main.ts');
await runProgram('bench/main.ts');
