import { describe, expect, it } from 'vitest';
import { QUESTIONS, STEPS } from '../../src/wizard/questions.ts';
import {
  getFieldText,
  getMessage,
  getQuestion,
  listReviewRows,
  reduce,
  startWizard,
  toDraft,
} from '../../src/wizard/reducer.ts';
import { listHints } from '../../src/wizard/review.ts';
import { listAskedQuestions, listSteps } from '../../src/wizard/sequence.ts';
import { buildProfile } from '../../src/wizard/to-profile.ts';
import type { WizardAction } from '../../src/wizard/types.ts';
import { goBack, next, play, THREE, walk } from './walk.ts';

const LAB = { name: 'lab', hosts: THREE, addressing: 'ip' };
const AT_HOSTS = walk(LAB, { to: 'hosts' });
const AT_REVIEW = walk(LAB, { to: 'review' });

const NO_DEFAULT: readonly string[] = ['caFile', 'caKey', 'vaultAddress', 'archives'];

describe('the question table', () => {
  it.each(QUESTIONS.map((question) => [question.id, question] as const))(
    'gives %s an explanation, a valid default and a step',
    (_id, question) => {
      expect(question.why.length).toBeGreaterThan(120);
      expect(STEPS.map(({ id }) => id)).toContain(question.step);
      // A path and an address nobody can guess.
      if (!['hosts', 'names', 'review'].includes(question.kind) && !NO_DEFAULT.includes(question.id))
        expect(question.validate(question.default({}, { takenNames: [] }), {}, { takenNames: [] })).toBeUndefined();
      for (const choice of question.choices?.({}) ?? [])
        expect(question.validate(choice.value, {}, { takenNames: [] })).toBeUndefined();
    },
  );

  it.each([
    [[], 'homelab'],
    [['homelab'], 'homelab-2'],
    [['homelab', 'homelab-2', 'garage'], 'homelab-3'],
  ])('avoids the saved names %j by suggesting %s', (takenNames, name) => {
    expect(getFieldText(startWizard({ takenNames }))).toBe(name);
  });

  it.each([
    ['name', 'Homelab', /lower-case/],
    ['name', '', /lower-case/],
    ['name', 'taken', /already a saved cluster named taken/],
    ['validityDays', '0', /from 1 to 36500/],
    ['validityDays', '1e3', /from 1 to 36500/],
    ['clients', '', /at least one client/],
    ['clients', 'root root', /once/],
    ['clients', 'a/b', /"a\/b" is not a client name/],
    ['extraSans', '*.home 10.0.0.1 fd00::1', undefined],
    ['extraSans', 'a b_c https:x', /"https:x" is not/],
    ['extraSans', '\u202eevil', /"\\u\{202e\}evil" is not/],
    ['keyAlgorithm', 'md5', /Choose one of ecdsa-p256/],
    ['install', 'archives', /Choose one of auto, package, archive, present/],
  ] as const)('validates %s "%s"', (id, text, message) => {
    const answer = QUESTIONS.find((question) => question.id === id)?.validate(text, {}, { takenNames: ['taken'] });
    if (message === undefined) expect(answer).toBeUndefined();
    else expect(answer).toMatch(message);
  });
});

