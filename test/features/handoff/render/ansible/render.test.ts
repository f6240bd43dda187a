/** The exported texts together must give what a replay writes; that Ansible agrees is tested in the lab. */
import { describe, expect, it } from 'vitest';
import { parse } from 'yaml';
import { renderAnsible } from '../../../../../src/features/handoff/render/ansible/render.ts';
import { parseCrl } from '../../../../../src/pki/crl.ts';
import { planCluster } from '../../../../../src/plan/plan.ts';
import { buildClusterView } from '../../../../../src/plan/view.ts';
import { carryOut, factsOf, healthyWorld, mountData } from '../../../../plan/fixtures.ts';
import { complete, revoke } from '../../../../plan/revoked.ts';

const CAS = { client: { certificate: '/state/ca.pem', key: '/state/ca-key.pem' } };
const render = (changes: Record<string, unknown> = {}, cas = CAS, disk = '/') => {
  const world = mountData(healthyWorld(changes), disk);
  const plan = planCluster(world.input);
  carryOut(world, plan, plan.actions);
  const files = renderAnsible(buildClusterView(world.input), cas);
  const read = (path: string) => files[path]?.toString() ?? expect.fail(`no ${path}`);
  const { hosts } = parse(read('inventory.yml'), { logLevel: 'silent' }).etcd_members;
  return { world, files, read, hosts };
};

describe('renderAnsible', () => {
  // After a change: npx vitest run test/features/handoff/render/ansible -u
  it('exports the files of the text file', async () => {
    const { files } = render();
    // The next test compares the templates with what a replay writes.
    const toText = (content: string | Buffer) => (typeof content === 'string' ? content : content.toString('base64'));
    const texts = Object.entries(files).map(
      ([path, content]) => `=== ${path}\n${/\.(?:j2|sh)$/.test(path) ? '' : toText(content)}`,
    );
    await expect(texts.join('\n')).toMatchFileSnapshot('folder.txt');
  });

  it.each(['/', '/var/lib/etcd'])('gives each member the files that a replay writes, with its data on %s', (disk) => {
    const { world, read, hosts } = render({ etcd: { extraArgs: { 'log-outputs': 'stderr,{{ 7 * 7 }}' } } }, CAS, disk);
    expect(read('roles/etcd/files/start-check-pi2.sh')).toBe(
      factsOf(world, 'pi2').files['/etc/etcd-wizard/start-check.sh']?.content,
    );
    for (const [name, variables] of Object.entries<Record<string, string>>(hosts))
      for (const [template, path] of [
        ['etcd.conf', '/etc/etcd/etcd.conf'],
        ['etcd.service', '/etc/systemd/system/etcd.service'],
      ] as const) {
        const text = read(`roles/etcd/templates/${template}.j2`).replace(
          /\{\{ (?:'(.*?)'|(\w+)) \}\}/g,
          (_, literal, variable) => literal ?? variables[variable],
        );
        expect(text).toBe(factsOf(world, name).files[path]?.content);
      }
  });

  it('connects as the profile says, and keeps texts of users as text', () => {
    const ssh = { host: 'pi.lan', user: 'root', port: 2222, identityFile: '~/{{ key }}', jump: 'ann@[fd00::1]:22' };
    const { read, hosts } = render({ hosts: [{ name: 'no', address: '10.0.11.1', ssh }] });
    expect(read('inventory.yml')).toContain('"no":\n');
    expect(read('inventory.yml')).toContain('ansible_ssh_private_key_file: !unsafe "~/{{ key }}"\n');
    expect(hosts.no).toMatchObject({
      ansible_host: 'pi.lan',
      ansible_user: 'root',
      ansible_become: false,
      ansible_port: 2222,
      ansible_ssh_common_args: "-o ProxyJump='ann@[fd00::1]:22'",
    });
  });

  it('keeps the list of revoked certificates, without which members refuse everybody', () => {
    const { world, files } = render();
    expect(parseCrl(Buffer.from(files['roles/etcd/files/revoked.crl'] ?? ''))?.serials).toEqual([]);
    revoke(world, 'root');
    complete(world);
    const revoked = renderAnsible(buildClusterView(world.input), CAS);
    expect(revoked['roles/etcd/templates/etcd.conf.j2']).toContain('ETCD_CLIENT_CRL_FILE="/etc/etcd/revoked.crl"');
    expect(revoked['roles/etcd/tasks/main.yml']).toMatch(/revoked\.crl\n(?: .*\n)*? +force: false/);
    const list = revoked['roles/etcd/files/revoked.crl'] ?? expect.fail('no list');
    expect(parseCrl(Buffer.from(list))?.serials).toHaveLength(1);
  });

  it('renews certificates only with a CA that Ansible can sign with', () => {
    expect(Object.keys(render().files)).toContain('renew.yml');
    const { files, read } = render({}, {} as typeof CAS);
    expect(Object.keys(files).filter((path) => path.includes('renew'))).toEqual([]);
    expect(read('README.md')).toContain('etcd-wizard certs renew');
  });

  it.each([
    ['rsa-3072', { type: 'RSA', size: 3072, usage: ['digitalSignature', 'keyEncipherment'] }],
    ['ecdsa-p384', { type: 'ECC', curve: 'secp384r1', usage: ['digitalSignature'] }],
  ])('renews with keys of the kind %s', (keyAlgorithm, key) => {
    const { read } = render({ certificates: { keyAlgorithm } });
    expect(parse(read('group_vars/etcd_members.yml')).etcd_key).toEqual(key);
  });
});
