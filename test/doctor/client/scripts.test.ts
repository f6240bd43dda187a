/** Scripts that the doctor can follow only in part, against the fake cluster. */
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { ADDRESSES, FakeCluster, PORTS } from '../../support/fake-cluster.ts';

const cluster = new FakeCluster('built', { members: ['pi1'] });

async function diagnose(text: string) {
  const script = join(cluster.path, 'job.sh');
  const variables = `url=https://${ADDRESSES.pi1}:${PORTS.client} ca=${cluster.state.folder}/ca.pem`;
  await writeFile(script, `#!/bin/bash\n${variables}\n${text}\n`);
  const { code, stdout } = await cluster.run(['doctor', '--client', script, '--json', '--strict']);
  return { code, ...JSON.parse(stdout) };
}

it('reports only the faults that no unfollowed construct can explain', async () => {
  const get = 'etcdctl --endpoints $url get a';
  for (const text of [
    `load() { ${get}; }\nexport ETCDCTL_CACERT=$ca\nload`,
    `load() { ${get} "$@"; }\nload --cacert $ca`,
    `more=--hex\nmore+=" --cacert $ca"\n${get} $more`,
    `case $1 in\nown) ${get} --cacert $ca;;\n*) ${get};;\nesac`,
    `${get} $(cat more)`,
    `ssh db1 ${get}`,
  ])
    expect(await diagnose(text), text).toMatchObject({ code: 6, findings: [], client: { verdict: 'unchecked' } });

  const simple = await diagnose(`main() {\nif ! ${get}; then exit 1; fi\n}\nmain "$@"`);
  expect(simple).toMatchObject({ code: 5, findings: [{ id: 'client-without-ca', certainty: 'proved' }] });

  expect(await diagnose(`true;\n--hex ${get}`)).toMatchObject({ code: 5, findings: [{ id: 'request-wrong' }] });

  const named = await diagnose(`${get} --cacert $ca.old $(cat more)`);
  expect(named).toMatchObject({ code: 5, findings: [{ id: 'file-missing', certainty: 'likely' }] });
  expect(named.findings[0].fix.edits).toBeUndefined();
});
