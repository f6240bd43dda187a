/**
 * Creates keys and CSRs for an external CA, and imports signed client certificates. A key is "pending" until its
 * certificate has come back.
 */

import { WizardError } from '../../base/errors.ts';
import { t } from '../../base/language.ts';
import { sha256 } from '../../base/sha256.ts';
import { putBundle } from '../../hosts/bundle.ts';
import { mapWithKeyThreads } from '../../pki/keys.ts';
import { createCsr } from '../../pki/leaf.ts';
import { hasMatchingKey } from '../../pki/private-key.ts';
import { joinPendingKeyPath } from '../../plan/requests.ts';
import type { ActionOf } from '../../plan/types.ts';
import { getOwnCommand } from '../journal.ts';
import type { ApplyContext } from '../options.ts';
import { CONTROLLER, getTransport } from './context.ts';

/**
 * Creates a key and a CSR for each leaf certificate. Keys are written first, only where they will be used. If the run
 * is interrupted before the requests are saved, the next one replaces the keys.
 */
export async function makeRequests(
  context: ApplyContext,
  { host, leaves, folder }: ActionOf<'request'>,
): Promise<void> {
  const csrs = await mapWithKeyThreads(leaves, createCsr, context.signal);
  context.touched.add(host);
  if (folder === undefined) {
    // Without a folder on a host, these are clients' keys, which stay on this computer.
    for (const { spec, keyPem } of csrs) await context.state.requests.saveClientKey(spec.commonName, keyPem);
  } else {
    const root = { owner: 'root', group: 'root' };
    await putBundle(
      getTransport(context, host),
      {
        folders: [{ path: folder, mode: 0o700, ...root }],
        files: csrs.map(({ spec, keyPem }) => ({
          path: joinPendingKeyPath(folder, spec),
          content: Buffer.from(keyPem),
          mode: 0o600,
          ...root,
        })),
        versioned: [],
      },
      { privileged: true, signal: context.signal },
    );
  }
  // Each CSR is stored with the commands that continue the run once it is signed.
  const { stamp, profileArg, operation, afterSigning } = context;
  await context.state.requests.save(csrs, {
    stamp,
    profileArg,
    command: getOwnCommand(operation),
    resume: afterSigning,
  });
}

/** Combines the pending key and the signed certificate, then removes the pending key. */
export async function importClient(
  context: ApplyContext,
  { leaf: spec, certificatePem }: ActionOf<'import-client'>,
): Promise<void> {
  const { requests } = context.state;
  const keyPem = await requests.clientKey(spec.commonName);
  if (keyPem === undefined || !hasMatchingKey(certificatePem, keyPem)) {
    throw new WizardError('state', t`The key of client ${spec.commonName} is no longer on this computer.`, {
      why: t`It existed when the plan was created.`,
      next: [t`Run the same command again to generate a new key and CSR.`],
    });
  }
  context.touched.add(CONTROLLER);
  await context.state.saveIssued({
    [spec.id]: { certificatePem, keySha256: sha256(keyPem), imported: true },
  });
  await context.state.clients.save({ spec, certificatePem, keyPem });
  await requests.removeClientKey(spec.commonName);
  await requests.archive([spec.id], context);
}
