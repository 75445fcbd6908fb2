/** Lets the next test begin while the shards of the last test still leave their cluster, which takes 3.5 s. */
import { afterAll } from 'vitest'

/**
 * Call it at the top of a test file. The file ends only when all promises that the returned function got have settled.
 * Tests that use it must not share ports or folders.
 */
export function endingsInBackground(): (ending: Promise<unknown>) => void {
  const endings: Promise<unknown>[] = []
  afterAll(() => Promise.all(endings))
  return (ending) => void endings.push(ending)
}
