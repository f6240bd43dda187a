/**
 * Tests TCP connectivity: every host dials every other member's ports, and the controller dials the client ports.
 * Before etcd runs, "refused" means that the route is open, and "timeout" that packets are dropped.
 */

import { isIP } from 'node:net';
import { t } from '../base/language.ts';
import { forEachHost } from '../base/parallel.ts';
import type { Member } from '../etcd/members.ts';
import type { Dial } from '../etcd-client/connect.ts';
import { createTcpError } from '../etcd-client/failure.ts';
import { dialDirectly } from '../hosts/dial.ts';
import type { Transport } from '../hosts/transport.ts';
import type { DialFact } from '../plan/input.ts';
import DIAL_SCRIPT from './dial.sh';

/** Channels at once on one SSH connection: below OpenSSH's MaxSessions of 10. */
const CHANNELS = 8;
/**
 * Maximum number of repeated measurements, and the round trip in milliseconds below which none is needed. The shortest
 * counts, since a busy host delays some.
 */
const ROUNDS = 3;
const NEAR_MS = 10;

type Target = Pick<Member, 'name' | 'address' | 'clientPort' | 'peerPort'>;
type Job = Pick<DialFact, 'from' | 'to' | 'port'> & { address: string; number: number };
type Outcome = Pick<DialFact, 'outcome' | 'detail'>;

/** The host answered, even if nothing listens there. */
const isAnswer = ({ outcome }: Outcome): boolean => outcome === 'open' || outcome === 'refused';

/**
 * @param options.timeoutMs for each dial
 * @returns a fact for each pair and port; never rejects for what it finds
 */
export async function dialMatrix(
  transports: ReadonlyMap<string, Transport>,
  members: readonly Target[],
  options: { controller: boolean; timeoutMs: number; signal?: AbortSignal },
): Promise<DialFact[]> {
  const facts: DialFact[] = [];
  const record = ({ from, to, port }: Job, outcome: Outcome & Pick<DialFact, 'roundTripMs'>) =>
    facts.push({ from, to, port, ...outcome });
  const fromHosts = [...transports].map(async ([from, transport]) => {
    const jobs = members.flatMap((member) => [createJob(from, member, 'peer'), createJob(from, member, 'client')]);
    const dial = async (job: Job) => {
      const began = performance.now();
      const outcome = await dialOne(job, () => transport.dial(job.address, job.number, options));
      if (outcome !== 'prohibited' && isAnswer(outcome))
        shortest.set(job.to, Math.min(performance.now() - began, shortest.get(job.to) ?? Infinity));
      return outcome;
    };
    const forbidden: Job[] = [];
    const dialled = new Map<Job, Outcome>();
    /** The shortest round trip to each host, milliseconds. */
    const shortest = new Map<string, number>();
    await forEachHost(
      members.length === 1 ? [] : jobs,
      async (job) => {
        const outcome = forbidden.length > 0 ? 'prohibited' : await dial(job);
        if (outcome !== 'prohibited') dialled.set(job, outcome);
        else if (job.to !== from) forbidden.push(job);
      },
      CHANNELS,
    );
    // Parallel dials delay each other, which looks like high latency. Such pairs are measured again one at a time, from
    // one end. Every dial includes the round trip from here to the host, which the host's dial to itself measures.
    const isNear = (to: string) => (shortest.get(to) ?? 0) < NEAR_MS;
    const again = new Map(
      [...dialled].flatMap(([job, outcome]) => (job.to >= from && isAnswer(outcome) ? [[job.to, job] as const] : [])),
    );
    for (let round = 0; round < ROUNDS && ![...again.keys()].every(isNear); round += 1)
      for (const [to, job] of again) if (to === from || !isNear(to)) await dial(job);
    const here = shortest.get(from);
    const roundTrip = (to: string): number | undefined => {
      const there = isNear(to) || again.has(to) ? shortest.get(to) : undefined;
      return here === undefined || there === undefined ? undefined : Math.max(0, Math.round((there - here) * 10) / 10);
    };
    for (const [job, outcome] of dialled)
      if (job.to !== from) record(job, { ...outcome, roundTripMs: roundTrip(job.to) });
    if (forbidden.length === 0) return;
    const outcomes = await dialByScript(transport, forbidden, options);
    for (const [index, job] of forbidden.entries()) record(job, outcomes[index] ?? UNCHECKED);
  });
  const fromController = options.controller
    ? members.map(async (member) => {
        const job = createJob('controller', member, 'client');
        const outcome = await dialOne(job, () => dialDirectly(job.address, job.number, options));
        record(job, outcome === 'prohibited' ? UNCHECKED : outcome);
      })
    : [];
  await Promise.all([...fromHosts, ...fromController]);
  return facts;
}

const UNCHECKED: Outcome = {
  outcome: 'unchecked',
  detail: t`its SSH server does not allow forwarding, and neither bash nor nc is installed`,
};

const createJob = (from: string, member: Target, port: DialFact['port']): Job => ({
  from,
  to: member.name,
  port,
  address: member.address,
  number: port === 'peer' ? member.peerPort : member.clientPort,
});

async function dialOne({ address, number }: Job, dial: Dial): Promise<Outcome | 'prohibited'> {
  try {
    const connection = await dial();
    connection.on('error', () => undefined).destroy();
    return { outcome: 'open' };
  } catch (thrown) {
    const { kind, message } = createTcpError(thrown, address, number);
    if (kind === 'prohibited') return kind;
    const isKnown = kind === 'refused' || kind === 'timeout' || kind === 'unreachable' || kind === 'unresolved';
    return { outcome: isKnown ? kind : 'unchecked', detail: message };
  }
}

async function dialByScript(
  transport: Transport,
  jobs: readonly Job[],
  { timeoutMs, signal }: { timeoutMs: number; signal?: AbortSignal },
): Promise<Outcome[]> {
  const seconds = Math.max(1, Math.ceil(timeoutMs / 1000));
  // Addresses come from a validated profile; anything else is never sent to the host.
  const input = jobs
    .map(({ address, number }, index) => (isIP(address) === 0 ? '' : `${index} ${address} ${number}\n`))
    .join('');
  const { stdout } = await transport.exec(DIAL_SCRIPT, {
    input: Buffer.from(input),
    args: [String(seconds)],
    timeoutMs: timeoutMs + 10_000,
    signal,
    label: t`connect to the other members`,
  });
  const outcomes: Outcome[] = jobs.map(() => UNCHECKED);
  for (const line of stdout.toString().split('\n')) {
    const [, index, outcome] = /^(\d+) (open|refused|timeout|unreachable|unresolved)$/.exec(line) ?? [];
    if (outcomes[Number(index)]) outcomes[Number(index)] = { outcome: outcome as Outcome['outcome'] };
  }
  return outcomes;
}
