import { describe, expect, it } from 'vitest';
import { parseManifest } from '../../../src/hosts/discovery/static-pod.ts';

const manifest = (container: object = {}, spec: object = {}) =>
  JSON.stringify({
    kind: 'Pod',
    metadata: { name: 'etcd-pi1' },
    spec: { containers: [{ name: 'etcd', command: ['etcd', '--name=$(NODE)'], ...container }], ...spec },
  });
const parse = (...parts: Parameters<typeof manifest>) => parseManifest('/m/etcd.yaml', manifest(...parts));

describe('parseManifest', () => {
  it.each([
    ['root without another one', {}, {}, 'root'],
    ['that of the pod', {}, { securityContext: { runAsUser: 1001 } }, '1001'],
    [
      'that of the container before that of the pod',
      { securityContext: { runAsUser: 7 } },
      { securityContext: { runAsUser: 1001 } },
      '7',
    ],
  ])('finds the user: %s', (_what, container, spec, user) => {
    expect(parse(container, spec)).toMatchObject({ podName: 'etcd-pi1', user });
  });

  it('replaces variables of the container, and leaves unknown ones', () => {
    const values = (env: object[]) => parse({ env })?.command.map(({ value }) => value);
    expect(values([{ name: 'NODE', value: 'pi1' }])).toEqual(['etcd', '--name=pi1']);
    expect(values([])).toEqual(['etcd', '--name=$(NODE)']);
  });

  it.each([[['/bin/sh', '-c', 'exec /start.sh']], [['/usr/local/bin/etcd', '--name=a']]])(
    'keeps the command %j as it is',
    (command) => {
      expect(parse({ command, image: 'quay.io/coreos/etcd:v3.5.16' })?.command.map(({ value }) => value)).toEqual(
        command,
      );
    },
  );

  it.each([
    ['an alias', 'spec: { containers: [{ name: &name etcd, command: [*name] }] }'],
    ['too many levels', `a: ${'['.repeat(502)}${']'.repeat(502)}\nspec: { containers: [{ command: [etcd] }] }`],
  ])('does not read a manifest with %s', (_what, text) => {
    expect(parseManifest('/m/etcd.yaml', text)).toBeUndefined();
  });

  it('begins with etcd where the image does', () => {
    expect(
      parse({ command: undefined, args: ['--name=a'], image: 'quay.io/coreos/etcd:v3.5.16' })?.command.map(
        ({ value }) => value,
      ),
    ).toEqual(['etcd', '--name=a']);
  });
});
