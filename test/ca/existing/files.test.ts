/** Files of a CA that lie on a member: what the script's status means there. */
import { expect, it } from 'vitest';
import type { ExecOptions } from '../../../src/hosts/transport.ts';
import { fakeTransport } from '../../support/fake-transport.ts';
import { examined, severe } from './existing-support.ts';

const certFile = '/etc/kubernetes/pki/etcd/ca.crt';

async function read(answer: { code?: number; stdout?: string }, path = certFile) {
  const asked: [string, boolean | undefined][] = [];
  const host = fakeTransport('pi1', (_, { input, privileged }: ExecOptions) => {
    asked.push([String(input), privileged]);
    return answer;
  });
  const { facts } = await examined({ existing: { certFile: path, host: 'pi1' }, transports: new Map([['pi1', host]]) });
  return { facts, asked };
}

it.each([
  [41, 'stop ca-file-folder', `${certFile} on pi1 is a folder.`],
  [42, 'stop ca-file-missing', `${certFile} on pi1 is missing.`],
  [43, 'stop ca-file-special', `${certFile} on pi1 is not a regular file.`],
  [44, 'stop ca-file-unreadable', `${certFile} on pi1 is not readable.`],
  [45, 'stop ca-file-huge', `${certFile} on pi1 is larger than 1 MiB.`],
  [0, 'stop ca-file-empty', `${certFile} on pi1 is empty.`],
])('status %d means: %s', async (code, found, what) => {
  const { findings } = (await read({ code })).facts;
  expect([severe(findings), findings[0]?.what, findings[0]?.hosts]).toEqual([[found], what, ['pi1']]);
  for (const line of findings[0]?.remedy ?? []) expect(line).not.toMatch(/^(?:ls|file) /);
});
