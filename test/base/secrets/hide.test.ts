import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { hideInLines, hideInValue, hideSecrets } from '../../../src/base/secrets/hide.ts';
import { root } from '../../sources.ts';

/** Every secret holds this word. */
const SECRET = 'Ex4mple-PLANTED-1';
const BASE64 = Buffer.from(`root:${SECRET}`).toString('base64');

const TEXTS = [
  `dialling https://root:${SECRET}@10.0.11.1:2379`,
  `dialling https://${SECRET}@10.0.11.1:2379`,
  `postgres://app:${SECRET}@db:5432 connection refused`,
  `http_proxy=http://me:${SECRET}@proxy.home:3128`,
  `ssh pi:${SECRET}@10.0.11.1`,
  `Authorization: Bearer ${SECRET}abc.def`,
  `Authorization: Basic ${BASE64}`,
  `ETCDCTL_PASSWORD=${SECRET}`,
  `ETCDCTL_USER=root:${SECRET} etcdctl endpoint health`,
  `Environment="ETCDCTL_USER=root:${SECRET}"`,
  `"password":"${SECRET}"`,
  `\\"password\\":\\"${SECRET}\\"`,
  `password: ${SECRET}`,
  `{"password":"a\\"${SECRET}","user":"pi"}`,
  `password='${SECRET}\\' user='pi'`,
  `"msg":"password=${SECRET}\\nuser=pi"`,
  `password=a\\b${SECRET} user=pi`,
  `passphrase: correct horse ${SECRET} staple`,
  `{ user: pi, password: ${SECRET} }`,
  `user: pi\npassword: |\n  ${SECRET}\n  and more\nport: 22`,
  `ssh:\n  password:\n    ${SECRET}\n  port: 22`,
  `login failed with password: ${SECRET} for root`,
  `etcdctl --user root:${SECRET} get x`,
  `etcdctl --user=root:${SECRET} get x`,
  `etcdctl --password=${SECRET} get x`,
  `etcdctl --password ${SECRET} get x`,
  `etcdctl --password 'two words ${SECRET}' get x`,
  `curl -u root:${SECRET} https://10.0.11.1:2379/version`,
  `curl -uroot:${SECRET} https://10.0.11.1:2379/version`,
  `sshpass -p ${SECRET} ssh pi@pi1`,
  `sshpass -p'${SECRET}' ssh pi@pi1`,
  `openssl pkey -in ca.key -passin pass:${SECRET}`,
  `echo ${SECRET} | sudo -S systemctl restart etcd`,
  `echo '${SECRET}' | sudo -S -p '' id`,
  `printf '%s\\n' ${SECRET} | sudo -S id`,
  `sudo -S id <<< ${SECRET}`,
  `echo pi:${SECRET} | chpasswd`,
  `echo ${SECRET} | docker login -u pi --password-stdin mirror.home`,
  `K3S_TOKEN='${SECRET}'`,
  `vault_token = "${SECRET}"`,
  `X-Vault-Token: ${SECRET}`,
  `vault write auth/approle/login role_id=etcd secret_id=${SECRET}`,
  `https://mirror.home/etcd.tgz?token=${SECRET}`,
  `https://s3.home/etcd.tgz?X-Amz-Signature=${SECRET}&x=1`,
  `ansible_become_password=${SECRET}`,
  `ansible_ssh_pass=${SECRET}`,
  `- name: ROOT_PASSWORD\n  value: ${SECRET}`,
  `{"name":"ROOT_PASSWORD","value":"${SECRET}"}`,
  `machine pi1 login pi password ${SECRET}`,
  `<password>${SECRET}</password>`,
  `passwort: ${SECRET}`,
  `mot de passe: ${SECRET}`,
  `contraseña=${SECRET}`,
  `пароль: ${SECRET}`,
  `密码: ${SECRET}`,
];

