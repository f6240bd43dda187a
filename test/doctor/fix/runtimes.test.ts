/**
 * Commands of all fixes, for each way in which etcd is started: a known member, and a pasted text. Only what differs from systemd is listed:
 * the cases show its commands. After a change: npx vitest run test/doctor/fix/runtimes.test.ts -u
 */
import { expect, it } from 'vitest';
import { CATALOGUE } from '../../../src/doctor/catalogue.ts';
import { EMPTY_EVIDENCE } from '../../../src/doctor/diagnose-symptom.ts';
import type { Evidence, MemberEvidence } from '../../../src/doctor/evidence.ts';
import { fillCommands } from '../../../src/doctor/fix/commands.ts';
import { evaluateSituation } from '../../../src/doctor/fix/needs.ts';
import { selectFix } from '../../../src/doctor/fix/select.ts';

type Place = Pick<MemberEvidence, 'manager' | 'container'>;

const KINDS = ['k3s', 'pod', 'talos', 'rke', 'k0s', 'snap', 'windows', 'etcd-manager', 'command'] as const;
const PLACES: Readonly<Record<string, Place>> = {
  systemd: { manager: { kind: 'systemd', name: 'etcd' } },
  OpenRC: { manager: { kind: 'openrc', name: 'etcd' } },
  docker: { manager: { kind: 'container', name: 'kv' }, container: { name: 'kv', tool: 'docker', user: '1001' } },
  podman: { manager: { kind: 'container', name: 'kv' }, container: { name: 'kv', tool: 'podman', owner: 'pat' } },
  'a static pod': { manager: { kind: 'static-pod' }, container: { name: 'etcd', id: 'd74d' } },
  ...Object.fromEntries(KINDS.map((kind) => [kind, { manager: { kind } }])),
  'by hand': {},
};

const member = (place: Place): MemberEvidence => ({
  name: 'pi1',
  host: 'pi@pi1',
  settings: [],
  unknownSettings: [],
  files: {},
  addresses: [],
  ...place,
  clientUrl: 'https://10.0.0.1:2379',
  peerUrl: 'https://10.0.0.1:2380',
});

function listCommands(place: Place, evidence: Evidence): string[] {
  const situation = evaluateSituation(evidence, [], false);
  const findings = CATALOGUE.causes.map((cause) => ({
    id: cause.id,
    title: '',
    certainty: 'proved' as const,
    hosts: ['pi1'],
    evidence: [],
    explanation: '',
    ...selectFix(cause, place, situation),
  }));
  const filled = fillCommands({ findings, harmless: [] }, evidence).findings;
  // The files of the client are in the command of curl, too.
  return filled.flatMap(({ fix }) => fix.commands).map((each) => each.replace(/--cacert=.*? --key=\S+/, '…'));
}

it('fixes have the commands of what starts etcd', async () => {
  const sources: [string, (place: Place) => Evidence][] = [
    ['a member', (place) => ({ ...EMPTY_EVIDENCE, source: 'endpoints', members: [member(place)] })],
    ['a text', ({ manager }) => ({ ...EMPTY_EVIDENCE, source: 'lines', ...(manager && { manager }) })],
  ];
  const known = new Set<string>();
  const texts = Object.entries(PLACES).map(([title, place]) => {
    const all = sources.map(([source, read]) => ({ source, commands: listCommands(place, read(place)) }));
    const own = new Set(all.flatMap(({ commands }) => commands).filter((each) => !known.has(each)));
    if (title === 'systemd') for (const each of own) known.add(each);
    const counts = all.map(({ source, commands }) => `${commands.length} for ${source}`);
    return `=== ${title}: ${counts.join(', ')}\n${[...own].filter((each) => !known.has(each)).join('\n')}\n`;
  });
  await expect(texts.join('\n')).toMatchFileSnapshot('runtimes.txt');
});
