/** The program as a person meets it: a real terminal, real hosts, from the first key to the prompt that is left. */

import { readFile, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest';
import { expectPrompt, listLockedHosts, REPORT_END } from './after-command.ts';
import { answerLines, answerScreens } from './answer-wizard.ts';
import { enterSudoPassword, expectWorkingShell, openWithEtcdctl } from './app-steps.ts';
import { cable } from './faults.ts';
import { USERS } from './image.ts';
import { Lab } from './lab.ts';
import { listPrinted } from './outside-events.ts';
import { Screen } from './screen.ts';

let lab: Lab;
let screen: Screen;
beforeAll(async () => {
  lab = await Lab.start({ hosts: 6 });
});
afterAll(async () => await lab?.stop());
afterEach(async () => await screen?.close());

describe('wizard', () => {
  it('keeps the answers when it is interrupted and reports a host that goes offline', async () => {
    screen = await Screen.shell(lab.controller);
    await screen.type(`$EW${REPORT_END}`);
    await screen.shows(/❯ New cluster/);
    await screen.press('Enter');
    await answerScreens(screen, {}, 'hosts');
    await screen.type('pi@10.77.0.11');
    await screen.shows(/pi1 +pi@10.77.0.11 +● Debian 12, amd64, systemd, clock [+−]\d/);
    await answerScreens(screen, {}, 'topology');
    await screen.shows(/on its own or inside Kubernetes[\s\S]*if pi1 fails, etcd is down[\s\S]*\^Y why/);
    await screen.press('C-y');
    await screen.shows(/❯ external[\s\S]*External: etcd runs[\s\S]*esc hide why/);
    await screen.press('C-y');
    await answerScreens(screen, {}, 'consumers');
    await screen.press('j', 'j', 'Space');
    await screen.shows(/❯ \[x\] Prometheus/);
    await answerScreens(screen);
    await screen.press('Escape');
    await screen.shows(/on its own or inside Kubernetes/);
    await screen.press('Escape');
    await screen.shows(/Which hosts will run etcd/);
    // Unplugged while somebody types: told within seconds, and what was typed stands.
    await cable(lab.host(0), 'down');
    await screen.press('1', '0', '.');
    await screen.shows(/pi1 +pi@10.77.0.11 +✗ connection lost[\s\S]*❯ \+ 10\./, 20_000);
    await cable(lab.host(0), 'up');
    await screen.press('C-u', 'Up', 'r');
    await screen.shows(/❯ pi1 +pi@10.77.0.11 +● Debian 12/);
    await screen.press('C-c');
    await expectPrompt(screen, 130);
  });

  it('builds a healthy cluster from the first question in an 80 x 24 terminal', async () => {
    screen = await Screen.shell(lab.controller);
    await screen.type(`$EW${REPORT_END}`);
    await screen.shows(/❯ New cluster/);
    await screen.press('Enter');
    await screen.shows(/pi1 +pi@10.77.0.11 +● Debian/);
    await lab.host(1).sh('ip addr add 192.168.9.7/24 dev eth0');
    await screen.paste('pi@10.77.0.12', 'pi3=pi@10.77.0.13');
    await screen.shows(/pi2 .*● Debian[\s\S]*pi3 .*● Debian[\s\S]*3 members/);
    await answerScreens(screen, {}, 'sanTable');
    await screen.shows(/pi2 also has 192\.168\.9\.7 \(eth0\)[\s\S]*tab add 192\.168\.9\.7/);
    await screen.press('Tab');
    await screen.shows(/other names +192\.168\.9\.7/);
    await answerScreens(screen);
    await screen.press('Enter');
    await screen.shows(/homelab on pi1, pi2 and pi3[\s\S]*y apply/);
    // Back to the answers, and from there to the plan once more: the same profile is saved again.
    await screen.press('Escape');
    await screen.shows(/Which CA signs the certificates/);
    await screen.press('Enter');
    await screen.shows(/homelab on pi1, pi2 and pi3[\s\S]*y apply/);
    expect(await listLockedHosts(lab)).toEqual([]);
    expect((await lab.host(0).exec('test -e /etc/etcd/ssl')).code).not.toBe(0);
    await screen.press('y');
    await screen.shows(/\d %[\s\S]*x stop cleanly/);
    await screen.press('q');
    await screen.shows(/Stop cleanly\?/);
    await screen.press('y');
    await screen.shows(/progress is kept[\s\S]*⏎ (resume|check again)/);
    expect(await listLockedHosts(lab)).toEqual([]);
    await screen.press('Enter');
    await screen.shows(/homelab[\s\S]*y apply/);
    await screen.press('y');
    await screen.shows(/100 %[\s\S]*✓ \S+ is healthy: /, 90_000);
    await screen.press('Enter');
    await screen.shows(/homelab +● healthy +3 of 3 up, tolerates 1 failure/);
    await screen.press('q');
    await expectPrompt(screen, 0);
    expect(await screen.visible()).not.toContain('q quit');
    const left = (await screen.text()).split('\n');
    expect(left.join('\n')).toContain('homelab is healthy: 3 of 3 up, tolerates 1 failure');
    for (const next of ['shell homelab', 'handoff prometheus homelab', 'snapshot list homelab'])
      expect(left.some((line) => line.startsWith(`  etcd-wizard ${next} `))).toBe(true);
    expect(left.join('\n')).not.toContain('handoff kubeadm');
    expect(await lab.run(['health', 'homelab', '--once'])).toMatchObject({ code: 0 });
    const server = await lab.host(1).sh('openssl x509 -in /etc/etcd/ssl/server.pem -noout -ext subjectAltName');
    expect(server).toContain('IP Address:192.168.9.7');
  });

  it('builds a cluster in plain-text mode and suggests another name when the default is taken', async () => {
    screen = await Screen.shell(lab.controller);
    await screen.type(`$EW new --plain${REPORT_END}`);
    await answerLines(screen, { topology: '?', hosts: 'pi4=pi@10.77.0.14' }, /Name +homelab-2[\s\S]*q to quit>$/);
    await answerLines(screen, { name: 'single', consumers: '1 2' }, /Plan for single[\s\S]*\[y\/N\]$/);
    expect(await screen.text()).toMatch(/pi4: Debian 12[\s\S]*│ API server │[\s\S]*etcd and the API server are\s+down/);
    await screen.type('d');
    await screen.until(/\+ETCD_NAME="?pi4[\s\S]*\[y\/N\]/);
    await screen.type('n');
    await screen.until(/single is saved[\s\S]*e to change an answer/);
    await screen.type('e');
    await screen.until(/e to change an answer[\s\S]*Enter to accept/);
    await screen.type('');
    await screen.until(/e to change an answer[\s\S]*Plan for single[\s\S]*\[y\/N\]/);
    await screen.type('y');
    await expectPrompt(screen, 0);
    const left = await screen.text();
    expect(left).toContain('single is healthy: 1 of 1 up');
    for (const next of ['shell', 'handoff kubeadm', 'handoff k3s'])
      expect(left).toContain(`  etcd-wizard ${next} single `);
  });

  it('runs in plain-text mode on a terminal without cursor control and keeps the answers on Ctrl-C', async () => {
    screen = await Screen.shell(lab.controller, { env: { TERM: 'dumb' } });
    await screen.type(`$EW new${REPORT_END}`);
    await answerLines(screen, { hosts: 'pi@10.77.0.14' }, /: Debian 12[\s\S]*Number \[1\]:$/);
    await screen.type('<');
    await screen.until(/Number \[1\]: <[\s\S]*host 2>\s*$/);
    await screen.press('C-c');
    await expectPrompt(screen, 130);
    expect(await screen.text()).toContain('Your answers are saved');
  });
});

describe('home screen', () => {
  it('mends settings with an error in the user’s editor, and selects the cluster afterwards', async () => {
    const file = join(lab.controller.home, '.config/etcd-wizard/profiles/homelab.yaml');
    const before = await readFile(file, 'utf8');
    await writeFile(file, before.replace('topology: external', 'topology: extrenal'));
    screen = await Screen.shell(lab.controller, { env: { EDITOR: 'sed -i s/extrenal/external/' } });
    await screen.type(`$EW${REPORT_END}`);
    await screen.shows(/homelab +▲ settings +are invalid; c to fix/);
    await screen.press('c');
    await screen.shows(/Nothing to do.*continue/s);
    await screen.press('Enter');
    await screen.shows(/homelab +● healthy.*❯ Troubleshoot/s);
    await screen.press('Escape');
    await screen.shows(/esc home/);
    await screen.press('Escape');
    await screen.shows(/❯ homelab +● healthy/);
    expect(await readFile(file, 'utf8')).toBe(before);
    await screen.press('q');
    await expectPrompt(screen, 0);
  });
});

describe('health pane', () => {
  it('reports a host that loses power and its recovery', async () => {
    screen = await Screen.shell(lab.controller, { columns: 60, rows: 20 });
    await screen.type(`$EW health homelab --watch --interval 1${REPORT_END}`);
    await screen.shows(/● healthy +3 of 3 up, tolerates 1 failure/);
    await lab.host(1).kill();
    await screen.shows(/▲ degraded +2 of 3 up, no fault tolerance[\s\S]*pi2 +✗ down/);
    await screen.resize(20, 5);
    await screen.shows(/window too small/);
    await screen.resize(80, 24);
    await lab.host(1).boot();
    await screen.shows(/● healthy +3 of 3 up, tolerates 1 failure/, 60_000);
    await screen.press('q');
    await expectPrompt(screen, 0);
  });
});

describe('names without a DNS server', () => {
  it('are written with a key, and etcdctl works although this computer cannot resolve them', async () => {
    await rm(join(lab.controller.home, '.local/state/etcd-wizard/wizard-draft.json'), { force: true });
    screen = await openWithEtcdctl(lab);
    await screen.type(`$EW new${REPORT_END}`);
    await screen.shows(/Which hosts will run etcd/);
    await screen.paste('pat@10.77.0.16', 'pat@10.77.0.15');
    await screen.shows(/waiting for a password/);
    await enterSudoPassword(screen);
    await answerScreens(screen, { name: 'attic' });
    await answerScreens(screen, { addressing: 'by DNS name' }, 'names');
    await screen.shows(/● Topology[\s\S]*pi6[\s\S]*pi5/);
    await screen.type('pi6.attic.home');
    await screen.type('pi5.attic.home');
    await screen.shows(/home to the top/);
    await screen.press('Home');
    await screen.shows(/❯ Show the plan/);
    await screen.press('Enter');
    await screen.shows(/● Plan[\s\S]*w {2}write the names/);
    await screen.press('w');
    await screen.shows(/● Plan[\s\S]*\/etc\/hosts[\s\S]*y apply/);
    await screen.press('y');
    await screen.shows(/review the rest[\s\S]*y apply/);
    await screen.press('y');
    await expectWorkingShell(screen, '▲ healthy over SSH only');
    expect(await lab.host(4).sh('getent hosts pi6.attic.home')).toContain('10.77.0.16');
  });

  it('give way to IP addresses although the members cannot find each other', async () => {
    const env = { ETCD_WIZARD_SUDO_PASSWORD: USERS.pat.password };
    await lab.run(['handoff', 'dns', 'attic', '--install-hosts', '--remove', '--yes'], { env });
    for (const host of lab.hosts.slice(4)) await host.sh('systemctl stop etcd');
    const file = join(lab.controller.home, '.config/etcd-wizard/profiles/attic.yaml');
    await writeFile(file, (await readFile(file, 'utf8')).replace('addressing: dns', 'addressing: ip'));
    const [update = []] = listPrinted((await lab.run(['plan', 'attic'], { env })).stderr);
    const updated = await lab.run([...update, '--yes'], { env });
    expect(updated, updated.stdout + updated.stderr).toMatchObject({ code: 0 });
    expect(await lab.run(['plan', 'attic'], { env })).toMatchObject({ code: 0 });
  });
});
