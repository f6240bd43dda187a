import { lookup } from 'node:dns/promises';

/** A resolver may take 30 seconds to report a failure. */
const LOOKUP_TIMEOUT_MS = 4_000;

/** Resolves a name on this machine. Empty on failure or timeout; never rejects. */
export async function resolveAddresses(name: string): Promise<string[]> {
  let timer: NodeJS.Timeout | undefined;
  const late = new Promise<string[]>((resolve) => {
    timer = setTimeout(() => resolve([]), LOOKUP_TIMEOUT_MS);
  });
  const asked = lookup(name, { all: true }).then(
    (found) => [...new Set(found.map(({ address }) => address))],
    () => [], // unknown name or no resolver
  );
  return Promise.race([asked, late]).finally(() => clearTimeout(timer));
}
