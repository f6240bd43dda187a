/** Outside events between operations, each with what its owner does about it. */
import { expect } from 'vitest';
import type { Host } from '../host.ts';
import { changeLease, formatMove, listPrinted, loseData, plugCable, upgradePackage } from '../outside-events.ts';
import type { Step, StepContext } from './steps.ts';

/** One member, some or all. */
const drawHosts = ({ cluster: { members }, random }: StepContext): Host[] =>
  random.shuffle(members).slice(random.below(members.length));

/** Runs the first `member` command that the plan prints. */
async function followPlan({ cluster, change }: StepContext): Promise<void> {
  const { stdout, stderr } = await cluster.lab.run(['plan', 'homelab'], { env: cluster.env });
  const command = listPrinted(stdout + stderr).find(([first]) => first === 'member');
  expect(command, stdout + stderr).toBeDefined();
  await change(...(command ?? []));
}

export const EVENTS: Record<string, Step> = {
  async dhcp(context) {
    const hosts = drawHosts(context);
    for (const host of hosts) await changeLease(context.cluster.lab, host);
    await context.change(...formatMove(hosts));
  },
  async cable(context) {
    for (const host of drawHosts(context)) await plugCable(context.cluster.lab, host);
    await followPlan(context);
  },
  async package({ cluster, random }) {
    cluster.upgraded ??= random.pick(cluster.members);
    await upgradePackage(cluster.upgraded);
    await cluster.waitForMembers();
  },
  async reboot(context) {
    const hosts = drawHosts(context);
    await Promise.all(hosts.map((host) => host.shutdown()));
    await Promise.all(hosts.map((host) => host.boot()));
    await context.cluster.waitForMembers();
  },
  async 'lost data'(context) {
    await loseData(context.random.pick(context.cluster.members));
    await followPlan(context);
  },
};
