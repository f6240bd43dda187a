/** Unusable CAs, created by openssl: each has its own message. */
import { describe, expect, it } from 'vitest';
import type { PreflightFinding } from '../../../src/plan/finding.ts';
import { brokenCas } from './broken-cas.ts';
import { brokenFiles, WRONG } from './broken-files.ts';
import { fine, P256, pair, path, run } from './broken-made.ts';
import { examined, severe } from './existing-support.ts';

const rows = [...brokenCas, ...brokenFiles];
const findingsByCause = new Map<string, PreflightFinding[]>();

describe('the inspection of a broken CA', () => {
  it.each(rows)('reports the cause: %s', async (name, found, says, existing, setting) => {
    const { facts } = await examined({ ...setting, existing: { ...fine, ...existing } });
    expect(severe(facts.findings)).toEqual([found]);
    expect(facts.findings[0]?.what).toMatch(says);
    findingsByCause.set(name, facts.findings);
    for (const { what, why, remedy, severity } of facts.findings) {
      for (const sentence of [what, why]) expect(sentence).toMatch(/^.{12,}[.)]$/s);
      if (severity === 'stop') expect(remedy.length).toBeGreaterThan(0);
      expect(remedy.join('\n')).not.toMatch(/\bFILE\b/);
    }
  });

  it('has a distinct message for each cause', () => {
    // Names of files and CAs alone make no sentence of its own.
    const words = [...findingsByCause.values()].map((findings) =>
      `${findings[0]?.what} ${findings[0]?.why}`.replace(/"[\w-]+"/g, '"…"').replace(/(\/[\w.-]+)+/g, 'FILE'),
    );
    expect(words.length).toBeGreaterThanOrEqual(50);
    // Two pairs have one cause: a chain that begins elsewhere, and a passphrase that is wrong.
    expect(new Set(words).size).toBe(words.length - 2);
  });
});

describe('the inspection of a CA', () => {
  it('fails for an encrypted key whose prompt is skipped, and names the option', async () => {
    await expect(examined({ existing: { ...fine, keyFile: path('locked.key') } })).rejects.toMatchObject({
      code: 'no-terminal',
      message: expect.stringMatching(/locked\.key needs a passphrase, but none was entered/),
      next: ['Try again and enter it, or pass it with --ca-passphrase-file FILE.'],
    });
  });

  it('omits passphrases from findings', () => {
    const texts = JSON.stringify([...findingsByCause.values()]);
    expect(texts).toContain('ca-passphrase');
    for (const passphrase of WRONG) expect(texts).not.toContain(passphrase);
  });

  it('escapes control characters in certificate names', async () => {
    run(
      `req -x509 -config @cnf ${P256} -nodes -keyout @evil.key -out @evil.crt -days 4000 -utf8 -subj '/CN=evil\u001b[2Jname' -extensions noca`,
    );
    const { facts } = await examined({ existing: pair('evil') });
    expect(facts.findings[0]?.what).toContain('"evil\\x1b[2Jname"');
    expect(facts.name).toBe('evil\\x1b[2Jname');
  });
});
