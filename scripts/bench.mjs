// `npm run bench [-- PART…]`: runs the benchmark. Parts: certificates, frame, keys, explain, restore-keys, clients, evening, diagnosis, cluster, occupied, pane, hosts.
import { bundleProgram, runProgram } from './program.mjs';

// The part "clients" runs it without a network.
await bundleProgram('test/doctor/clients/main.ts');
await runProgram('bench/main.ts');
