/** Every cause of the catalogue in clusters that live, are lost, or could not be asked: no step does harm where it does not fit. */
import { expect, it } from 'vitest';
import { CATALOGUE } from '../../../src/doctor/catalogue.ts';
import { EMPTY_EVIDENCE } from '../../../src/doctor/diagnose-symptom.ts';
import { pickRemedy } from '../../../src/doctor/engine/patterns.ts';
import type { Evidence, ManagerKind, MemberEvidence } from '../../../src/doctor/evidence.ts';
import { explainText } from '../../../src/doctor/explain-text.ts';
import { evaluateSituation } from '../../../src/doctor/fix/needs.ts';
import { selectFix } from '../../../src/doctor/fix/select.ts';
import { broken, down } from '../clusters/break.ts';

const MANAGERS: readonly (ManagerKind | undefined)[] = [
  undefined,
  'systemd',
  'openrc',
  'container',
  'static-pod',
  'k3s',
  'pod',
  'talos',
  'rke',
];

const FAULT = [{ id: 'member-down' as const, certainty: 'proved' as const, hosts: ['pi3'], evidence: [] }];

/** Takes a member out, or moves its data away. */
const REMOVAL = new RegExp(
  [
    'member (?:remove|replace)\\b',
    'remove (?:this|the|that) (?:member|one|learner)\\b',
    'never start, remove it',
    'replace the (?:corrupt )?member|replace \\S+ with a new member',
    'delete (?:this|its) (?:Kubernetes )?node|volume claim',
    'mv /var/lib/etcd|(?<!sub)director(?:y|ies) (?:away|aside)|server/db (?:away|aside)|(?<!no )data (?:away|aside)|^move it aside',
  ].join('|'),
  'i',
);
/** Gives a cluster older data, or makes another one of what is left. */
const RESTORE = new RegExp(
  [
    'snapshot restore|cluster-reset|(?:once|first) with --force-new-cluster',
    // Not a warning against it, nor what is only put back as it was.
    '(?<!(?:remove anything|move data) or )\\brestore (?:it|the|a)\\b(?! (?:member’s )?(?:old (?:address|host name|name|one|value)|original data)| (?:files’ )?default labels| list\\.)',
  ].join('|'),
  'i',
);
const CHECK = /check which members are healthy and start/;

/** Whether it runs and answers, but sees no leader. */
function loseLeader({ sample }: MemberEvidence): void {
  if (sample) Object.assign(sample, { leaderId: '0', quorumRead: false, healthy: false, complaint: 'no leader' });
}

function cutOff({ sample }: MemberEvidence): void {
  if (sample)
    Object.assign(sample, {
      failedAt: 'tcp',
      failure: 'timeout',
      reachable: false,
      healthy: false,
      quorumRead: undefined,
    });
}

const CLUSTERS: Record<string, { make: () => Promise<Evidence> | Evidence; forbidden: readonly RegExp[] }> = {
  'one of three is stopped': {
    make: () => broken(({ evidence, pi3 }) => down(evidence, pi3)),
    forbidden: [RESTORE, CHECK],
  },
  'one of three is stopped, and another one is at fault': {
    make: () => broken(({ evidence, pi2 }) => down(evidence, pi2)),
    forbidden: [RESTORE, REMOVAL],
  },
  'all run, but elect a leader': {
    make: () => broken(({ evidence }) => evidence.members.forEach(loseLeader)),
    forbidden: [RESTORE, REMOVAL],
  },
  'two of three are stopped': {
    make: () =>
      broken(({ evidence, pi1, pi2, pi3 }) => {
        loseLeader(pi1);
        down(evidence, pi2);
        down(evidence, pi3);
      }),
    forbidden: [REMOVAL],
  },
  'two of three are out of reach': {
    make: () =>
      broken(({ pi1, pi2, pi3 }) => {
        loseLeader(pi1);
        cutOff(pi2);
        cutOff(pi3);
      }),
    forbidden: [RESTORE, REMOVAL],
  },
  'an endpoint of an unknown cluster is down': {
    make: () =>
      broken(({ evidence, pi3 }) => {
        down(evidence, pi3);
        delete pi3.memberList;
        evidence.source = 'endpoints';
        evidence.members = [pi3];
      }),
    forbidden: [RESTORE, REMOVAL],
  },
  'only a log is known': { make: () => EMPTY_EVIDENCE, forbidden: [RESTORE, REMOVAL] },
};

it.each(Object.entries(CLUSTERS))('proposes steps, and no harmful one, if %s', async (_title, { make, forbidden }) => {
  const evidence = await make();
  const situations = [false, true].map((isSaidLost) => evaluateSituation(evidence, FAULT, isSaidLost));
  const problems = new Set<string>();
  for (const cause of CATALOGUE.causes) {
    // Some messages bring steps of their own.
    const observed = [undefined, ...(cause.patterns ?? []).flatMap((rule) => pickRemedy(rule).remedy ?? [])];
    const fixes = MANAGERS.flatMap((kind) =>
      situations.flatMap((situation) =>
        observed.map((steps) => selectFix(cause, { manager: kind && { kind } }, situation, steps)),
      ),
    ).flatMap(({ fix, withProfile = fix }) => [fix, withProfile]);
    if (fixes.some(({ words }) => words.length === 0)) problems.add(`${cause.id} has no step`);
    for (const step of new Set(fixes.flatMap(({ words, commands }) => [...words, ...commands])))
      if (forbidden.some((pattern) => pattern.test(step))) problems.add(`${cause.id}: ${step}`);
  }
  expect([...problems]).toEqual([]);
});

it('asks for the release before anything is removed or restored, if a fault of etcd has the same message', () => {
  const [first] = explainText('walpb: crc mismatch').diagnosis.findings;
  expect(first?.fix.words).toEqual([expect.stringMatching(/^Check the version first/), expect.stringMatching(CHECK)]);
});

it('the patterns above find the steps in clusters that need them', async () => {
  const list = async (title: string) => {
    const evidence = await CLUSTERS[title]?.make();
    if (evidence === undefined) throw new Error(title);
    return CATALOGUE.causes.flatMap((cause) =>
      MANAGERS.flatMap((manager) => {
        const { fix, withProfile } = selectFix(
          cause,
          { manager: manager && { kind: manager } },
          evaluateSituation(evidence, FAULT, false),
        );
        return [...fix.words, ...fix.commands, ...(withProfile?.words ?? []), ...(withProfile?.commands ?? [])];
      }),
    );
  };
  expect((await list('one of three is stopped')).filter((step) => REMOVAL.test(step)).length).toBeGreaterThan(15);
  expect((await list('two of three are stopped')).filter((step) => RESTORE.test(step)).length).toBeGreaterThan(8);
});
