/** A client that writes all the time, to find lost writes and pauses. */
import { expect } from 'vitest';
import { etcdBinaries } from '../setup/etcd.ts';
import type { Result } from '../setup/process.ts';
import type { Host } from './host.ts';
import type { Lab } from './lab.ts';

/** etcdctl with the exported certificate `root/`, through the first host. */
export async function askEtcd(lab: Lab, ...args: string[]): Promise<string> {
  return (await lab.controller.exec(...(await etcdctl(lab, ...args)))).stdout;
}

async function etcdctl(lab: Lab, ...args: string[]): Promise<[string, string[]]> {
  const tls = ['--cacert', 'root/ca.pem', '--cert', 'root/root.pem', '--key', 'root/root-key.pem'];
  return [(await etcdBinaries('3.5')).etcdctl, ['--endpoints', `https://${lab.host(0).address}:2379`, ...tls, ...args]];
}

/**
 * A client on a host that writes numbered keys and reads each one, all the time.
 * @param etcdctl the command with its endpoints and certificates
 * @returns ends it; all writes that were confirmed must be there then
 */
export async function startClient(host: Host, etcdctl: string): Promise<() => Promise<void>> {
  await host.write(
    '/run/client.sh',
    `n=0
while [ -e /run/writing ]; do
  n=$((n+1))
  if ${etcdctl} put "written/$n" "$n"; then
    echo "written/$n" >>/run/confirmed
    read=$(${etcdctl} get "written/$n" --print-value-only) && [ "$read" != "$n" ] && echo "written/$n: $read" >>/run/wrong
  fi
  sleep 0.1
done >/dev/null 2>&1
touch /run/written
`,
  );
  await host.sh(
    'rm -f /run/confirmed /run/written; touch /run/writing /run/wrong; nohup sh /run/client.sh >/dev/null 2>&1 &',
  );
  return async () => {
    await host.sh('rm /run/writing; while [ ! -e /run/written ]; do sleep 0.1; done');
    const confirmed = (await host.sh('sort /run/confirmed')).trim().split('\n');
    const keys = new Set((await host.sh(`${etcdctl} get "" --from-key --keys-only`)).split('\n'));
    expect(confirmed.length).toBeGreaterThan(20);
    expect(confirmed.filter((key) => !keys.has(key))).toEqual([]);
    expect(await host.sh('cat /run/wrong')).toBe('');
  };
}

/** Does the work while somebody writes numbered keys. All that were acknowledged must be there afterwards. */
export async function whileWriting(lab: Lab, work: () => Promise<Result>): Promise<Result> {
  const script = `n=0; while [ ! -e stop ]; do n=$((n+1)); "$0" "$@" "write/$n" x >/dev/null 2>&1 && echo "$n"; sleep 0.1; done; rm stop`;
  const [command, args] = await etcdctl(lab, '--command-timeout=5s', 'put');
  const writer = lab.controller.exec('sh', ['-c', script, command, ...args], { timeoutMs: 300_000 });
  const result = await work();
  await lab.controller.exec('touch', ['stop']);
  const written = (await writer).stdout.split('\n').filter(Boolean);
  const there = (await askEtcd(lab, 'get', 'write/', '--prefix', '--keys-only')).split('\n').filter(Boolean);
  expect(written.length).toBeGreaterThan(3);
  expect(there).toEqual(expect.arrayContaining(written.map((n) => `write/${n}`)));
  await askEtcd(lab, 'del', 'write/', '--prefix');
  return result;
}

/**
 * A client that writes and reads through all members all the time, with the files of the folder that the link `client` names.
 * @returns etcdctl's errors; what was acknowledged is there afterwards
 */
export async function whileUsing(lab: Lab, work: () => Promise<void>): Promise<string[]> {
  const { etcdctl } = await etcdBinaries('3.5');
  const endpoints = lab.hosts.map(({ address }) => `https://${address}:2379`).join(',');
  const script = `n=0
    ask() {
      said=$("$0" --endpoints ${endpoints} --command-timeout=5s --cacert "$c/ca.pem" --cert "$c/root.pem" --key "$c/root-key.pem" "$@" 2>&1) ||
        { echo "failed with $c: $said" | tr '\\n' ' '; echo; return 1; }
    }
    while [ ! -e stop ]; do
      n=$((n+1)) c=$(readlink client)
      ask put "used/$n" x && echo "$n"
      ask get "used/$n"
      sleep 0.3
    done
    rm stop`;
  const client = lab.controller.exec('sh', ['-c', script, etcdctl], { timeoutMs: 900_000 });
  try {
    await work();
  } finally {
    await lab.controller.exec('touch', ['stop']);
  }
  const lines = (await client).stdout.split('\n').filter(Boolean);
  const errors = lines.filter((line) => line.startsWith('failed'));
  const there = new Set((await askEtcd(lab, 'get', 'used/', '--prefix', '--keys-only')).split('\n'));
  expect(lines.filter((line) => !errors.includes(line) && !there.has(`used/${line}`))).toEqual([]);
  expect(lines.length - errors.length).toBeGreaterThan(20);
  return errors;
}

/**
 * With TLS, etcd does not drain gRPC requests when it stops (`stopServers` in its embed package). A request that reaches a member at
 * that moment gets one of these errors, however the member is stopped.
 */
const CUT_OFF =
  '*"desc = malformed header: missing HTTP content-type"* | *"closed the stream without sending trailers"*';

/**
 * Does the work while somebody writes ten times a second. A write that a stopping member cuts off must succeed when it is repeated at once.
 * @param put etcdctl and its arguments; it waits longer than etcd does: 5 s and two election timeouts
 * @returns also how many writes there were and which failed. One may be lost on its way to a leader that hands over: etcd drops it, says in
 * the end that it timed out, and clients repeat it.
 */
export async function countWrites(
  lab: Lab,
  [command, args]: [string, string[]],
  work: () => Promise<Result>,
): Promise<{ result: Result; writes: number; failed: string[] }> {
  const script = `set -f
    put() { said=$("$0" "$@" 2>&1); }
    retry() { case $said in ${CUT_OFF}) put "$@" ;; *) false ;; esac; }
    while [ ! -e stop ]; do { put "$@" || retry "$@"; } && echo ok || echo failed: $said; sleep 0.1; done
    rm stop`;
  const writer = lab.controller.exec('sh', ['-c', script, command, ...args], { timeoutMs: 120_000 });
  const result = await work();
  await lab.controller.exec('touch', ['stop']);
  const lines = (await writer).stdout.split('\n').filter(Boolean);
  const failed = lines.filter((line) => line !== 'ok');
  const dropped = failed.findIndex((line) => line.includes('etcdserver: request timed out'));
  return { result, writes: lines.length, failed: failed.filter((_, index) => index !== dropped) };
}
