/** A container with its data in /var/lib/etcd. Docker and Compose are fakes; test/lab/printed-starts.test.ts has the real ones. */
import { expect } from 'vitest';
import { stringify } from 'yaml';
import { readRecreation } from '../../../src/doctor/gather/recreation.ts';
import { listInstances } from '../../../src/hosts/discovery/instances.ts';
import { discover } from '../../hosts/discovery/report.ts';
import { fakeTransport } from '../../support/fake-transport.ts';
import { describeService } from '../gather/containers.ts';

export interface Project {
  /** The image and the mount that the container was created with. */
  tag?: string;
  mount?: object;
  /** What has changed in the service since. */
  service?: object;
  /** The image that the service names now. */
  image?: object | null;
  /** The exit code of Compose. */
  code?: number;
}

export function askFakeCompose({ tag = 'etcd:latest', mount, service, image = { Id: 'old' }, code = 0 }: Project = {}) {
  const Mounts = [{ Type: 'bind', Source: '/var/lib/etcd', Destination: '/data', ...mount }];
  const about = { Args: ['--data-dir=/data', '--client-cert-auth'], Image: tag, Mounts };
  const [etcd] = listInstances(discover(describeService({ number: 1, about })));
  const etcd1 = {
    image: tag,
    command: ['etcd', '--client-cert-auth'],
    environment: { ETCD_DATA_DIR: '/data' },
    volumes: [{ type: 'bind', source: '/var/lib/etcd', target: '/data' }],
    ...service,
  };
  const inspection = [{ Image: 'old', Mounts }, image, false].map((each) => JSON.stringify(each)).join('\n');
  const transport = fakeTransport('pi2', (_, { args = [] }) =>
    args[0] === 'config' ? { code, stdout: stringify({ services: { etcd1 } }) } : { stdout: inspection },
  );
  return readRecreation(transport, etcd ?? expect.fail(), new AbortController().signal);
}
