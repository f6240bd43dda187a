import { type RefObject, useRef } from 'react';

/** The value of the latest render, for effects and callbacks that outlive the render that created them. */
export function useLatest<T>(value: T): RefObject<T> {
  const ref = useRef(value);
  ref.current = value;
  return ref;
}
