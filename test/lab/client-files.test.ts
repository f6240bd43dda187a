/** The files of every kind of client through rotations between all CA sources, with only the printed commands. etcdctl is the judge. */
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { parse, stringify } from 'yaml';
import { inspectCertificates } from '../../src/pki/certificate.ts';
import { ROTATION_PHASES } from '../../src/plan/controller-state.ts';
import { describeVault } from '../ca/vault/under-test.ts';
import { must } from '../setup/process.ts';
import { Lab } from './lab.ts';
import { MEMBER_NET } from './network.ts';
import { runWizard } from './paste.ts';
import { LabVault, VAULT_NAME } from './vault.ts';

const DOOR = { port: 8201, tls: true };
const filesIn = (folder: string, name = 'client') => ['ca', name, `${name}-key`].map((file) => `${folder}/${file}.pem`);
const PKI = '/etc/kubernetes/pki';
/** CA, certificate and key on the client host. The last ones are a copy of the exported folder. */
const CLIENTS = [
  filesIn('/etc/rancher/k3s/etcd'),
  filesIn('/etc/patroni/etcd-homelab'),
  [`${PKI}/etcd/ca.crt`, `${PKI}/apiserver-etcd-client.crt`, `${PKI}/apiserver-etcd-client.key`],
  filesIn('/etc/etcd-clients/homelab-sensor'),
  filesIn('/root', 'my-app'),
];

describeVault('the files of clients', () => {
  let lab: Lab;
  let vault: LabVault;
  const readHome = (path: string) => readFile(join(lab.controller.home, path), 'utf8');
  const readState = (file: string) => readHome(`.local/state/etcd-wizard/homelab/${file}`).catch(() => '');
  const listNames = (pem: string) => (pem === '' ? [] : inspectCertificates(pem).map(({ subject }) => subject));

  async function setCa(ca: object): Promise<void> {
    const path = '.config/etcd-wizard/profiles/homelab.yaml';
    await writeFile(join(lab.controller.home, path), stringify({ ...parse(await readHome(path)), ca }));
  }

  /** Runs the command, then those that it prints for clients. */
  async function follow(line: string, code = 0): Promise<void> {
    const printed = await runWizard(lab, `${line} --yes`, code);
    expect(printed).not.toContain('cannot be updated');
    for (const command of new Set(printed.match(/(?<=etcd-wizard )(?:certs export|handoff) .*/g)))
      await runWizard(lab, `${command} --yes${/ (?:k3s|kubeadm|patroni) h/.test(command) ? ' --no-check' : ''}`);
  }

  /** @returns the names of the CAs that any client trusts */
  async function expectClientsWork(): Promise<string[]> {
    const host = lab.host(2);
    for (const path of filesIn('', 'my-app')) await host.write(`/root${path}`, await readHome(`app/tls${path}`));
    for (const [ca, cert, key] of CLIENTS)
      await host.sh(
        `etcdctl --endpoints https://${lab.host(0).address}:2379 --cacert ${ca} --cert ${cert} --key ${key} put a b`,
      );
    return [...new Set(listNames(await host.sh(`cat ${CLIENTS.map(([ca]) => ca).join(' ')}`)))];
  }

  beforeAll(async () => {
    lab = await Lab.start({ hosts: 3, names: { [VAULT_NAME]: `${MEMBER_NET}.1` } });
    vault = await LabVault.start(lab);
    await vault.open(DOOR);
    const variables = { VAULT_ADDR: vault.address(DOOR), VAULT_CACERT: vault.caFile, VAULT_TOKEN: vault.rootToken };
    Object.assign(lab.controller.variables, variables);
    const request = 'req -x509 -newkey rsa:2048 -nodes -days 3650 -addext keyUsage=critical,keyCertSign,cRLSign';
    for (const name of ['Home', 'Other']) {
      const args = `${request} -subj /CN=${name} -keyout ${name}-key.pem -out ${name}.pem`.split(' ');
      await must('openssl', args, { cwd: lab.controller.home });
    }
    const hosts = lab.hosts.slice(0, 2).map(({ name, address }) => ({ name, address, ssh: { user: 'pat' } }));
    await runWizard(lab, `profile import ${await lab.controller.profile({ hosts })} --yes`);
    await runWizard(lab, 'replay homelab --yes');
    const { address } = lab.host(2);
    await lab.host(2).sh('useradd --system --user-group postgres');
    for (const kind of ['k3s', 'patroni', 'kubeadm'])
      await runWizard(lab, `handoff ${kind} homelab --hosts ${address} --no-check --yes`);
    await runWizard(lab, `handoff program homelab --client sensor --host pi@${address} --yes`);
    await runWizard(lab, 'handoff program homelab --client my-app --out app/tls --yes');
  }, 600_000);
  afterAll(async () => {
    await vault?.stop();
    await lab?.stop();
  });

  const existing = (name: string, more: object) => {
    const [certFile, keyFile] = [`${name}.pem`, `${name}-key.pem`].map((file) => join(lab.controller.home, file));
    return { source: 'existing', dedicated: true, existing: { certFile, keyFile, ...more } };
  };
  const toVault = () => {
    const roles = { server: 'etcd', peer: 'etcd', client: 'etcd-client' };
    const place = { address: vault.address(DOOR), caFile: vault.caFile };
    return { source: 'vault', vault: { ...place, auth: 'token', mount: 'pki-etcd', roles } };
  };

  it.each([
    ['an existing CA', () => existing('Home', {})],
    ['self-signed CAs', () => ({ source: 'self-signed' })],
    ['Vault', toVault],
    ['intermediate CAs', () => existing('Home', { intermediate: true })],
  ])(
    'work in every phase of a move to %s, without a peer CA, and end without the old CAs',
    async (name, describeCa) => {
      const before = await expectClientsWork();
      await setCa(describeCa());
      if (name === 'Vault') await runWizard(lab, 'vault prepare homelab --yes');
      let trusted: string[] = [];
      for (const _ of ROTATION_PHASES) {
        await follow('certs rotate-ca homelab');
        trusted = await expectClientsWork();
        expect(trusted.join()).not.toContain('peer CA');
        await runWizard(lab, 'doctor homelab');
      }
      expect(trusted.filter((each) => before.includes(each))).toEqual([]);
    },
    900_000,
  );

  it('work after a theft and a renewal, and trust only the new CA', async () => {
    await setCa(existing('Other', {}));
    await follow('certs rotate-ca homelab --stolen', 4);
    const readCertificates = () => Promise.all(CLIENTS.map(([, cert = '']) => lab.host(2).read(cert)));
    expect(await expectClientsWork()).toEqual(listNames(await readState('ca.pem')));
    const before = await readCertificates();
    await follow('certs renew homelab --all');
    await expectClientsWork();
    expect((await readCertificates()).filter((each) => before.includes(each))).toEqual([]);
  }, 900_000);
});
