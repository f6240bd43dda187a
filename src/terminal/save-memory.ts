/** Makes V8 favor memory over speed, for a screen that may stay open for days on a small computer. */

/** Flags of V8, each with the flag that undoes it. */
const FLAGS = [
  // Collects garbage sooner, and returns the freed memory to the system.
  { set: '--optimize-for-size', undo: '--no-optimize-for-size' },
  // The two optimizing compilers add code to the heap for hours, and save no time in code that runs once a second.
  { set: '--no-opt', undo: '--opt' },
  { set: '--no-maglev', undo: '--maglev' },
];

/** @returns a function that restores the defaults. With other flags, V8 rejects the code that the build has compiled. */
export function saveMemory(): () => void {
  // An import would delay the first frame of every screen.
  const { setFlagsFromString } = process.getBuiltinModule('node:v8');
  for (const { set } of FLAGS) setFlagsFromString(set);
  return () => {
    for (const { undo } of FLAGS) setFlagsFromString(undo);
  };
}
