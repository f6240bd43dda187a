// Loaded into the measured command: prints its peak resident memory when it exits.
const { readFileSync, writeSync } = require('node:fs');

process.on('exit', () => writeSync(2, `${/^VmHWM:.*/m.exec(readFileSync('/proc/self/status', 'utf8'))}\n`));
