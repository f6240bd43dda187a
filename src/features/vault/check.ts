/** `vault check`. */
import { cleanLine } from '../../base/clean.ts';
import { EXIT } from '../../base/errors.ts';
import { getVaultSettings } from '../../ca/vault/prepare/parts.ts';
import { formatJsonLine } from '../../frontends/headless.ts';
import type { CommandIo } from '../../frontends/io.ts';
import { createInteraction } from '../../frontends/run.ts';
import { openProfile } from '../../profile/store.ts';
import type { AccessOptions } from '../../runner/connect-options.ts';
import { loadSecretFiles } from '../../runner/converge.ts';
import { probeAuthority } from '../../runner/probe-authority.ts';

/** Checks a profile's Vault: connection, seal state, login, roles and their limits. @returns 0, or 1 if a replay would fail */
export async function checkVault(given: CommandIo, name: string, options: AccessOptions): Promise<number> {
  const io = await loadSecretFiles(given, options);
  const loaded = await openProfile(io, name);
  getVaultSettings(loaded.profile);
  const { lines } = await probeAuthority(io, loaded.file, await createInteraction(io), io.signal, name);
  const isFine = lines.every(({ state }) => state !== 'failed');
  if (io.flags.json) io.out(formatJsonLine({ ok: isFine, checks: lines }));
  else
    for (const { state, text, next } of lines) {
      io.out(`${{ ok: '✓', note: '·', warn: '▲', failed: '✗' }[state]} ${cleanLine(text)}`);
      for (const line of next) io.out(`    ${cleanLine(line)}`);
    }
  return isFine ? EXIT.ok : EXIT.failed;
}
