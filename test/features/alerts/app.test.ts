import { expect, it } from 'vitest';
import { expectMenu, operateInApp } from '../../support/app.ts';
import { FakeCluster } from '../../support/fake-cluster.ts';

const cluster = new FakeCluster('built', { members: ['pi1'] });

it('the app plans the watch of the hosts', async () => {
  expect((await operateInApp(cluster, { kind: 'notify', to: 'command:/usr/local/bin/tell' })).steps).toContainEqual(
    expect.stringContaining('alert command:/usr/local/bin/tell when the cluster needs attention'),
  );
});

it('the menu asks for the parts of an address, and checks it as the command does', async () => {
  const lines = ['alerts', 'mail', '', '', '', 'alerts', 'ntfy.sh/topic'];
  await expectMenu(
    cluster,
    lines,
    'Mail server (e.g. smtps://smtp.example.org):',
    '--server: expected',
    '--to: expected ntfy:',
  );
  await expectMenu(cluster, ['alerts', 'mail', 'me@home.lan', 'smtp://mail.lan', '', 'n'], 'alert mail:me@home.lan');
});

it('the menu names the present address, and can turn alerts off', async () => {
  await cluster.configure('notify: { to: "ntfy:https://ntfy.example/lab" }');
  await expectMenu(
    cluster,
    ['alerts', '<', 'alerts', 'off'],
    '18. Alerts',
    'Alerts are sent to ntfy:https://ntfy.example/lab.',
    'nothing to do',
  );
});

it('health reports a host that could not send an alert', async () => {
  await cluster.configure('notify: { to: "ntfy:https://ntfy.example/lab" }');
  cluster.hosts.pi1.answer = () => ({ stdout: `failed ${Math.floor(Date.now() / 1000)} The disk is full.\n` });
  await cluster.expectRun('health lab', 3, 'pi1: its host cannot send alerts right now. The disk is full.');
});
