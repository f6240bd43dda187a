/** A home in which the members of `try` run in memory, in place of processes of etcd. */
import { mkdir, readdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterEach, beforeEach, vi } from 'vitest';
import { parseEnvironmentFile } from '../../../src/etcd/environment-file.ts';
import { findFault } from '../../../src/sandbox/faults/index.ts';
import { EmbeddedService } from '../../../src/sandbox/supervisor.ts';
import { Home } from '../../support/home.ts';
import { MemoryEtcd } from '../../support/memory-etcd.ts';

const VERSION = '3.9.1';
const FAULTS = ['member-down', 'client-without-certificate'].map(findFault);

export class PracticeHome extends Home {
  readonly etcd = new MemoryEtcd();
  readonly #runs = join(this.path, '.cache/etcd-wizard/try');

  constructor() {
    super();
    beforeEach(async () => {
      this.clear();
      await this.etcd.reset();
      await mkdir(join(this.path, 'bin'));
      await writeFile(join(this.path, 'bin/etcd'), `#!/bin/sh\necho "etcd Version: ${VERSION}"\n`, { mode: 0o755 });
      vi.stubEnv('PATH', `${join(this.path, 'bin')}:${process.env.PATH}`);
      const { prototype } = EmbeddedService;
      vi.spyOn(prototype, 'start').mockImplementation(({ host }) => this.#start(host));
      // They stop together: a plan would take one that answers without a process for another program on its port.
      for (const method of ['stop', 'stopAll'] as const)
        vi.spyOn(prototype, method).mockImplementation(async () => void (await this.etcd.stop()));
      // These members are affected at once.
      for (const fault of FAULTS) fault.settleSeconds = 0;
    });
    afterEach(async () => {
      vi.restoreAllMocks();
      vi.unstubAllEnvs();
      for (const fault of FAULTS) delete fault.settleSeconds;
      await this.etcd.stop();
    });
  }

  /** @returns the members that run, and `folder` for each folder of a run */
  async listLeftovers(): Promise<string[]> {
    const folders = await readdir(this.#runs).catch(() => []);
    return [...['m1', 'm2', 'm3'].filter(this.etcd.isRunning), ...folders.map(() => 'folder')];
  }

  override nameWords(text: string): string {
    return super
      .nameWords(text)
      .replaceAll(/(127\.0\.0\.1(?::| port ))\d+/g, '$1PORT')
      .replaceAll(/(?<=etcd-wizard\/try\/)[^/\s]+/g, 'RUN')
      .replaceAll(/ +\d+(?:\.\d)? ms\b */g, ' LATENCY ')
      .replaceAll(/\bleader m\d/g, 'leader ONE');
  }

  async #start(name: string): Promise<void> {
    const [run = ''] = await readdir(this.#runs);
    const settings = parseEnvironmentFile(await readFile(join(this.#runs, run, name, 'etcd.conf'), 'utf8'));
    const readTls = async (prefix: string) => {
      const [cert = '', key = '', ca = ''] = await Promise.all(
        ['CERT', 'KEY', 'TRUSTED_CA'].map((each) => readFile(settings[`ETCD_${prefix}${each}_FILE`] ?? '', 'utf8')),
      );
      return { readPair: () => ({ cert, key }), ca, requestCert: true, rejectUnauthorized: true, allowHTTP1: true };
    };
    const tls = { client: await readTls(''), peer: await readTls('PEER_') };
    const log = join(this.#runs, run, name, 'data/member/wal');
    await mkdir(log, { recursive: true, mode: 0o700 });
    await writeFile(join(log, '0.wal'), '');
    await this.etcd.halt(name);
    await this.etcd.run(name, VERSION, settings, tls);
  }
}
