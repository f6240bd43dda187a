/** Rarer words in the command of a unit, for etcd itself and for a container. */
import { expect, it } from 'vitest';
import { parseUnit } from '../../../src/hosts/discovery/systemd.ts';

function parse(command: string, environment = 'A=1') {
  const text = `[Service]\nEnvironment=${environment}\nExecStart=${command}\n`;
  const launch = parseUnit({
    name: 'etcd.service',
    hostname: 'pi1',
    texts: [{ path: '/u', text }],
    file: () => undefined,
  });
  return {
    words: launch?.command.map(({ value }) => value),
    variables: launch?.environment.map(({ name, value }) => `${name}=${value}`),
    container: launch?.container?.name,
  };
}

const IMAGE = 'quay.io/coreos/etcd:v3.5.16';
it.each<[string, string[], string[], string?]>([
  ['etcd %z %%', ['etcd', '%z', '%'], ['A=1']],
  ['etcd a\\x20b\\sc\\q', ['etcd', 'a b c\\q'], ['A=1']],
  // biome-ignore lint/suspicious/noTemplateCurlyInString: systemd's syntax
  ['etcd $NONE a${NONE}${A} $$A', ['etcd', 'a1', '$A'], ['A=1']],
  ['docker start -a etcd-1 -i', [], [], 'etcd-1'],
  ['docker restart etcd-1', [], [], 'etcd-1'],
  ['docker start', [], [], ''],
  ['docker run --name', [], [], ''],
  [`docker run -e A -e NONE -e B=c=d ${IMAGE} --name=a`, ['etcd', '--name=a'], ['A=1', 'B=c=d'], ''],
  [`podman run --name=one --entrypoint /bin/etcd ${IMAGE} --name=a`, ['/bin/etcd', '--name=a'], [], 'one'],
])('ExecStart=%s', (command, words, variables, container) => {
  expect(parse(command)).toEqual({ words, variables, container });
});

it('words of Environment that assign nothing are left out', () => {
  expect(parse('etcd', 'A=1 word =2 B=').variables).toEqual(['A=1', 'B=']);
});
