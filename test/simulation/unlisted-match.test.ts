/** A coordinator starts a match, and dies before it is listed. Only the shared disk tells others of the match. */
// @module-tag long
import { expect, it, vi } from 'vitest'
import { type RunSettings, runSimulation } from '../../bench/src/simulate/run.ts'

const ROOM = 'match-1'
const LOOK_MS = 1

it.each([
  ['its shard is back before the takeover', false],
  ['its journal appears only after its shard was removed', true],
])('an unlisted match resumes if %s', async (_, isLate) => {
  let isSameMatch = false
  const script: RunSettings['script'] = ({ network, machines, play: { stage } }) => {
    const findOwner = () => machines.find(({ process }) => process?.played.running.has(ROOM))
    const isRunning = () => findOwner() !== undefined
    const isStopped = () => !isRunning()
    const isRemoved = () => machines.filter(({ process }) => process?.node.view?.members.length === 2).length === 2
    const when = (isSo: () => boolean, run: () => void): void =>
      isSo() ? run() : network.after(LOOK_MS, () => when(isSo, run))

    function crash(): void {
      const [owner, match] = [findOwner(), stage.matches.of(ROOM)]
      if (owner === undefined) return
      owner.crash('crashes')
      when(isRunning, () => {
        isSameMatch = stage.matches.of(ROOM) === match
      })
      if (!isLate) return owner.start()
      const [{ files }, key] = [owner.journals, `${owner.self.name}/${ROOM}`]
      const journal = files.get(key) ?? {}
      files.delete(key)
      when(isRemoved, () => files.set(key, journal))
    }

    // The first match is listed by now. Its players start another.
    const lobby = findOwner()?.process?.node.lobby
    if (lobby !== undefined) vi.spyOn(lobby, 'put').mockReturnValue()
    stage.roomOf(ROOM)?.close()
    when(isStopped, () => when(isRunning, () => network.after(200, crash)))
  }
  const features = ['shared-disk'] as const
  const result = await runSimulation({ seed: 1, shards: 3, minutes: 0.27, faults: [], features, script })
  expect([result.violations, result.setBacks, isSameMatch], result.lastEvents.join('\n')).toEqual([[], 0, true])
})
