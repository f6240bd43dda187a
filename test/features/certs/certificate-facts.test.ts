/** The calendar file that the app writes. */
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { listCertificates, saveReminder } from '../../../src/features/certs/certificate-facts.ts';
import type { CommandIo } from '../../../src/frontends/io.ts';
import { createCa } from '../../../src/pki/ca.ts';
import { SCHEMA_VERSION } from '../../../src/profile/schema.ts';
import { ProfileStore } from '../../../src/profile/store.ts';
import { ClusterState } from '../../../src/state/cluster.ts';
import { createFolder } from '../../create-folder.ts';

const folder = createFolder();

it('a reminder is refused while certificates are unknown, which may expire first', async () => {
  const io = { paths: { config: folder, state: folder, cache: folder } } as CommandIo;
  const hosts = [{ name: 'pi1', address: '10.0.11.1' }];
  await new ProfileStore(folder).save({ schemaVersion: SCHEMA_VERSION, name: 'homelab', hosts });
  // As after an adoption: the members' certificates are on their hosts only.
  const ca = await createCa({
    commonName: 'homelab CA',
    keyAlgorithm: 'ecdsa-p256',
    validityDays: 90,
    now: Date.now(),
  });
  await new ClusterState(folder, 'homelab').saveCa('client', ca);
  const file = join(folder, 'homelab.ics');
  await expect(saveReminder(io, 'homelab', file, false)).rejects.toMatchObject({
    code: 'state',
    next: [expect.any(String), `etcd-wizard certs list homelab --ics ${file}`],
  });
  const { rows } = await listCertificates(io, 'homelab', undefined);
  const known = rows.filter(({ state }) => state !== 'missing');
  expect(await saveReminder(io, 'homelab', file, false, known)).toMatchObject({ files: [file] });
  expect(await readFile(file, 'utf8')).toContain('BEGIN:VCALENDAR');
});
