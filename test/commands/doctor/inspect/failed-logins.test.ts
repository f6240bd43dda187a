/** Nothing listens on port 1 of loopback, so every login there fails. */
import { describe, expect, it } from 'vitest';
import { ADDRESSES, FakeCluster, PORTS } from '../../../support/fake-cluster.ts';
import { Home, replying } from '../../../support/home.ts';

const home = new Home();
const LOGIN = 'pi@127.0.0.1:1';

it.each([[[]], [['--fix', '--yes']], [['--watch']]])('ends with the SSH error: %j', async (flags) => {
  const { code, stdout } = await home.run(['doctor', '--ssh', LOGIN, '--json', ...flags]);
  expect({ code, ...JSON.parse(stdout) }).toMatchObject({ code: 1, error: { code: 'connect' } });
});

it('still diagnoses the given endpoints', async () => {
  await home.expectRun(`doctor --ssh ${LOGIN} --endpoints http://127.0.0.1:1 --json`, 5, 'member-down');
});

it('offers another login after a pasted error', async () => {
  await home.expectRun(`doctor --explain 'tls: bad certificate'`, 1, 'Try another login?', replying('y', LOGIN, 'n'));
});

describe('a sudo password without a terminal', () => {
  const cluster = new FakeCluster('built');
  const [locked, open] = [ADDRESSES.pi1, ADDRESSES.pi2].map((address) => `--ssh pi@${address}:${PORTS.ssh}`);

  it.each([
    ['is the answer if nothing was seen', `${locked}`, 64],
    ['is the answer of a repair, too', `${locked} --fix --yes`, 64],
    ['is a gap beside a host that was inspected', `${locked} ${open}`, 6],
    ['is a gap beside an endpoint', `${locked} --endpoints http://${ADDRESSES.pi1}:${PORTS.client}`, 5],
    ['is a gap of a saved cluster', 'lab', 5],
  ])('%s, and names its flag', async (_, flags, code) => {
    cluster.hosts.pi1.asksSudoPassword = true;
    await cluster.etcd.halt('pi1');
    await cluster.expectRun(`doctor ${flags} --accept-new-host-keys`, code, '--sudo-password-file');
  });
});
