import { setTimeout as wait } from 'node:timers/promises'

const PATIENCE_MS = 20_000
const LOOK_MS = 10

/**
 * Checks a condition every 10 ms, and resolves when it is true. A rejected promise counts as false. Throws after
 * `patienceMs`. `what` completes the error message "waited 20000 ms in vain for ...".
 */
export async function eventually(
  what: string,
  isSo: () => Promise<boolean> | boolean | undefined,
  patienceMs = PATIENCE_MS,
): Promise<void> {
  const untilMs = performance.now() + patienceMs
  while ((await Promise.resolve(isSo()).catch(() => false)) !== true) {
    if (performance.now() > untilMs)
      throw new Error(
        `waited ${patienceMs} ms in vain for ${what}. Look for errors in the output of the processes, or try a less busy machine.`,
      )
    await wait(LOOK_MS)
  }
}
