/** Real etcdctl and curl, which read, write and watch with a party's files. */
import { createHash, X509Certificate } from 'node:crypto';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { Semaphore } from 'es-toolkit';
import { DEFAULT_ETCD, etcdBinaries } from '../../setup/etcd.ts';
import { type Result, type Running, start } from '../../setup/process.ts';
import type { Controller } from '../controller.ts';
import type { Host } from '../host.ts';
import type { Login } from './holders.ts';

export const TOOLS = ['etcdctl', 'curl', 'curl without Accept'] as const;
type Tool = (typeof TOOLS)[number];

export interface Files {
  /** The certificate and its key. Equal content has the same path. */
  path: string;
  hasCommonName: boolean;
  login?: Login;
}

export interface Target {
  tool: Tool;
  files: Files;
  member: Host;
  key: string;
}

/** Any other text is the output of a request without a clear answer, which never counts as a refusal. */
export type Answer = 'served' | 'refused' | (string & {});

/** etcd closes the connection of a revoked certificate after the handshake, so that refusal has many forms. */
const CLOSED = /tls: |server preface|connection reset|broken pipe|EOF|use of closed/;
const DENIED = /permission denied|user name is empty|user name not found|authentication failed|CommonName of client/;
/** curl's exit codes for a connection that the server has ended. */
const CURL_CLOSED = [16, 18, 35, 52, 55, 56];
/** A refused etcdctl waits for its whole timeout, so the first one is short. */
const TIMEOUTS_S = [2, 6, 20];

const { etcdctl: ETCDCTL } = await etcdBinaries(DEFAULT_ETCD);
const toBase64 = (text: string) => Buffer.from(text).toString('base64');

export class Tools {
  readonly #computer: Controller;
  readonly #caFile: string;
  /** More requests at once would starve the members. */
  readonly #slots = new Semaphore(12);

  constructor(computer: Controller, caFile: string) {
    this.#computer = computer;
    this.#caFile = caFile;
  }

  async save(cert: string, key: string): Promise<Files> {
    const content = `${cert}\n${key}`;
    const path = join(this.#computer.home, `${createHash('sha256').update(content).digest('hex').slice(0, 16)}.pem`);
    await writeFile(path, content, { mode: 0o600 });
    return { path, hasCommonName: /^CN=/m.test(new X509Certificate(cert).subject ?? '') };
  }

  etcdctl(files: Files, members: readonly Host[], args: string[], seconds: number, input?: string): Promise<Result> {
    return this.#startEtcdctl(files, members, args, seconds, input).done;
  }

  /** @param timeouts in seconds, one for each attempt */
  ask(target: Target, request: 'read' | 'write', timeouts = TIMEOUTS_S): Promise<Answer> {
    const { tool, files, member, key } = target;
    return this.#retry(timeouts, async (seconds) => {
      if (tool === 'etcdctl') {
        const args = request === 'read' ? ['get', key] : ['put', key, 'written'];
        const { code, stderr } = await this.etcdctl(files, [member], args, seconds);
        if (code === 0) return 'served';
        return DENIED.test(stderr) || CLOSED.test(stderr) ? 'refused' : stderr;
      }
      const path = request === 'read' ? 'kv/range' : 'kv/put';
      const result = await (await this.#post(target, path, { key: toBase64(key) }, seconds)).done;
      return DENIED.test(result.stdout) ? 'refused' : toAnswer(result, '"revision"');
    });
  }

  /** Whether a port accepts the certificate. Neither port asks for a user at this path. */
  connect(files: Files, member: Host, port: number): Promise<Answer> {
    return this.#retry(TIMEOUTS_S, async (seconds) => {
      // The peer port may have a CA of its own, which no client gets.
      const args = ['--http1.1', '--insecure', `https://${member.address}:${port}/version`];
      return toAnswer(await this.#startCurl(files, args, seconds).done, 'etcdserver');
    });
  }

  /** @returns a watch that stays open until it is closed, or until etcd ends it */
  async watch(target: Target, revision: number): Promise<{ hasReceived(value: string): boolean; close(): void }> {
    const { tool, files, member, key } = target;
    const running =
      tool === 'etcdctl'
        ? this.#startEtcdctl(files, [member], ['watch', `--rev=${revision}`, key], 60)
        : await this.#post(target, 'watch', { create_request: { key: toBase64(key), start_revision: revision } }, 0);
    return {
      hasReceived: (value) => running.output().includes(tool === 'etcdctl' ? value : toBase64(value)),
      close: () => void running.child.kill('SIGKILL'),
    };
  }

  async #retry(timeouts: readonly number[], attempt: (seconds: number) => Promise<Answer>): Promise<Answer> {
    await this.#slots.acquire();
    try {
      let answer: Answer = '';
      for (const seconds of timeouts) {
        answer = await attempt(seconds);
        if (answer === 'served' || answer === 'refused') break;
      }
      return answer;
    } finally {
      this.#slots.release();
    }
  }

  /** Logs in first, as Patroni does. A failed login is no error, because etcd refuses all logins while authentication is off. */
  async #post({ tool, files, member }: Target, path: string, body: object, seconds: number): Promise<Running> {
    const accept = tool === 'curl' ? [] : ['--http1.1', '--header', 'Accept:'];
    const send = (to: string, data: object, limit: number, headers: string[] = []) => {
      const args = [...accept, ...headers, '--data', '@-', `https://${member.address}:2379/v3/${to}`];
      return this.#startCurl(files, args, limit, JSON.stringify(data));
    };
    if (files.login === undefined) return send(path, body, seconds);
    const { username: name, password } = files.login;
    const { stdout } = await send('auth/authenticate', { name, password }, 30).done;
    const token = /"token": ?"([^"]+)"/.exec(stdout)?.[1];
    return send(path, body, seconds, token === undefined ? [] : ['--header', `Authorization: ${token}`]);
  }

  #startCurl({ path }: Files, args: string[], seconds: number, input?: string): Running {
    const options = ['--silent', '--show-error', '--no-buffer', '--max-time', `${seconds}`];
    return this.#start('curl', [...options, '--cacert', this.#caFile, '--cert', path, ...args], {}, input);
  }

  #startEtcdctl({ path, login }: Files, members: readonly Host[], args: string[], seconds: number, input?: string) {
    const variables = {
      ETCDCTL_ENDPOINTS: members.map(({ address }) => `https://${address}:2379`).join(),
      ETCDCTL_CACERT: this.#caFile,
      ETCDCTL_CERT: path,
      ETCDCTL_KEY: path,
      ETCDCTL_DIAL_TIMEOUT: `${seconds}s`,
      ETCDCTL_COMMAND_TIMEOUT: `${seconds}s`,
      ...(login && { ETCDCTL_USER: `${login.username}:${login.password}` }),
    };
    return this.#start(ETCDCTL, args, variables, input);
  }

  #start(program: string, args: string[], variables: Record<string, string>, input?: string): Running {
    const options = { env: this.#computer.env(variables), timeoutMs: 0, ...(input && { input }) };
    return start(...this.#computer.command(program, args), options);
  }
}

function toAnswer({ code, stdout, stderr }: Result, success: string): Answer {
  if (stdout.includes(success)) return 'served';
  return stdout === '' && CURL_CLOSED.includes(code ?? 0) ? 'refused' : stdout + stderr;
}
