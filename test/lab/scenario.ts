/** A failing program on lab hosts, what its user knows about it, and the parts that such scenarios are built from. */
import { readFile } from 'node:fs/promises';
import { expect } from 'vitest';
import { etcdBinaries } from '../setup/etcd.ts';
import { waitFor } from '../setup/process.ts';
import { LAYOUTS } from './hand-built/layouts.ts';
import type { Host } from './host.ts';
import type { Lab } from './lab.ts';

export interface Scenario {
  /** What the user pastes. */
  error: string;
  /** Where the error appeared. */
  host: Host;
  /** The user's login on every host. */
  account: 'root' | 'pi';
  /** The failing client, or `etcd` with its line if the user starts it by hand. Absent if only etcd's service fails. */
  client?: Client;
  /** Where the user keeps the CA's key, as FILE or HOST:FILE. Absent if there is none. */
  caKey?: string;
  /** Asks the real program. @param line the client's command line, with the edits that the user has made */
  works(line: string | undefined): Promise<boolean>;
}

export interface Client {
  name: string;
  /** Its settings, if it has a file. */
  file?: string;
  /** What the user types, if it is a command. */
  line?: string;
  /** Who types the line, and where. Default: as the doctor suggests. */
  account?: string;
  folder?: string;
  /** The service to restart after an edit by hand. */
  unit?: string;
}

interface Command extends Pick<Scenario, 'host' | 'account'> {
  name: string;
  line: string;
  /** Where the user types it. Default: the home folder. */
  folder?: string;
  /** In the output of the failing command. */
  symptom: RegExp;
  /** In the output of a command that does what the user wanted. */
  success: RegExp;
}

/** Runs a command that has to fail. The user pastes it with its prompt and its output. */
export async function failCommand(lab: Lab, { host, account, name, line, folder, symptom, success }: Command) {
  // Programs print other things if they have no terminal.
  const type = async (typed: string) => {
    const script = folder === undefined ? typed : `cd ${folder}\n${typed}`;
    const result = await lab.controller.openssh(['-tt', `${account}@${host.address}`, script], { timeoutMs: 60_000 });
    return { ...result, stdout: result.stdout.replaceAll('\r', '') };
  };
  let output = '';
  const fail = async () => {
    output = (await type(line)).stdout.trim();
    return output;
  };
  // With TLS 1.3, a client sometimes notices the closed connection before it reads the alert.
  await expect.poll(fail, { timeout: 60_000 }).toMatch(symptom);
  const prompt = `${account}@${host.name}:${folder ?? '~'}${account === 'root' ? '#' : '$'}`;
  return {
    error: `${prompt} ${line}\n${output}`,
    host,
    account,
    client: { name, line },
    async works(edited = line) {
      const result = await type(edited);
      return result.code === 0 && success.test(result.stdout);
    },
  } satisfies Scenario;
}

/** Waits for a symptom in a service's journal. @returns its line, after the two lines before it */
export async function copyFromJournal(host: Host, unit: string, symptom: RegExp): Promise<string> {
  let lines: string[] = [];
  const findSymptom = () => lines.findLastIndex((line) => symptom.test(line));
  const hasSymptom = async () => {
    lines = (await host.sh(`journalctl --no-pager -n 3000 -u ${unit}`)).split('\n');
    return findSymptom() >= 0;
  };
  await waitFor(`${symptom} in the journal`, hasSymptom, 90_000, 1_000).catch((error: Error) => {
    throw new Error(`${error.message}\n${lines.slice(-8).join('\n')}`);
  });
  return lines.slice(Math.max(0, findSymptom() - 2), findSymptom() + 1).join('\n');
}

/** kubeadm's own certificates and etcd pod under a real kubelet, with etcdctl on the host. */
export async function startKubeadmNode(host: Host): Promise<void> {
  await LAYOUTS.kubeadm.prepare(host);
  const { etcdctl } = await etcdBinaries('3.4');
  await host.write('/usr/local/bin/etcdctl', await readFile(etcdctl), { mode: 0o755 });
  await host.sh('kubeadm init phase certs all');
  const { folder, metricsUrl, start } = LAYOUTS.kubeadm;
  const [clientUrl, peerUrl] = [`https://${host.address}:2379`, `https://${host.address}:2380`];
  await start(host, {
    'advertise-client-urls': clientUrl,
    'cert-file': `${folder}/server.crt`,
    'client-cert-auth': 'true',
    'data-dir': '/var/lib/etcd',
    'initial-advertise-peer-urls': peerUrl,
    'initial-cluster': `${host.name}=${peerUrl}`,
    'key-file': `${folder}/server.key`,
    'listen-client-urls': `https://127.0.0.1:2379,${clientUrl}`,
    'listen-metrics-urls': metricsUrl,
    'listen-peer-urls': peerUrl,
    name: host.name,
    'peer-cert-file': `${folder}/peer.crt`,
    'peer-client-cert-auth': 'true',
    'peer-key-file': `${folder}/peer.key`,
    'peer-trusted-ca-file': `${folder}/ca.crt`,
    'trusted-ca-file': `${folder}/ca.crt`,
  });
  const isHealthy = async () => (await host.exec('curl -sf http://127.0.0.1:2381/health')).code === 0;
  await waitFor('the etcd pod', isHealthy, 120_000, 1_000);
}
