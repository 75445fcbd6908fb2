import { setImmediate } from 'node:timers/promises'

/** Returns a promise that the test settles. */
export function later() {
  let resolve = (): void => {}
  let reject = (_error: Error): void => {}
  const promise = new Promise<void>((yes, no) => {
    resolve = yes
    reject = no
  })
  return { promise, resolve, reject }
}

/** Waits until the code has run that waited for promises which are settled now. */
export const settled = (): Promise<void> => setImmediate()
