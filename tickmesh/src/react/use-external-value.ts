/** Reads values that change outside React, and renders the component again when they do. */
import { useCallback, useSyncExternalStore } from 'react'

/**
 * `follow` must be the same function at each call. Otherwise the component unsubscribes and subscribes each time. `read`
 * must return the same object until something in it has changed, as the SDK does.
 */
export function useExternalValue<Source, Value>(
  source: Source | undefined,
  follow: (source: Source, changed: () => void) => () => void,
  read: (source: Source | undefined) => Value,
): Value {
  const subscribe = useCallback(
    (changed: () => void) => (source === undefined ? () => {} : follow(source, changed)),
    [source, follow],
  )
  return useSyncExternalStore(
    subscribe,
    () => read(source),
    () => read(undefined),
  )
}
