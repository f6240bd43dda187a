// Finds the changes that a file of tests notices. All are on at once, since most files notice none.

/**
 * @param {(ids: number[]) => Promise<{ failure?: string, reached: number[] }>} run the file with these changes
 * @param {Set<number>} open changes that no test has noticed yet; other searches take theirs out meanwhile
 * @param {(id: number, failure: string) => void} onNoticed the file fails again with that change alone, and passes without any
 * @returns {Promise<{ failure?: string, reached: number[] }>} what it ran into, and a failure that no single change explains
 */
export async function search(run, open, onNoticed) {
  let unchanged;
  /** The later half first: what a run reaches last is nearest to its failure. */
  const findCause = async (suspects) => {
    const middle = suspects.length >> 1;
    for (const half of [suspects.slice(middle), suspects.slice(0, middle)]) {
      const ids = half.filter((id) => open.has(id));
      if (ids.length === 0 || unchanged?.failure !== undefined) continue;
      const { failure, reached } = await run(ids);
      if (failure !== undefined && (await (ids.length > 1 ? findCause(reached) : confirm(ids[0], failure))))
        return true;
    }
    return false;
  };
  const confirm = async (id, failure) => {
    unchanged ??= await run([]);
    if (unchanged.failure === undefined && open.delete(id)) onNoticed(id, failure);
    return unchanged.failure === undefined;
  };
  for (;;) {
    const result = await run([...open]);
    if (result.failure === undefined) return result;
    const isExplained = (await findCause(result.reached)) || result.reached.some((id) => !open.has(id));
    if (!isExplained) return result;
  }
}
