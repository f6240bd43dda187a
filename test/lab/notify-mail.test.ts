/** Messages of the hosts through a real mail server, which lets its own network write, and everybody else with a login over TLS. */
import { symlink, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { extraRepository, MAIL_SERVER } from './image.ts';
import { Lab } from './lab.ts';

const PASSWORD = 'fünf "Raben" \\ $HOME';

const SERVER = `set -e
export DEBIAN_FRONTEND=noninteractive
echo 'postfix postfix/main_mailer_type select Local only' | debconf-set-selections
apt-get -qq -y install postfix sasl2-bin libsasl2-modules
openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 9 -subj /CN=mail.lan -addext subjectAltName=DNS:mail.lan \\
  -keyout /etc/postfix/key.pem -out /etc/postfix/certificate.pem
printf 'pwcheck_method: auxprop\\nauxprop_plugin: sasldb\\nmech_list: PLAIN LOGIN\\n' >/etc/postfix/sasl/smtpd.conf
printf %s "$1" | saslpasswd2 -p -c -u mail.lan hosts
chown postfix /etc/sasldb2
postconf -F '*/*/chroot = n'
postconf -e inet_interfaces=all mydestination=mail.lan,localhost myhostname=mail.lan smtpd_tls_cert_file=/etc/postfix/certificate.pem \\
  smtpd_tls_key_file=/etc/postfix/key.pem smtpd_tls_security_level=may smtpd_sasl_local_domain=mail.lan smtpd_helo_required=yes \\
  smtpd_helo_restrictions=reject_invalid_helo_hostname,reject_non_fqdn_helo_hostname
postconf -M submission/inet='submission inet n - n - - smtpd -o smtpd_tls_security_level=encrypt -o smtpd_sasl_auth_enable=yes -o smtpd_client_restrictions=permit_sasl_authenticated,reject'
postfix stop 2>/dev/null || true
systemctl restart postfix`;

describe('notify by e-mail', () => {
  let lab: Lab;
  const notify = (...args: string[]) => lab.run(['notify', 'homelab', '--to', 'mail:pi@mail.lan', '--yes', ...args]);
  /** Waits until a mail has come, and takes it out. */
  const receive = async () => {
    const mail = await lab
      .host(1)
      .sh(
        'for try in $(seq 50); do [ ! -s /var/mail/pi ] || break; sleep 0.1; done; cat /var/mail/pi; : >/var/mail/pi',
      );
    const [head = '', body = ''] = mail.split(/\n\n(.*)/s);
    const subject = /^Subject: =\?UTF-8\?B\?(.*)\?=$/m.exec(head)?.[1] ?? '';
    return { head, subject: `${Buffer.from(subject, 'base64')}`, text: `${Buffer.from(body, 'base64')}` };
  };

  beforeAll(async () => {
    lab = await Lab.start({ hosts: 2, names: { 'mail.lan': '10.77.0.12' } });
    const repositories = {
      curl: await extraRepository('bookworm', 'curl'),
      mail: await extraRepository('bookworm', ...MAIL_SERVER),
    };
    for (const [name, path] of Object.entries(repositories)) await symlink(path, join(lab.www, name));
    const [member, server] = [lab.host(0), lab.host(1)];
    await member.sh('sed s/debian/curl/ /etc/apt/sources.list >/root/list; cat /root/list >>/etc/apt/sources.list');
    await server.sh('sed -i s/debian/mail/ /etc/apt/sources.list; apt-get -qq update');
    await server.sh(SERVER, { args: [PASSWORD] });
    await member.write('/usr/local/share/ca-certificates/mail.crt', await server.read('/etc/postfix/certificate.pem'));
    await member.sh('update-ca-certificates');
    const hosts = [{ name: member.name, address: member.address, ssh: { user: 'pi' } }];
    const path = await lab.controller.profile({ name: 'homelab', hosts }, { file: 'homelab.yaml' });
    for (const args of [
      ['profile', 'import', path],
      ['replay', 'homelab'],
    ])
      expect(await lab.run([...args, '--yes'])).toMatchObject({ code: 0 });
    await writeFile(join(lab.controller.home, 'wrong'), 'wrong\n', { mode: 0o600 });
    await writeFile(join(lab.controller.home, 'password'), `${PASSWORD}\n`, { mode: 0o600 });
  }, 240_000);
  afterAll(() => lab?.stop());

  it('needs no login where the server takes mail from its own network', async () => {
    const { code, stderr } = await notify('--server', 'smtp://mail.lan', '--lang', 'fr');
    expect(code, stderr).toBe(0);
    const { head, subject, text } = await receive();
    expect(subject).toMatch(/^homelab: pi1 /);
    expect(text).toContain('hôtes');
    // ESMTPS: encrypted, as servers do among themselves.
    expect(head).toMatch(/^Received: from \[127\.0\.0\.1\] [^;]* with ESMTPS /m);
    expect(head).toMatch(/^From: pi@mail\.lan$/m);
  }, 120_000);

  it('logs in with a password of any characters, and says why the server refuses it', async () => {
    const login = ['--server', 'smtp://mail.lan:587', '--login', 'hosts@mail.lan'];
    const refused = await notify(...login, '--secret-file', 'wrong');
    expect(refused.code).not.toBe(0);
    expect(refused.stderr).toContain('Login denied');
    const { code, stderr } = await notify(...login, '--secret-file', 'password');
    expect(code, stderr).toBe(0);
    const { head, subject } = await receive();
    expect(subject).toBe('homelab: pi1 can send you alerts.');
    expect(head).toMatch(/^From: hosts@mail\.lan$/m);
  }, 120_000);

  it('notices without a mail that the password has changed', async () => {
    const check = () => lab.host(0).sh('cd /etc/etcd-wizard/notify; ./watch.sh first; cat last');
    expect(await check()).toMatch(/^ok /);
    await lab.host(1).sh('echo another | saslpasswd2 -p -u mail.lan hosts');
    expect(await check()).toMatch(/^failed .*Login denied/);
    expect(await lab.host(1).read('/var/mail/pi')).toBe('');
  });
});
