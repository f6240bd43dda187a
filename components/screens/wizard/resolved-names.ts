/** Resolves the DNS names that the user types, so that the wizard can warn if one points to another address. */

import { useEffect, useRef, useState } from 'react';
import type { ResolvedNames } from '../../../src/wizard/types.ts';
import type { AppServices } from '../../services.ts';

/** Wait this many milliseconds after the last key, so that incomplete names are not resolved. */
const PAUSE_MS = 400;

/** @returns the addresses known so far, by name in lower case */
export function useResolvedNames(services: Pick<AppServices, 'resolveNames'>, names: readonly string[]): ResolvedNames {
  const [known, setKnown] = useState<ResolvedNames>({});
  const requestedNames = useRef(new Set<string>());
  const joinedNames = [...new Set(names.map((name) => name.toLowerCase()))].join('\n');
  useEffect(() => {
    const timer = setTimeout(() => {
      const newNames = joinedNames.split('\n').filter((name) => name !== '' && !requestedNames.current.has(name));
      if (newNames.length === 0) return;
      for (const name of newNames) requestedNames.current.add(name);
      void services.resolveNames(newNames).then((found) => setKnown((before) => ({ ...before, ...found })));
    }, PAUSE_MS);
    return () => clearTimeout(timer);
  }, [services, joinedNames]);
  return known;
}
