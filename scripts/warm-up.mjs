// Started by the build with the folder of the bundled program: runs it without a terminal, and with a host that exists only here, so that
// V8 compiles what most runs need, and writes the compiled code beside it. With --list it only prints which modules each run loads.
import { once } from 'node:events';
import { mkdirSync, mkdtempSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { PassThrough, Writable } from 'node:stream';
import { Script } from 'node:vm';
import ssh2 from 'ssh2';

const [, , folder, ...options] = process.argv;
const home = mkdtempSync(join(tmpdir(), 'etcd-wizard-build-'));
// Windows does not run programs without its own variables.
const KEPT = /^(PATH|PATHEXT|SYSTEMDRIVE|SYSTEMROOT|TEMP|TMP|USERPROFILE|WINDIR)$/i;
for (const name of Object.keys(process.env)) if (!KEPT.test(name)) delete process.env[name];
Object.assign(process.env, { HOME: home, TERM: 'xterm', LANG: 'C.UTF-8' });

/** What a host says about itself (see src/hosts/scripts/facts.ts). */
const FACTS = `@etcd-wizard-clock ${Date.now()}000000
@etcd-wizard-look root uid=0(root)
@etcd-wizard-facts
arch\tx86_64
hostname\tpi1
os\tID\tdebian
bits\t64
cores\t4
memory\t8000000
init\tsystemd
ip\t2: eth0    inet 10.77.0.11/24 scope global eth0
ss\tLISTEN 0 128 0.0.0.0:22 0.0.0.0:* users:(("sshd",pid=1,fd=3))
mount\t/\t/
fs\t4096\t9000000\t8000000\text2/ext3\t/
unit\tLoadState=not-found
package\tapt\tamd64
etcdversion\tetcd Version: 3.5.16
etcd\t/usr/bin/etcd
end\t
`;
const FACTS_STATUS = 42;

/** Runs nothing: it answers the question for its facts, grants the lock, and fails the first step after that. */
function answer(command) {
  if (command.includes('@etcd-wizard-clock')) return [FACTS, FACTS_STATUS];
  return ['\n', command.includes('/run/etcd-wizard.lock') ? 0 : 1];
}
// One in two hundred ed25519 keys that ssh2 makes is malformed.
const keys = ssh2.utils.generateKeyPairSync('ecdsa', { bits: 256 });
const host = new ssh2.Server({ hostKeys: [keys.private] }, (client) => {
  client.on('error', () => undefined);
  client.on('authentication', (login) => login.accept());
  client.on('session', (accept) =>
    accept().on('exec', (run, _refuse, { command }) => {
      const channel = run().resume();
      channel.on('end', () => {
        const [text, status] = answer(command);
        channel.write(text);
        channel.exit(status);
        channel.end();
      });
    }),
  );
}).listen(0, '127.0.0.1');
await once(host, 'listening');
mkdirSync(join(home, '.ssh'));
writeFileSync(join(home, '.ssh/id_ecdsa'), keys.private, { mode: 0o600 });
writeFileSync(join(home, '.ssh/known_hosts'), `[127.0.0.1]:${host.address().port} ${keys.public}\n`);
const hosts = [{ name: 'pi1', address: '127.0.0.1', ssh: { user: 'pi', port: host.address().port } }];
const profile = join(home, 'profile.yaml');
// Ports that nobody uses: the plan dials them, and this computer may have an etcd of its own.
const free = [createServer(), createServer()];
for (const server of free) await once(server.listen(0, '127.0.0.1'), 'listening');
const [clientPort, peerPort] = free.map((server) => server.address().port);
for (const server of free) server.close();
writeFileSync(profile, JSON.stringify({ schemaVersion: 1, name: 'homelab', hosts, etcd: { clientPort, peerPort } }));

const terminal = { isTTY: true, columns: 80, rows: 24, setRawMode() {}, ref() {}, unref() {} };
const scripts = new Map();

function open(part) {
  // The compiled code keeps this name, so it must not be a path of the computer that builds.
  const filename = `${part}.js`;
  if (!scripts.has(part)) scripts.set(part, new Script(readFileSync(join(folder, filename), 'latin1'), { filename }));
  return scripts.get(part).runInThisContext();
}

/**
 * Runs the command until it ends, or has printed what is expected.
 * @param onExpected gets the names of the modules that were loaded until then
 * @returns the names of all modules that it has loaded
 */
async function run(args, expected, onExpected) {
  process.argv.splice(2, Number.POSITIVE_INFINITY, ...args);
  let printed = '';
  let loaded;
  const listLoaded = () => [...loaded.keys()].map((id) => id.slice(id.indexOf('/') + 1));
  await new Promise((resolve) => {
    const write = (chunk, _encoding, done) => {
      // A second signal would end it at once.
      const isFirst = !expected.test(printed);
      printed += chunk;
      if (isFirst && expected.test(printed)) {
        onExpected?.(listLoaded());
        process.emit('SIGTERM');
      }
      done();
    };
    const streams = { stdin: new PassThrough(), stdout: new Writable({ write }), stderr: new Writable({ write }) };
    for (const [name, stream] of Object.entries(streams))
      Object.defineProperty(process, name, { configurable: true, value: Object.assign(stream, terminal) });
    process.exit = resolve;
    loaded = open('shared')(open, createRequire(join(folder, 'shared.js')), folder);
  });
  process.removeAllListeners();
  if (!expected.test(printed)) throw new Error(`${args.join(' ')} printed:\n${printed}`);
  return listLoaded();
}

const { exit, stdout } = process;
const frame = [];
await run([], /New cluster/, (names) => frame.push(...names));
// Two frames: while the saved clusters are read, and then.
const app = await run([], /New cluster[\s\S]*New cluster/);
const plan = await run(['plan', profile, '--json'], /"actions":/);
const commands = await run(['replay', profile, '--yes', '--json'], /"code":/);
const log = join(home, 'log');
writeFileSync(
  log,
  'rejected connection from "10.0.0.1:1" (error "remote error: tls: bad certificate", ServerName "")\n',
);
const explain = await run(['doctor', '--explain', log, '--json'], /"findings":/);
// On a terminal, the doctor goes on to offer a repair.
const repair = await run(['doctor', '--explain', log], /certificate/);
const command = `etcdctl --endpoints=https://127.0.0.1:${clientPort} --cacert=/ca.pem get a`;
await run(['doctor', '--explain', `${command}\nError: context deadline exceeded`, '--json'], /"findings":/);
const doctor = await run(['doctor', profile, '--json'], /"findings":/);
const client = await run(
  ['doctor', '--client', '/a.sh', '--ssh', `pi@127.0.0.1:${host.address().port}`, '--json'],
  /"code":/,
);
const health = [
  ...(await run(['health', profile, '--once', '--json'], /"state":/)),
  ...(await run(['health', '--endpoints', `http://127.0.0.1:${clientPort}`, '--once', '--json'], /"state":/)),
];
rmSync(home, { recursive: true });
if (options.includes('--list'))
  await new Promise((done) =>
    stdout.write(JSON.stringify({ frame, app, plan, explain, repair, doctor, client, commands, health }), done),
  );
else {
  for (const [part, script] of scripts) {
    const output = join(folder, `${part}.${process.version}-${process.arch}`);
    writeFileSync(`${output}.part`, script.createCachedData());
    renameSync(`${output}.part`, output);
  }
}
exit.call(process, 0);
