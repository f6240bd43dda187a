/** Hosts for tests that need a `Transport`. */
import { dialDirectly } from '../../src/hosts/dial.ts';
import { DialError, type ExecOptions, type Transport } from '../../src/hosts/transport.ts';
import { run } from '../setup/process.ts';

export interface ScriptResult {
  /** Default: 0. */
  code?: number | null;
  signal?: string;
  stdout?: string;
  stderr?: string;
  elapsedMs?: number;
}

/** A host in memory. By default every script succeeds without output, and every dial is refused. */
export function fakeTransport(
  host: string,
  answer: (script: string, options: ExecOptions) => ScriptResult | Promise<ScriptResult> = () => ({}),
  overrides: Partial<Transport> = {},
): Transport {
  return {
    host,
    kind: 'ssh',
    label: `test@${host}`,
    privilege: undefined,
    exec: async (script, options = {}) => {
      const { code = 0, signal, stdout = '', stderr = '', elapsedMs = 1 } = await answer(script, options);
      return { code, ...(signal && { signal }), stdout: Buffer.from(stdout), stderr: Buffer.from(stderr), elapsedMs };
    },
    dial: () => Promise.reject(new DialError('refused', 'connection refused')),
    close: async () => undefined,
    ...overrides,
  };
}

/**
 * A host that is this machine: it runs scripts here and dials by plain TCP.
 * @param portOf maps the requested port to the one that is dialed; may throw a DialError
 */
export const loopback = (host: string, portOf = (port: number): number => port): Transport =>
  fakeTransport(
    host,
    async (script, { args = [], input, timeoutMs }) => {
      const { code, stdout, stderr, elapsedMs } = await run('sh', ['-c', script, 'sh', ...args], { input, timeoutMs });
      return { code, stdout, stderr, elapsedMs };
    },
    { dial: async (address, port, options) => dialDirectly(address, portOf(port), options) },
  );
