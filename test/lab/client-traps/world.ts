/** What all cases share: the lab, its clusters, and a company with a CA and a wiki of its own. */
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { type Running, start } from '../../setup/process.ts';
import { issue, type Pair, type Request } from '../hand-built/pki.ts';
import type { Host } from '../host.ts';
import { Lab } from '../lab.ts';
import { buildByHand, buildSaved, type Cluster } from './clusters.ts';

export const WIKI = 'wiki.lan';
export const WIKI_PORT = 8443;
/** It claims to be the wiki, with a certificate from the CA of the hand-built cluster. */
export const IMPOSTOR_PORT = 8444;

export class World {
  readonly lab: Lab;
  readonly handBuilt: Cluster;
  readonly companyCa: Pair;
  readonly #wiki: Running;
  #saved: Promise<Cluster> | undefined;
  #isUsed = false;

  private constructor(lab: Lab, handBuilt: Cluster, companyCa: Pair, wiki: Running) {
    this.lab = lab;
    this.handBuilt = handBuilt;
    this.companyCa = companyCa;
    this.#wiki = wiki;
  }

  /** @param hasSaved adds a host for a saved cluster, which the first case that needs it sets up */
  static async start(hasSaved: boolean): Promise<World> {
    const hosts = ['pi1', 'db1', ...(hasSaved ? ['pi2'] : [])];
    const lab = await Lab.start({ hosts, etcd: ['3.5', 'clients', 'present'] });
    try {
      const handBuilt = await buildByHand(lab);
      const companyCa = await issue(join(lab.controller.home, 'pki'), { name: 'company-ca' });
      return new World(lab, handBuilt, companyCa, await startWiki(lab, companyCa, handBuilt.ca));
    } catch (error) {
      await lab.stop();
      throw error;
    }
  }

  issue(request: Request): Promise<Pair> {
    return issue(join(this.lab.controller.home, 'pki'), request);
  }

  getSaved(): Promise<Cluster> {
    this.#saved ??= buildSaved(this.lab, this.lab.host(2));
    return this.#saved;
  }

  /** @returns the clients' host, with nothing left of an earlier case */
  async resetHost(): Promise<Host> {
    const host = this.lab.host(1);
    if (this.#isUsed) await host.reflash();
    this.#isUsed = true;
    await host.sh('useradd -m app && useradd -m billing && chmod 755 /home/app /home/billing');
    return host;
  }

  async stop(): Promise<void> {
    this.#wiki.child.kill('SIGKILL');
    await this.#wiki.done;
    await this.lab.stop();
  }
}

async function startWiki(lab: Lab, companyCa: Pair, etcdCa: Pair): Promise<Running> {
  const { home } = lab.controller;
  const describePort = async (signer: Pair) => {
    const pair = await issue(join(home, 'pki'), { name: WIKI, signer, usages: 'serverAuth', sans: [`DNS:${WIKI}`] });
    return { cert: pair.certificate, key: pair.key, ca: companyCa.certificate };
  };
  const ports = { [WIKI_PORT]: await describePort(companyCa), [IMPOSTOR_PORT]: await describePort(etcdCa) };
  await writeFile(join(home, 'wiki.json'), JSON.stringify(ports));
  await lab.dns({ [WIKI]: lab.address });
  const args = [fileURLToPath(new URL('wiki.mjs', import.meta.url)), lab.address, join(home, 'wiki.json')];
  return start(...lab.controller.command(process.execPath, args), { timeoutMs: 0 });
}
