/** Counts the characters and items that built-in functions visit, which V8's coverage does not see. */

type Method = (this: never, ...args: never[]) => unknown;
type Sequence = ArrayLike<unknown>;

/** Adds work to a place. */
export type Charge = (place: string, work: number) => void;

const ITERATORS = [[].values(), new Set().values(), new Map().values(), ''[Symbol.iterator]()];

const toIndex = (value: unknown, fallback: number): number => (typeof value === 'number' ? value : fallback);

/** @returns a function that restores the built-ins. They stay slower, so the process should end soon. */
export function watchBuiltIns(charge: Charge): () => void {
  const restorers: (() => void)[] = [];
  function replace(owner: object, name: string, wrap: (original: Method) => Method): void {
    const original: Method = Reflect.get(owner, name);
    Reflect.set(owner, name, wrap(original));
    restorers.push(() => Reflect.set(owner, name, original));
  }
  function watch(owner: object, names: string, getWork: (self: Sequence, result: Sequence, args: unknown[]) => number) {
    for (const name of names.split(' '))
      replace(owner, name, (original) => {
        return function (this: Sequence, ...args: unknown[]) {
          const result = Reflect.apply(original, this, args);
          charge(name, getWork(this, result, args));
          return result;
        };
      });
  }

  // A slice of a string shares its characters, so only what reads the slice is counted.
  watch(String.prototype, 'split replaceAll toLowerCase toUpperCase normalize', (self, _, args) =>
    args[0] instanceof RegExp ? 0 : self.length,
  );
  watch(String.prototype, 'repeat padStart padEnd', (_, result) => result.length);
  watch(
    Array.prototype,
    'slice concat join flat flatMap with toSpliced toSorted toReversed',
    (_, result) => result.length,
  );
  watch(Array.prototype, 'sort reverse unshift', (self) => self.length);
  watch(Object, 'keys values entries', (_, result) => result.length);
  watch(JSON, 'stringify', (_, result) => result?.length ?? 0);
  for (const owner of [String.prototype, Array.prototype]) {
    const indexOf: Method = owner.indexOf;
    watch(owner, 'indexOf includes', (self, _, args) => {
      const index: number = Reflect.apply(indexOf, self, args);
      return Math.max(0, (index < 0 ? self.length : index) - toIndex(args[1], 0));
    });
    watch(owner, 'lastIndexOf', (self, result, args) => toIndex(args[1], self.length) - toIndex(result, 0));
  }
  // Spreading and copying use the iterators.
  for (const iterator of ITERATORS) watch(Object.getPrototypeOf(iterator), 'next', () => 1);
  // All other methods that take a pattern call this one. Backtracking within one call is not seen.
  replace(RegExp.prototype, 'exec', (original) => {
    return function (this: RegExp, text: string) {
      const start = this.global || this.sticky ? this.lastIndex : 0;
      const match: RegExpExecArray | null = Reflect.apply(original, this, [text]);
      const isAnchored = this.sticky || (!this.multiline && this.source[0] === '^');
      const end = match ? match.index + match[0].length : isAnchored ? start : String(text).length;
      charge(this.source, end - start);
      return match;
    };
  });
  return () => {
    for (const restore of restorers) restore();
  };
}
