/** Which commands cut a member's shutdown short, on fake hosts. */
import { describe, expect, it } from 'vitest';
import HURRY_STOP from '../../../src/engine/apply/hurry-stop.sh';
import { FakeCluster } from '../../support/fake-cluster.ts';
import { variants } from '../../support/variants.ts';

/** Runs the command. @returns the steps on pi1 that concern the member's process */
async function listStops(cluster: FakeCluster, command: string): Promise<string[]> {
  const host = cluster.hosts.pi1;
  const { answer } = host;
  const steps: string[] = [];
  host.answer = (request) => {
    const { script, args } = request;
    if (script.includes(HURRY_STOP)) steps.push(`hurry after ${args[1]} s`);
    else if (/systemctl (stop|--no-reload disable --now)/.test(script)) steps.push('stop');
    else if (args[0] === 'restart') steps.push('restart');
    return answer(request);
  };
  await cluster.expectRun(`${command} --yes`, 0, []).finally(() => Object.assign(host, { answer }));
  return steps;
}

describe('a cluster of three', () => {
  const cluster = new FakeCluster('built');

  it.each([
    ['restart lab', ['restart']],
    ['uninstall lab --confirm lab', ['hurry after 0.25 s', 'stop']],
    ...variants(['certs rotate-ca lab --lost --to self-signed', ['hurry after 0.25 s', 'restart']]),
  ])('hurries a stop only if no member stays up: %s', async (command, expected) => {
    expect(await listStops(cluster, command)).toEqual(expected);
  });

  it('does not wait for the writes that a restore discards', async () => {
    const [file] = /lab-\S+\.db/.exec((await cluster.run(['snapshot', 'save', 'lab'])).stdout) ?? [];
    expect(await listStops(cluster, `snapshot restore lab ${file} --over lab`)).toEqual(['hurry after 0 s', 'stop']);
  });
});

describe('a cluster of one', () => {
  const cluster = new FakeCluster('built', { members: ['pi1'] });

  it('does not wait for watches in a restart', async () => {
    expect(await listStops(cluster, 'restart lab')).toEqual(['hurry after 0.25 s', 'restart']);
  });
});
