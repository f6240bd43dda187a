// `npm run bench [-- PART…]`: runs the benchmark. Parts: certificates, frame, keys, explain, restore-keys, evening, diagnosis, cluster, occupied, pane, hosts.
import { runProgram } from './program.mjs';

await runProgram('bench/main.ts');
