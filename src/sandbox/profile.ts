/** The profile (cluster description) for the sandbox of the `try` command: members on loopback, on free ports. */
import type { ProfileFile } from '../profile/schema.ts';
import { findFreePorts } from './ports.ts';

export const TRY_NAME = 'try';
const PORTS_PER_MEMBER = 3;

export async function createTryProfile(members: number): Promise<ProfileFile> {
  const ports = await findFreePorts(members * PORTS_PER_MEMBER);
  return {
    schemaVersion: 1,
    name: TRY_NAME,
    addressing: 'ip',
    hosts: Array.from({ length: members }, (_, index) => {
      const [clientPort, peerPort, metricsPort] = ports.slice(index * PORTS_PER_MEMBER);
      return {
        name: `m${index + 1}`,
        address: '127.0.0.1',
        clientPort,
        peerPort,
        metricsUrl: `http://127.0.0.1:${metricsPort}`,
      };
    }),
    etcd: { install: 'present' },
  };
}
