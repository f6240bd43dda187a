/** Pasted errors of programs that cannot reach a member outside a container, or that it refuses. table.ts names each one's source. */
import { waitFor } from '../../setup/process.ts';
import { LAYOUTS } from '../hand-built/layouts.ts';
import { startPatroni } from '../hand-built/programs.ts';
import { copyFromJournal, failCommand, startKubeadmNode } from '../scenario.ts';
import { addAccount, BOTH_USAGES, type Build, SERVER_FILES, startMember, startService, writePair } from './site.ts';

// One member stands for the cluster. The place of the CA's key is assumed.
export const advertisedAddress: Build = async (site) => {
  const host = site.host(0);
  const folder = '/etc/ssl/etcd';
  const ca = await site.issue({ name: 'etcd-ca' });
  const sans = ['IP:127.0.0.1', 'DNS:localhost'];
  await startMember(site, host, { ca, sans, caFile: `${folder}/ca.crt`, more: ['--enable-v2'] });
  const pair = await site.issue({ name: 'client', signer: ca, usages: 'clientAuth' });
  await writePair(host, [`${folder}/client.crt`, `${folder}/client.key`], pair);
  const files = `--ca-file=${folder}/ca.crt --cert-file=${folder}/client.crt --key-file=${folder}/client.key`;
  const line = `sudo ETCDCTL_API=2 etcdctl --endpoint=https://127.0.0.1:2379 ${files} --no-sync cluster-health`;
  const [symptom, success] = [/certificate is valid for 127\.0\.0\.1, not/, /cluster is healthy/];
  return {
    ...(await failCommand(site.lab, { host, account: 'pi', name: 'etcdctl', line, symptom, success })),
    caKey: await site.keepCa('ca', ca),
    async solve() {
      const request = { name: 'etcd', signer: ca, usages: BOTH_USAGES, sans: [...sans, `IP:${host.address}`] };
      await writePair(host, SERVER_FILES, await site.issue(request), 'etcd');
      await host.sh('systemctl restart etcd');
      return undefined;
    },
  };
};

// etcd 3.4 starts its gateway by default only without a configuration file. One member stands for the cluster.
export const noGateway: Build = async (site) => {
  const [member, host] = [site.host(0), site.host(3)];
  const configFile = '/etc/etcd/etcd.yml';
  const config = [
    `name: ${member.name}`,
    'data-dir: /var/lib/etcd',
    `listen-client-urls: http://${member.address}:2379,http://127.0.0.1:2379`,
    `advertise-client-urls: http://${member.address}:2379`,
  ];
  await addAccount(member);
  await member.write(configFile, `${config.join('\n')}\n`);
  await startService(member, [`--config-file ${configFile}`]);
  await member.sh('systemctl start etcd');
  const { file, works } = await startPatroni(site.lab, {}, false, host);
  return {
    error: await copyFromJournal(host, 'patroni', /Failed to get list of machines.*404 page not found/),
    host,
    account: 'pi',
    client: { name: 'Patroni', file, unit: 'patroni' },
    works,
    async solve() {
      await member.sh(`echo 'enable-grpc-gateway: true' >>${configFile} && systemctl restart etcd`);
      await host.sh('systemctl restart patroni');
      return undefined;
    },
  };
};

// This is the comment of 2018, on a Kubernetes node. kubeadm is assumed, and the v3 API stands for v2.
export const plainEndpoint: Build = async (site) => {
  const host = site.host(0);
  const folder = '/etc/kubernetes/pki/etcd';
  await startKubeadmNode(host);
  const line = "etcdctl --endpoints 'http://127.0.0.1:2379' member list";
  const symptom = /context deadline exceeded/;
  const files = `--cacert ${folder}/ca.crt --cert ${folder}/healthcheck-client.crt --key ${folder}/healthcheck-client.key`;
  return {
    ...(await failCommand(site.lab, { host, account: 'pi', name: 'etcdctl', line, symptom, success: /started/ })),
    caKey: `pi@${host.address}:${folder}/ca.key`,
    solve: async () => `sudo ${line.replace('http:', 'https:')} ${files}`,
  };
};

// A current etcd words the error differently, and also refuses a token beside a Common Name. The reporter's system trusts the CA.
export const nameThroughGateway: Build = async (site) => {
  const [member, host] = [site.host(0), site.host(3)];
  const [account, password] = ['etcd_admin', 'orange-teapot'];
  const files = [`/root/certs/${account}.cer`, `/root/certs/${account}.key`] as const;
  const ca = await site.issue({ name: 'Company CA' });
  await LAYOUTS.yaml.prepare(member);
  await startMember(site, member, { ca });
  await member.sh(`export ETCDCTL_CACERT=/etc/ssl/etcd/ca.pem ETCDCTL_CERT=${SERVER_FILES[0]} ETCDCTL_KEY=${SERVER_FILES[1]}
    export ETCDCTL_ENDPOINTS=https://127.0.0.1:2379
    etcdctl put /city Lyon && etcdctl role add writer && etcdctl role grant-permission writer --prefix readwrite /
    etcdctl user add ${account}:${password} && etcdctl user grant-role ${account} writer
    etcdctl user add root:root-${password} && etcdctl user grant-role root root && etcdctl auth enable`);
  await host.sh('cat >>/etc/ssl/certs/ca-certificates.crt', { input: ca.certificate });
  await writePair(host, files, await site.issue({ name: account, signer: ca, usages: 'clientAuth' }));
  const curl = `curl -s -X POST --cert ${files[0]} --key ${files[1]} -L https://${member.name}.lan:2379/v3`;
  const line = `${curl}/kv/range -d '{"key": "${btoa('/city')}"}'`;
  const [symptom, success] = [/CommonName of client/, new RegExp(btoa('Lyon'))];
  return {
    ...(await failCommand(site.lab, { host, account: 'root', name: 'curl', line, symptom, success })),
    caKey: await site.keepCa('ca', ca),
    answerPrompts(transcript) {
      const lines = transcript.match(/^ +TOKEN=.*\n.*\$TOKEN.*/gm)?.at(-1);
      return lines && `printf '%s\\n' ${account} ${password} | {\n${lines}\n}`;
    },
    async solve() {
      await writePair(host, files, await site.issue({ name: '', signer: ca, usages: 'clientAuth' }));
      const answer = await host.sh(`${curl}/auth/authenticate -d '${JSON.stringify({ name: account, password })}'`);
      return `${line} -H 'Authorization: ${JSON.parse(answer).token}'`;
    },
  };
};

// The reporter starts etcd in a shell; here it is a unit. The error is a screenshot, so the remote command is assumed.
export const defaultListener: Build = async (site) => {
  const [member, host] = [site.host(0), site.host(1)];
  const start = (...flags: string[]) => startService(member, ['--data-dir=/var/lib/etcd', ...flags]);
  await addAccount(member);
  await start();
  await waitFor('a local write', async () => (await member.exec('etcdctl put x y')).code === 0, 60_000, 500);
  const line = `etcdctl --endpoints=${member.address}:2379 put x y`;
  const symptom = /context deadline exceeded/;
  return {
    ...(await failCommand(site.lab, { host, account: 'root', name: 'etcdctl', line, symptom, success: /^OK$/m })),
    async solve() {
      await start('--listen-client-urls=http://0.0.0.0:2379', '--advertise-client-urls=http://0.0.0.0:2379');
      await member.sh('systemctl restart etcd');
      return undefined;
    },
  };
};
