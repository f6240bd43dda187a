/**
 * Exit codes and `--json` output without a cluster: every released field is still there with its type, and every fixed value.
 * Additions are fine.
 */
import { readFileSync } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { beforeAll, it } from 'vitest';
import { Home } from '../support/home.ts';
import { JsonOutput } from './json-output.ts';

const output = new JsonOutput('output-b2427efa/json-output.ndjson');
const home = new Home();

const PROFILE = `schemaVersion: 1
name: homelab
hosts:
  - { name: pi1, address: 127.0.0.9, ssh: { port: 1 } }
`;
const VAULT =
  'ca: { source: vault, vault: { address: "https://127.0.0.1:1", auth: token, mount: pki, roles: { server: etcd, peer: etcd, client: etcd } } }\n';

beforeAll(async () => {
  home.refuseSsh();
  await writeFile(join(home.path, 'unreachable.yaml'), PROFILE);
  await writeFile(join(home.path, 'vault.yaml'), PROFILE + VAULT);
  await writeFile(join(home.path, 'invalid.yaml'), PROFILE.replace('homelab', 'Home Lab'));
});

it.each([
  'plan',
  'plan nowhere',
  'plan ./unreachable.yaml',
  'replay ./unreachable.yaml --yes',
  'health ./unreachable.yaml',
  'health --endpoints https://127.0.0.1:1',
  'doctor ./unreachable.yaml',
  'doctor --explain -',
  'try --fault list',
  'certs list ./unreachable.yaml',
  'certs requests ./unreachable.yaml',
  'certs export ./unreachable.yaml --client root --out .',
  'handoff dns ./unreachable.yaml --install-hosts --yes',
  'profile validate ./invalid.yaml',
  'profile import ./unreachable.yaml --yes --name other',
  'new --name fresh --hosts 192.0.2.9 --save-only',
  'vault check ./vault.yaml',
  'vault prepare ./vault.yaml --dry-run',
])('%s --json keeps its released fields and exit code', async (args) => {
  const run = (input?: string) => home.run([...args.split(' '), '--json'], { ...(input !== undefined && { input }) });
  const log = args.endsWith('-') ? readFileSync(join(import.meta.dirname, 'log-lines.txt'), 'utf8') : undefined;
  const { code, stdout } = await run(log);
  // Lines of different clusters contradict each other, so each is explained by itself, too.
  const alone: string[] = [];
  for (const line of log?.split('\n').filter(Boolean) ?? []) alone.push((await run(line)).stdout);
  output.check(args, code, [stdout, ...alone].join('\n'));
});
