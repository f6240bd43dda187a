/** The restart that the catalog advises for a unit that was edited. */
import { expect, it } from 'vitest';
import { inspect } from './plans.ts';

const raw = "etcd.service changed on disk. Run 'systemctl daemon-reload' to reload units.";
const from = '/etc/etcd.service:3';

async function findFix({ path = '/var/lib/etcd', user = 'etcd', version = '' }) {
  const { diagnosis } = await inspect(({ pi2, evidence }) => {
    evidence.lines.push({ host: 'pi2', program: 'systemd', message: raw, raw, error: '', fields: {}, count: 1 });
    pi2.nextStart = {
      next: {
        settings: [{ flag: 'data-dir', value: path, from, kind: 'flag' }],
        isIncomplete: false,
        program: { value: 'etcd', from, version: version || pi2.process?.version },
        user: { value: user, from },
        refusals: [],
        latestFile: from,
      },
      running: { settings: { 'data-dir': '/var/lib/etcd' }, user: ['etcd'] },
      files: [],
    };
  });
  return diagnosis.findings.find(({ id }) => id === 'unit-not-reloaded')?.fix;
}

it('is printed if the member stays the same', async () => {
  expect((await findFix({}))?.commands.join()).toContain('systemctl restart');
});

it.each([{ path: '/srv/new' }, { user: 'root' }, { version: '3.9.0' }])('gives way to the doubt: %o', async (edit) => {
  const fix = await findFix(edit);
  expect(fix?.commands.join()).not.toContain('systemctl restart');
  expect(fix?.words[0]).toContain(Object.values(edit)[0]);
});