describe('hideSecrets', () => {
  // After a change: npx vitest run test/base/secrets/hide.test.ts -u
  it('leaves the text around a secret as it was', async () => {
    await expect(`${TEXTS.map(hideSecrets).join('\n')}\n`).toMatchFileSnapshot('hide.txt');
  });

  it.each(TEXTS)('hides %s', (text) => {
    const shown = hideSecrets(text);
    expect(shown).not.toContain('PLANTED');
    expect(shown).not.toContain(BASE64);
    expect(shown).toContain('left out');
    expect(hideSecrets(shown)).toBe(shown);
  });

  it.each([
    ['Vault', 'hvs.CAESIJ1234567890abcdefghijkl'],
    ['Vault before 1.10', 's.Abcdefghijklmnopqrstuvwx'],
    ['K3s', `K10${'ab'.repeat(32)}::server:0123456789abcdef`],
    ['kubeadm', 'abcdef.0123456789ghijkl'],
    ['JWT', 'eyJhbGciOiJIUzI1NiJ9.eyJzdWIiOiIxIn0.c2lnbmF0dXJl'],
    ['GitHub', 'ghp_0123456789abcdefghijABCDEFGHIJ012345'],
  ])('hides a token of %s wherever it stands', (_issuer, token) => {
    expect(hideSecrets(`it was ${token} there`)).toBe('it was [left out] there');
  });

  it.each([
    'X509v3 Basic Constraints: critical',
    'Basic Authentication, or Bearer Tokens',
    'x509: certificate is valid for 10.0.20.31, not 10.0.31.1',
    '{"level":"warn","msg":"prober detected unhealthy status","remote-peer-id":"8e9e05c52164694d"}',
    '--trusted-ca-file=/etc/etcd/ssl/ca.pem --client-cert-auth=true --key-file=/etc/etcd/ssl/server-key.pem',
    'initial-cluster=pi1=https://10.0.11.1:2380,pi2=https://10.0.21.1:2380',
    '--initial-cluster-token=etcd-cluster-1 --name=pi1',
    'ETCD_INITIAL_CLUSTER_TOKEN="homelab-1f0c2a"',
    'schemaVersion: 1\nname: lab\netcd:\n  install: package\n  token: homelab-1f0c2a\nca:\n  source: vault',
    'name: lab\r\netcd:\r\n  install: package\r\n  token: homelab-1f0c2a\r\nca:\r\n  source: vault',
    'name: lab\retcd:\r  install: package\r  token: homelab-1f0c2a\rca:\r  source: vault',
    '{ "token": {\n  "type": "string" } }',
    'volumes:\n  - secret:\n      name: etcd-certs\n    password:\n      - a',
    'SHA256:nThbg6kXUpJWGl7E1IGOCspRomTxdCARLviKw6E5SY8',
    `${'0af1'.repeat(16)}  etcd-v3.5.33-linux-arm64.tar.gz`,
    'registry.k8s.io/etcd:3.6.8-0@sha256:f0f5a0c2b1',
    '--sudo-password-file /home/pi/pw --vault-credentials ~/logins --password-file=/run/secrets/pw',
    'password: $ETCD_PASSWORD',
    'vault write auth/approle/role/etcd secret_id_num_uses=0 secret_id_ttl=0 token_ttl=20m',
    'UID:8f3a0c11@etcd-wizard',
    'pd-ctl -u http://10.0.11.1:2379 member',
    "echo 'pi ALL=(ALL) NOPASSWD: ALL' >>/etc/sudoers.d/etcd-wizard",
    'sudo: a password is required',
    'ssh://pi@10.0.11.1:22, sftp://backup@nas.home/srv, pi@10.0.11.1:22, mailto:someone@example.org',
    'docker run --user 1000:1000 etcd; chown etcd:etcd /var/lib/etcd',
    'https://10.0.11.1:2379,https://10.0.21.1:2379',
    'systemd[1]: Started user@1000.service, getty@tty1.service',
  ])('keeps %s', (text) => {
    expect(hideSecrets(text)).toBe(text);
  });

  it('keeps every text of this program, in all languages', () => {
    const folder = join(root, 'languages');
    const texts = readdirSync(folder)
      .filter((name) => name.endsWith('.po'))
      .flatMap((name) => [
        ...readFileSync(join(folder, name), 'utf8').matchAll(/^msg(?:id|str) ((?:"(?:[^"\\]|\\.)*"\n?)+)/gm),
      ])
      .map(([, strings = '']) =>
        strings
          .trim()
          .split('\n')
          .map((each) => JSON.parse(each) as string)
          .join(''),
      );
    expect(texts.length).toBeGreaterThan(1000);
    expect(texts.filter((text) => hideSecrets(text) !== text)).toEqual([]);
  });

  it('keeps the logs by which the doctor is tested', () => {
    const lines = readFileSync(join(root, 'test/doctor/log-lines.txt'), 'utf8').split(/\r?\n/);
    expect(lines.length).toBeGreaterThan(500);
    expect(lines.filter((line) => hideSecrets(line) !== line)).toEqual([
      expect.stringContaining('ETCD_ROOT_PASSWORD=x'),
      // With this URL others could join the discovery.
      expect.stringContaining('"discovery-token"'),
    ]);
  });

  it('takes linear time', () => {
    const parts = [
      ...[
        '-----BEGIN ',
        '-----BEGIN PRIVATE KEY-----',
        '-----END PRIVATE KEY-----\n',
        'PRIVATE KEY-',
        'password',
        'password="',
      ],
      ...[
        'password=\\"',
        '--password ',
        'https://',
        'https://a:',
        'a:b@',
        '-',
        'eyJ',
        'echo ',
        'sudo -S ',
        'etcd:\n token',
      ],
      ...['Ab1+'.repeat(19).concat('\n'), ' ', '\\', '"', '\n', `${'x'.repeat(2001)}\n`],
    ];
    for (const part of parts) expect(hideSecrets(part.repeat(200_000 / part.length)).length).toBeGreaterThan(0);
  }, 60_000);
});

describe('data', () => {
  it('is copied without secrets', () => {
    expect(JSON.parse(JSON.stringify({ a: 1, b: [`password=${SECRET}`, null, true] }, hideInValue))).toEqual({
      a: 1,
      b: ['password=[left out]', null, true],
    });
  });

  it('of several lines is seen as a whole', () => {
    const lines = ['before', '-----BEGIN PRIVATE KEY-----', SECRET, '-----END PRIVATE KEY-----', 'after'];
    expect(hideInLines(lines)).toEqual(['before', '[private key left out]', 'after']);
    expect(hideInLines([])).toEqual([]);
  });
});