describe('the wizard', () => {
  it('asks eleven questions if the user accepts the defaults', () => {
    const state = walk(LAB);
    expect(state.answered).toEqual([
      ...['name', 'topology', 'runtime', 'consumers', 'hosts'],
      ...['addressing', 'caSource', 'certificates', 'sanTable', 'install', 'review'],
    ]);
    expect(state.status).toBe('done');
    expect(state.answers).toMatchObject({ topology: 'external', runtime: 'auto', consumers: ['etcdctl'] });
  });

  it('asks additional questions for DNS addressing and customized certificates', () => {
    expect(listAskedQuestions({ addressing: 'dns', certificates: 'own' }).map(({ id }) => id)).toEqual([
      'name',
      'topology',
      'runtime',
      'consumers',
      'hosts',
      'addressing',
      'names',
      'caSource',
      'certificates',
      'keyAlgorithm',
      'validityDays',
      'clients',
      'extraSans',
      'sanTable',
      'install',
      'review',
    ]);
  });

  it('keeps an invalid answer in its field and shows an error until it is corrected', () => {
    const wrong = play([{ type: 'type', text: 'Home Lab' }]);
    expect(getMessage(wrong)).toMatch(/lower-case/);
    const refused = reduce(wrong, next());
    expect([refused.current, getFieldText(refused)]).toEqual(['name', 'Home Lab']);
    const mended = play([{ type: 'type', text: 'home-lab' }], refused);
    expect(getMessage(mended)).toBeUndefined();
    expect(reduce(mended, next()).answers.name).toBe('home-lab');
  });

  it('keeps answers and unfinished input when the user goes back and forth', () => {
    const atHosts = goBack(walk(LAB, { to: 'caSource' }), 'hosts');
    const back = goBack(play([{ type: 'type', text: '10.0.' }], atHosts), 'name');
    expect([back.current, getFieldText(back)]).toEqual(['name', 'lab']);
    const again = walk({ name: 'other' }, { state: back, to: 'hosts' });
    expect([again.current, getFieldText(again), again.answers.hosts?.length, again.answers.name]).toEqual([
      'hosts',
      '10.0.',
      3,
      'other',
    ]);
    expect(play([{ type: 'back' }]).current).toBe(startWizard().current);
  });

  it('adds a typed host on "next" and requires at least one host', () => {
    expect(play([next()], AT_HOSTS).error).toMatch(/Add at least one host/);
    const state = play([{ type: 'type', text: 'pi@10.0.0.1' }, next()], AT_HOSTS);
    expect(state.current).not.toBe('hosts');
    expect(state.answers.hosts).toHaveLength(1);
  });

  it('edits, moves and removes hosts', () => {
    const state = play(
      [
        { type: 'addHosts', text: THREE },
        { type: 'editHost', index: 1, field: 'name', text: 'attic' },
        { type: 'moveHost', index: 1, by: -1 },
        { type: 'removeHost', index: 2 },
        { type: 'moveHost', index: 0, by: -1 },
      ],
      AT_HOSTS,
    );
    expect(state.answers.hosts?.map(({ name }) => name)).toEqual(['attic', 'pi1']);
    expect(reduce(state, { type: 'editHost', index: 1, field: 'name', text: 'attic' }).error).toMatch(
      /already a host named attic/,
    );
  });

  it('returns to the review after an edit from there', () => {
    const state = play([{ type: 'edit', id: 'name' }, next('garage')], AT_REVIEW);
    expect([state.current, state.answers.name]).toEqual(['review', 'garage']);
    expect(play([{ type: 'edit', id: 'install' }, { type: 'back' }], AT_REVIEW).current).toBe('review');
  });

  it('goes one question back after a clone, whose review has open questions', () => {
    const { answers, answered } = AT_REVIEW;
    const draft = { answers, answered: answered.filter((id) => id !== 'name' && id !== 'install'), typed: {} };
    const clone = startWizard(undefined, { version: 1, ...draft, current: 'name', editing: true });
    const atInstall = reduce(clone, next('garage'));
    expect(atInstall.current).toBe('install');
    const asked = listAskedQuestions(answers).map(({ id }) => id);
    expect(reduce(atInstall, { type: 'back' }).current).toBe(asked[asked.indexOf('install') - 1]);
  });

  it('asks the questions that an edit adds before it returns to the review', () => {
    const dns = play([{ type: 'edit', id: 'addressing' }, next('dns')], AT_REVIEW);
    expect(dns.current).toBe('names');
    expect(reduce(dns, next()).error).toBe('A DNS name is missing for pi1, pi2, pi3.');
    const named = play(
      [0, 1, 2].map((index): WizardAction => ({ type: 'editHost', index, field: 'dnsNames', text: `pi${index}.home` })),
      dns,
    );
    expect(reduce(named, next()).current).toBe('review');
  });

  it('returns to an answer that a later change made invalid before it finishes', () => {
    const state = play([next()], goBack(play([{ type: 'edit', id: 'addressing' }, next('dns')], AT_REVIEW), 'review'));
    expect([state.status, state.current, state.editing]).toEqual(['asking', 'names', true]);
  });

  it('ignores actions after it has ended', () => {
    const left = play([{ type: 'cancel' }], AT_HOSTS);
    expect(left.status).toBe('cancelled');
    expect(reduce(left, next('x'))).toBe(left);
  });

  it('marks each step as done, current or later', () => {
    expect(listSteps(walk(LAB, { to: 'addressing' })).map(({ id, state }) => `${id} ${state}`)).toEqual([
      'cluster done',
      'hosts done',
      'names now',
      'authority later',
      'certificates later',
      'install later',
      'review later',
    ]);
  });
});

