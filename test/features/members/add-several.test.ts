import { expect, it } from 'vitest';
import { expectMenu } from '../../support/app.ts';
import { FakeCluster, START } from '../../support/fake-cluster.ts';
import { typing } from '../../support/home.ts';
import { variant, variants } from '../../support/variants.ts';

const cluster = new FakeCluster('built', { members: ['pi1'] });
const listVoters = () => cluster.etcd.members.filter(({ isLearner }) => !isLearner).map(({ name }) => name);
const ADD = 'member add lab pi2 pi3 --accept-new-host-keys';

async function addHosts(): Promise<void> {
  await cluster.addHost('pi2');
  await cluster.addHost('pi3');
}

it('adds several members one after another, with one confirmation', async () => {
  await addHosts();
  const shown = await cluster.expectRun(ADD, 0, 'pi2 and pi3 have joined', typing('y'));
  expect(shown).not.toContain('no safer');
  expect(listVoters()).toEqual(['pi1', 'pi2', 'pi3']);
  await cluster.expectRun('plan lab --json', 0, '"actions":[]');
});

variant.each(['pi2', ...variants('pi3')] as const)(
  'resumes with all hosts after an interruption at the start of %s',
  async (name) => {
    await addHosts();
    expect(await cluster.interrupt(`${ADD} --yes`, name, START)).toContain('etcd-wizard member add lab pi2 pi3');
    expect(cluster.etcd.members.filter(({ isLearner }) => isLearner)).toHaveLength(1);
    // etcd refuses a first start with a member that the cluster does not list.
    expect(cluster.hosts.pi2.files.get('/etc/etcd/etcd.conf')?.text).not.toContain('pi3=');
    await cluster.expectRun('member add lab pi2 pi3 --yes', 0, []);
    expect(listVoters()).toEqual(['pi1', 'pi2', 'pi3']);
    await cluster.expectRun('plan lab --json', 0, '"actions":[]');
  },
);

it('adds none if a later one has no address', async () => {
  await cluster.addHost('pi4');
  await cluster.expectRun('member add lab pi4 pi5 --yes --accept-new-host-keys', 65, 'pi5');
  expect(cluster.etcd.members).toHaveLength(1);
});

it('adds none if a later one refuses the login', async () => {
  await addHosts();
  cluster.hosts.pi3.refusesLogins = true;
  await cluster.expectRun(`${ADD} --yes`, 1, 'pi3');
  expect(cluster.etcd.members).toHaveLength(1);
});

it('the plain menu collects hosts, and asks again after a mistake', () =>
  expectMenu(cluster, ['members', 'add', '10.0.11', 'a=10.0.11.2, b=10.0.11.3', '<', '<'], 'Invalid IPv4', 'host 4>'));
