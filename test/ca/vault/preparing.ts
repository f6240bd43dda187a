/** Runs `vault prepare` against the Vault of under-test.ts. */
import { randomBytes } from 'node:crypto';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, beforeEach } from 'vitest';
import { prepareVault } from '../../../src/features/vault/prepare.ts';
import type { PrepareCommandOptions } from '../../../src/features/vault/report.ts';
import type { CommandIo } from '../../../src/frontends/io.ts';
import { controllerPaths } from '../../../src/state/paths.ts';
import type { Interceptor, VaultProxy, VaultRequest } from './proxy.ts';
import { type Answered, post, type SetUpStep } from './set-up.ts';
import { type UnderTest, vaultUnderTest } from './under-test.ts';

export let server: UnderTest;
export let proxy: VaultProxy;
export let home: string;
/** A unique cluster name, which gives unique mounts and policies. */
export let name: string;

beforeAll(async () => {
  server = await vaultUnderTest();
  ({ proxy } = server);
});
afterAll(() => server?.end());
beforeEach(() => {
  home = mkdtempSync(join(tmpdir(), 'etcd-wizard-prepare-'));
  name = `t${randomBytes(4).toString('hex')}`;
  proxy.passed.length = 0;
  proxy.intercept = undefined;
});
afterEach(async () => {
  rmSync(home, { recursive: true, force: true });
});

export const root = (step: SetUpStep): Promise<Answered> => server.ask(step);

interface Ran {
  code: number;
  out: string;
  err: string;
}
interface RunOptions extends Partial<PrepareCommandOptions> {
  json?: boolean;
  token?: string;
  stored?: boolean;
}

export function rename(other: string): void {
  name = other;
}

/** Runs the command as with `--yes`, in a temporary home folder. */
export async function run({ json = false, token, stored = false, ...options }: RunOptions = {}): Promise<Ran> {
  const out: string[] = [];
  const err: string[] = [];
  const environment = { HOME: home, VAULT_ADDR: proxy.address };
  const io: CommandIo = {
    out: (text) => void out.push(text),
    err: (text) => void err.push(text),
    stdin: process.stdin,
    stdout: process.stdout,
    stderr: process.stderr,
    environment,
    secrets: { vault: { token: token ?? server.token, byVariable: {} } },
    flags: { plain: false, json, yes: true, color: false, verbose: false },
    paths: controllerPaths(environment),
    interactive: false,
    signal: new AbortController().signal,
    who: { user: 'pi', pid: 1 },
    program: [],
    version: '0',
  };
  const reference = stored ? name : join(home, 'profile.yaml');
  const code = await prepareVault(io, reference, { newCredentials: [], out: file(), ...options });
  return { code, out: out.join('\n'), err: err.join('\n') };
}

export const file = (): string => join(home, 'credentials.env');

export function write(
  vault: Record<string, unknown> = {},
  rest: Record<string, unknown> = {},
  path = join(home, 'profile.yaml'),
): void {
  const profile = {
    schemaVersion: 1,
    name,
    hosts: [{ name: 'pi1', address: '10.0.11.1', dnsNames: ['etcd.az1.home'] }],
    ca: {
      source: 'vault',
      vault: {
        address: proxy.address,
        plainHttp: true,
        auth: 'userpass',
        authMount: `${name}-login`,
        username: 'etcd-{host}',
        mount: name,
        roles: { server: '{host}', peer: '{host}', client: '{host}' },
        ...vault,
      },
    },
    ...rest,
  };
  writeFileSync(path, `${JSON.stringify(profile, null, 2)}\n`);
}
export const approle = (more: Record<string, unknown> = {}): void =>
  write({ auth: 'approle', username: undefined, roleId: `${name}-{host}`, ...more });

export const credentials = (path = file()): Record<string, string> =>
  Object.fromEntries(
    [...readFileSync(path, 'utf8').matchAll(/^(\w+)=(.*)$/gm)].map(([, key = '', value = '']) => [key, value]),
  );

/** Logs in with the credentials file. @returns a token, or undefined after a refusal */
export async function logIn(principal: string, path = file()): Promise<string | undefined> {
  const known = credentials(path);
  const [variable = '', secret = ''] =
    Object.entries(known).find(([key]) => key.startsWith(`ETCD_WIZARD_VAULT_${principal.toUpperCase()}_`)) ?? [];
  const answer = variable.endsWith('_PASSWORD')
    ? await root({ ...post(`auth/${name}-login/login/etcd-${principal}`, { password: secret }), token: '' })
    : await root({
        ...post(`auth/${name}-login/login`, { role_id: `${name}-${principal}`, secret_id: secret }),
        token: '',
      });
  return (answer.body.auth as { client_token?: string } | undefined)?.client_token;
}

const isChange = ({ method, path }: VaultRequest): boolean =>
  method !== 'GET' && !path.startsWith('sys/capabilities-self');
export const changes = (): string[] => proxy.passed.filter(isChange).map(({ path }) => path);

/** The line is cut at this change (1 is the next), before Vault hears of it or after it has made it, and stays so. */
export function cut(at: number, when: 'before' | 'after'): Interceptor {
  let left = at;
  return async (request, pass) => {
    const isDown = left === 0;
    if (!isDown && isChange(request)) left -= 1;
    if (left > 0) return pass();
    if (!isDown && when === 'after') await pass();
    throw new Error('cut');
  };
}

const steps = ({ out }: Ran): Record<string, string> =>
  Object.fromEntries(
    (JSON.parse(out) as { steps: { id: string; state: string }[] }).steps.map(({ id, state }) => [id, state]),
  );
export const states = async (): Promise<string[]> => [
  ...new Set(Object.values(steps(await run({ dryRun: true, json: true })))),
];
