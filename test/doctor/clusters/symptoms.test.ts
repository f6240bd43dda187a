import { describe, expect, it } from 'vitest';
import { CATALOGUE } from '../../../src/doctor/catalogue.ts';
import { diagnose } from '../../../src/doctor/diagnose.ts';
import type { Evidence } from '../../../src/doctor/evidence.ts';
import { type Break, broken, redial } from './break.ts';
import { equip, NOW, type Shape } from './healthy.ts';

const refused =
  (alert: number | undefined): Break =>
  ({ evidence }) =>
    redial(evidence, { certificate: 'client' }, { stage: 'after-handshake', alert, answered: false, etcd: undefined });
const NOTHING = { stage: 'tls', chain: [], chainPem: undefined, answered: false, etcd: undefined };
const silent: Break = ({ evidence }) =>
  redial(evidence, { port: 'client' }, { ...NOTHING, code: 'ETIMEDOUT', plain: 'silent' });
const network: Shape = { name: '', network: true };

/** What is left to guess when nothing is found: the candidates, and what would decide. */
const guesses = (evidence: Evidence): { sure: string[]; possible: string[]; decide: string[] } => {
  const { findings } = diagnose(evidence, CATALOGUE);
  const open = findings.filter(({ certainty }) => certainty === 'possible');
  return {
    sure: findings.filter((finding) => !open.includes(finding)).map(({ id }) => id),
    possible: open.map(({ id }) => id),
    decide: open.flatMap(({ decide = [] }) => decide),
  };
};

describe('symptoms of dials', () => {
  it.each<{ title: string; change: Break; among: string[]; shape?: Shape }>([
    {
      title: 'alert 42: the client’s certificate was refused',
      change: refused(42),
      among: ['client-name-not-allowed', 'wrong-ca'],
    },
    {
      title: 'closed after the handshake',
      change: refused(undefined),
      among: ['certificate-revoked', 'client-name-not-allowed'],
    },
    {
      title: 'alert 48: its CA is not known there',
      change: refused(48),
      among: ['wrong-ca', 'ca-same-name-other-key'],
    },
    {
      title: 'alert 80: the server has no certificate to show',
      change: ({ evidence }) => redial(evidence, { to: 'pi2', port: 'client' }, { ...NOTHING, alert: 80 }),
      among: ['file-missing', 'key-mismatch'],
    },
    {
      title: 'etcd runs and its port is silent',
      change: silent,
      among: ['peer-unreachable', 'peer-san-missing'],
      shape: { name: 'with SSH' },
    },
  ])('$title', async ({ change, among, shape = network }) => {
    const { sure, possible, decide } = guesses(await broken(change, shape));
    expect(sure).toEqual([]);
    expect(possible).toEqual(expect.arrayContaining(among));
    expect(decide.length).toBeGreaterThan(0);
  });

  it('a refusal becomes evidence of the cause that explains it', async () => {
    const evidence = await broken(async (bench) => {
      equip(bench.evidence, {
        leaf: await bench.issue({ name: 'root', notBefore: NOW - 10 * 86_400_000, notAfter: NOW - 1000 }),
      });
      await refused(45)(bench);
    }, network);
    const { findings } = diagnose(evidence, CATALOGUE);
    expect(findings.map(({ id }) => id)).toEqual(['certificate-expired']);
    expect(findings[0]?.evidence.join('\n')).toMatch(/TLS alert 45/);
  });

  it('two of three stopped: the stopped members are the cause, the quorum its consequence', async () => {
    const evidence = await broken(({ evidence: all }) => {
      for (const member of all.members) {
        member.sample = {
          ...(member.sample as NonNullable<typeof member.sample>),
          healthy: false,
          quorumRead: false,
          complaint: 'no leader',
          ...(member.name !== 'pi1' && { reachable: false, failedAt: 'tcp', failure: 'refused' }),
        };
        if (member.name === 'pi1') continue;
        delete member.process;
        member.notRunning = { manager: 'systemd: etcd.service', said: 'inactive (dead)' };
        all.dials = all.dials.filter(({ to }) => to !== member.name);
      }
      for (const dial of all.dials)
        if (dial.etcd) dial.etcd = { health: { status: 503, healthy: false, reason: 'RAFT NO LEADER' } };
    });
    const [first, ...rest] = diagnose(evidence, CATALOGUE).findings;
    expect(first).toMatchObject({ id: 'member-down', certainty: 'proved', hosts: ['pi2', 'pi3'] });
    expect(first?.evidence.join('\n')).toContain('1 of 3 members responding; quorum requires 2');
    expect(rest).toEqual([]);
  });
});
