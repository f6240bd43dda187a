/** In the app, a fault of a saved cluster goes from its pasted error to "resolved", and no host is typed. */
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest';
import { sleep } from '../setup/process.ts';
import { Lab } from './lab.ts';
import { runWizard } from './paste.ts';
import { Screen } from './screen.ts';

const CLIENTS = [{ commonName: 'root' }, { commonName: 'sensor', access: [{ prefix: '/sensor/', may: 'read' }] }];

let lab: Lab;
beforeAll(async () => {
  lab = await Lab.start({ hosts: 1, etcd: '3.5' });
  const profile = await lab.controller.profile({ certificates: { clients: CLIENTS } });
  await runWizard(lab, `profile import ${profile} --yes`);
  await runWizard(lab, 'replay homelab --yes');
}, 300_000);
afterAll(async () => await lab?.stop());

async function openApp(args = '') {
  const screen = await Screen.shell(lab.controller);
  onTestFinished(() => screen.close());
  await screen.type(`$EW ${args}`);
  await screen.shows(/\? help/);
  const answer = async (shown: RegExp, ...keys: string[]) => {
    await screen.shows(shown, 120_000);
    // A question ignores keys until it could have been read.
    if (keys[0] === 'y') await sleep(1000);
    await screen.press(...keys);
  };
  return { screen, answer, paste: (text: string) => screen.send(`\u001b[200~${text}\u001b[201~`) };
}

it('repairs a client, as the identity that the user chooses from a menu', async () => {
  const host = lab.host(0);
  const command = `etcdctl --endpoints=https://${host.address}:2379 --command-timeout=2s get "$1"\n`;
  await host.write('/home/pi/report.sh', command, { owner: 'pi:pi' });
  const read = (key: string) => host.exec(`su - pi -c 'sh report.sh ${key}'`);
  const { code, stderr } = await read('/sensor/a');
  expect(code).not.toBe(0);

  const { screen, answer, paste } = await openApp();
  await paste(stderr);
  await answer(/Which client reports the error/, 'Down', 'Down', 'Enter');
  await answer(/❯ pi1/, 'Enter');
  await answer(/Which client on pi1/, 'Down', 'Enter');
  await screen.shows(/Where are its etcd settings/);
  await screen.type('/home/pi/report.sh');
  await answer(/f Repair the client/, 'f');
  await answer(/Which client of homelab[\s\S]*❯ sensor/, 'Enter');
  await answer(/connect as "sensor"\?/, 'y');
  await answer(/Press y to apply/, 'y');
  await screen.shows(/✓ resolved/, 120_000);
  expect(await read('/sensor/a')).toMatchObject({ code: 0 });
  expect((await read('/other')).stderr).toContain('permission denied');
});

it('repairs a member from an error without an address, pasted on the dashboard', async () => {
  const host = lab.host(0);
  await host.sh('rm /etc/etcd/ssl/peer-key.pem');
  const { stderr } = await host.exec('systemctl restart etcd');
  expect(stderr).toContain('Job for etcd.service failed');

  const { screen, answer, paste } = await openApp('health homelab');
  await screen.shows(/d diagnose/);
  await paste(stderr);
  await answer(/You pasted: Job for etcd[\s\S]*Press f to fix it/, 'f');
  await answer(/y apply/, 'y');
  await answer(/⏎ continue/, 'Enter');
  await screen.shows(/✓ resolved/, 120_000);
  await runWizard(lab, 'health homelab --once');
});
