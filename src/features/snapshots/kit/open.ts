/** Opens the snapshot in a recovery kit, with a passphrase from a flag, the environment or a prompt. */

import { basename } from 'node:path';
import { WizardError } from '../../../base/errors.ts';
import { t } from '../../../base/language.ts';
import type { CommandIo } from '../../../frontends/io.ts';
import type { ConnectQuestions } from '../../../hosts/transport.ts';
import { readImportedKey } from '../../../state/kits.ts';
import { readSecretFile } from '../../../state/secret-file.ts';
import { statData } from '../file/data-file.ts';
import { getTemporaryTarget, Spool } from '../file/spool.ts';
import { isKeyOfKit, type KitKey, readKit, unlockKit } from './format.ts';

/** As many prompts as sudo gives. */
const TRIES = 3;

export interface KitRequest {
  /** The saved cluster that may have been imported from this kit. */
  cluster: string | undefined;
  passphraseFile: string | undefined;
  questions: Pick<ConnectQuestions, 'secret'>;
  /** Announces the decryption, which takes a while for a large kit. */
  report(text: string): void;
}

/** @returns a temporary copy, which the caller discards @throws WizardError */
export async function openKitSnapshot(io: CommandIo, path: string, request: KitRequest): Promise<Spool> {
  const key = await findKey(io, path, request);
  request.report(t`Decrypting ${basename(path)}`);
  return Spool.fill(getTemporaryTarget(io), (await statData(path)).size, async (snapshot) => {
    snapshot.origin = path;
    await readKit(path, key, { snapshot, signal: io.signal });
  });
}

async function findKey(io: CommandIo, path: string, { cluster, passphraseFile, questions }: KitRequest) {
  const given = passphraseFile === undefined ? io.secrets.kitPassphrase : await readSecretFile(passphraseFile);
  if (given !== undefined) return unlockOrRefuse(path, given);
  const importedKey = cluster === undefined ? undefined : await readImportedKey(io, cluster);
  if (importedKey && (await isKeyOfKit(path, importedKey))) return importedKey;
  for (let tries = 0; tries < TRIES; tries += 1) {
    const prompt = t`Passphrase for ${path}`;
    const typed = await questions.secret({ id: `kit:${path}`, kind: 'kit-passphrase', prompt, retry: tries > 0 });
    io.signal.throwIfAborted();
    if (typed === undefined && tries > 0) break;
    if (typed === undefined)
      throw new WizardError('no-terminal', t`A passphrase is required.`, {
        next: [t`Try again and enter it, or pass it with --passphrase-file FILE.`],
      });
    const key = await unlockKit(path, typed);
    if (key) return key;
  }
  throw createPassphraseError(path);
}

/** @throws WizardError `bad-input` */
export async function unlockOrRefuse(path: string, passphrase: string): Promise<KitKey> {
  const key = await unlockKit(path, passphrase);
  if (key === undefined) throw createPassphraseError(path);
  return key;
}

const createPassphraseError = (path: string): WizardError =>
  new WizardError('bad-input', t`${path} could not be opened.`, {
    why: t`The passphrase is wrong. Nothing was changed.`,
    next: [
      t`Try again. If the passphrase is lost, get the profile from a host that still has its data:`,
      'etcd-wizard profile recover USER@HOST',
    ],
  });
