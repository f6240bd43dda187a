/** Runs a hook in a component that shows nothing. */

import { useEffect, useState } from 'react';
import { draw } from './draw.tsx';

interface Handle<Args, Result> {
  result?: Result;
  setArgs?(next: { args: Args; done(): void }): void;
}

function Hook<Args extends unknown[], Result>(props: {
  useHook(...args: Args): Result;
  first: { args: Args; done(): void };
  handle: Handle<Args, Result>;
}): null {
  const { useHook, first, handle } = props;
  const [{ args, done }, setArgs] = useState(first);
  Object.assign(handle, { result: useHook(...args), setArgs });
  useEffect(done, [done]);
  return null;
}

export async function renderHook<Use extends (...args: never[]) => unknown>(hook: Use, ...first: Parameters<Use>) {
  type Args = Parameters<Use>;
  type Result = ReturnType<Use>;
  const handle: Handle<Args, Result> = {};
  let args = first;
  let started = () => {};
  const start = new Promise<void>((resolve) => {
    started = resolve;
  });
  const call = hook as unknown as (...args: Args) => Result;
  const { close, press } = draw(<Hook<Args, Result> useHook={call} first={{ args, done: started }} handle={handle} />);
  await start;
  /** @returns the result after the effects and state changes so far */
  async function read(): Promise<Result> {
    await new Promise((resolve) => setImmediate(resolve));
    for (const _pass of ['effects', 'their changes'])
      await new Promise<void>((done) => handle.setArgs?.({ args, done }));
    return handle.result as Result;
  }
  return {
    close,
    read,
    press: (...keys: string[]) => press(...keys).then(read),
    update(...next: Args) {
      args = next;
      return read();
    },
  };
}
