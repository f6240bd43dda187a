/** etcd's own flags as a setting. */
import { expect, it } from 'vitest';
import type { ProfileFile } from '../../src/profile/schema.ts';
import { buildCloneDraft } from '../../src/wizard/from-profile.ts';
import { getFieldText, listReviewRows, reduce, startWizard } from '../../src/wizard/reducer.ts';
import { changeSettings, openSettings } from '../../src/wizard/settings.ts';

const profile = (etcd: ProfileFile['etcd']): ProfileFile => ({
  schemaVersion: 1,
  name: 'lab',
  hosts: [{ name: 'pi1', address: '10.0.0.1' }],
  etcd,
});
const release = (version: string) => profile({ install: 'archive', version });

/** @param change gets the text of the field */
function typeFlags(file: ProfileFile, change: (text: string) => string) {
  const draft = openSettings(file);
  const open = reduce(startWizard({ takenNames: [] }, draft), { type: 'edit', id: 'etcdFlags' });
  const { error, answers } = reduce(open, { type: 'next', text: change(getFieldText(open)) });
  return { error, etcd: changeSettings(file, draft.answers, answers).etcd };
}

it('writes the typed flags to etcd.extraArgs', () => {
  const text = '--quota-backend-bytes=4294967296 --enable-pprof feature-gates=A=true,B=false';
  expect(typeFlags(release('3.6.5'), () => text).etcd?.extraArgs).toEqual({
    'quota-backend-bytes': 4294967296,
    'enable-pprof': true,
    'feature-gates': 'A=true,B=false',
  });
});

it('leaves the other flags as the profile has them', () => {
  const extraArgs = { 'snapshot-count': '5000', 'log-outputs': "/var/log/it's here; $HOME", 'cipher-suites': '' };
  expect(typeFlags(profile({ extraArgs }), (text) => `${text} log-level=warn`)).toEqual({
    etcd: { extraArgs: { ...extraArgs, 'log-level': 'warn' } },
  });
});

it('removes the flags that the user deletes, also in a clone', () => {
  const file = profile({ token: 'lab-1', extraArgs: { 'log-level': 'warn' } });
  expect(typeFlags(file, () => '')).toEqual({ etcd: { token: 'lab-1' } });
  const { answers } = buildCloneDraft(file).draft;
  expect([answers.etcdFlags, answers.cloned?.etcd?.extraArgs]).toEqual([['log-level=warn'], undefined]);
});

it.each([
  ['snapshot-cuont=5', 'Did you mean --snapshot-count?'],
  ['zzz=1', 'no flag --zzz'],
  ['constructor=1', 'no flag --constructor'],
  ['client-cert-auth=false', 'cannot be set here'],
  ['--data-dir /srv', 'cannot be set here'],
  ['--snapshot-count 5', 'NAME=VALUE'],
  ['quota-backend-bytes=8G', 'not an integer'],
  ['auto-compaction-retention=1d', '24h'],
  ['auto-compaction-retention=1.5', '24h'],
  ['auto-compaction-retention=-1', '24h'],
  ['auto-compaction-mode=hourly', 'periodic or revision'],
  ['auto-compaction-mode=revision', 'auto-compaction-retention=1000'],
  ['log-level=loud', 'debug'],
  ['heartbeat-interval=500', 'election-timeout'],
  ['log-level=warn log-level=info', 'twice'],
  ['warning-apply-duration=1s experimental-warning-apply-duration=1s', 'same option'],
])('refuses %s', (text, reason) => {
  const file = release('3.6.5');
  expect(typeFlags(file, () => text)).toEqual({ error: expect.stringContaining(reason), etcd: file.etcd });
});

it('checks a flag against the profile’s version, and leaves a package’s version to the plan', () => {
  const check = (file: ProfileFile) => typeFlags(file, () => 'max-learners=2').error;
  expect(check(release('3.5.21'))).toContain('3.5.21');
  expect(check(release('3.6.5'))).toBeUndefined();
  expect(check(profile({ install: 'package' }))).toBeUndefined();
});

it('accepts a longer heartbeat together with its election timeout', () => {
  expect(typeFlags(profile({}), () => 'heartbeat-interval=500 election-timeout=5000').error).toBeUndefined();
});

it.each([
  'auto-compaction-retention=1h30m',
  'auto-compaction-retention=.5h',
  'auto-compaction-retention=0',
  'auto-compaction-mode=periodic',
  'auto-compaction-mode=revision auto-compaction-retention=1000',
])('accepts %s', (text) => {
  expect(typeFlags(profile({}), () => text).error).toBeUndefined();
});

it.each([
  [profile({}), true],
  [profile({ extraArgs: { 'auto-compaction-mode': 'periodic' } }), true],
  [profile({ extraArgs: { 'log-level': 'warn' } }), true],
  [profile({ extraArgs: { 'auto-compaction-retention': '0' } }), false],
  [{ ...profile({}), topology: 'stacked' } as const, false],
])('shows the default compaction only where it is in effect: %#', (file, isInEffect) => {
  const rows = listReviewRows(startWizard({ takenNames: [] }, openSettings(file)));
  expect(rows.find(({ id }) => id === 'etcdFlags')?.value.includes('1h')).toBe(isInEffect);
});