describe('a draft', () => {
  it('resumes at the last question with its unfinished input', () => {
    const left = play(
      [
        { type: 'addHosts', text: THREE },
        { type: 'type', text: '10.0.' },
      ],
      AT_HOSTS,
    );
    const again = startWizard({ takenNames: [] }, toDraft(left));
    expect([again.current, getFieldText(again), again.answers.hosts?.length]).toEqual(['hosts', '10.0.', 3]);
  });

  it('exists only between the first answer and the end', () => {
    expect(toDraft(startWizard())).toBeUndefined();
    expect(toDraft(walk(LAB))).toBeUndefined();
  });
});

describe('the review', () => {
  it('shows every answer', () => {
    expect(
      listReviewRows(AT_REVIEW).map(({ label, value, editable }) => `${label}: ${value}${editable ? '' : ' (fixed)'}`),
    ).toEqual([
      'Name: lab',
      'Topology: external',
      'Started by: the host’s service manager',
      'Used by: etcdctl',
      'Hosts: pi1=pi@10.0.11.1\npi2=pi@10.0.21.1\npi3=pi@10.0.31.1',
      'Members use: by IP address',
      'CA: self-signed',
      'Certificates: yes, the usual',
      'Also covers: none',
      'etcd comes from: automatic',
    ]);
  });

  it.each([
    [2, undefined, [], 'warn', /2 members survive less than 1/],
    [4, undefined, [], 'note', /4 members survive no more failures than 3/],
    [9, undefined, [], 'note', /every write waits for 5/],
    [3, 'dns', [], 'warn', /pi1\.local.*mDNS/],
    [3, undefined, ['a', 'a', 'b'], 'note', /Losing zone a stops the cluster/],
  ] as const)('shows a hint for %d hosts, addressing %s, zones %j', (count, addressing, zones, severity, text) => {
    const hosts = Array.from({ length: count }, (_, index) => ({
      name: `pi${index}`,
      address: `10.0.0.${index}`,
      dnsNames: [`pi${index}.local`],
      ssh: {},
      ...(zones[index] && { zone: zones[index] }),
    }));
    expect(listHints({ hosts, addressing })).toContainEqual({ severity, text: expect.stringMatching(text) });
  });

  it('shows no hint for three hosts in three zones', () => {
    const hosts = ['a', 'b', 'c'].map((zone, index) => ({
      name: zone,
      address: `10.0.0.${index}`,
      dnsNames: [],
      ssh: {},
      zone,
    }));
    expect(listHints({ hosts, addressing: 'ip' })).toEqual([]);
  });
});

describe('buildProfile', () => {
  it('writes the user’s choices and omits untouched defaults', () => {
    expect(buildProfile(walk(LAB).answers)).toEqual({
      schemaVersion: 1,
      name: 'lab',
      topology: 'external',
      runtime: 'auto',
      addressing: 'ip',
      hosts: ['10.0.11.1', '10.0.21.1', '10.0.31.1'].map((address, index) => ({
        name: `pi${index + 1}`,
        address,
        ssh: { user: 'pi' },
      })),
      ca: { source: 'self-signed' },
      consumers: ['etcdctl'],
    });
  });

  it('omits answers about customized certificates after a switch to the defaults', () => {
    const own = walk({ ...LAB, certificates: 'own', keyAlgorithm: 'rsa-4096' }, { to: 'clients' });
    expect(own.answers.keyAlgorithm).toBe('rsa-4096');
    const state = walk({ certificates: 'usual' }, { state: goBack(own, 'certificates') });
    expect(state.status).toBe('done');
    expect(buildProfile(state.answers).certificates).toBeUndefined();
  });

  it('rejects the answers of an unfinished wizard', () => {
    expect(() => buildProfile({ name: 'lab' })).toThrow(/not finished/);
    expect(getQuestion(startWizard()).id).toBe('name');
  });
});
