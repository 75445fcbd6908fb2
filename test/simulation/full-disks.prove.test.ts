/** All disks of a cluster with `keepMatches` are full, and a room's owner dies with ticks that only its standby has. */
import { afterEach, assert, expect, it, vi } from 'vitest'
import { ExternalService } from './src/play/external-service.ts'
import { type RunSettings, runSimulation } from './src/run.ts'

const ROOM = 'match-1'

afterEach(() => void vi.restoreAllMocks())

it('the new owner starts their effects only when its journal has them', async () => {
  const backend = vi.spyOn(ExternalService.prototype, 'carryOut')
  const seen = { takenOver: false, whileFull: -1, afterwards: -1 }
  const calls = () => Number(backend.mock.calls.some(([{ id }]) => id.startsWith(ROOM)))
  const script: RunSettings['script'] = ({ network, machines, play }) => {
    const ownerOf = () => machines.find(({ process }) => process?.played.running.has(ROOM))
    const owner = ownerOf()
    assert(owner)
    network.after(2_000, () => play.diskTrouble.begin('full', 9_000))
    network.after(5_000, () => {
      backend.mockClear()
      owner.crash('crashes')
    })
    network.after(10_900, () => Object.assign(seen, { takenOver: ownerOf() !== undefined, whileFull: calls() }))
    network.after(14_000, () => Object.assign(seen, { afterwards: calls() }))
    network.after(14_000, () => owner.start())
  }
  const features = ['journals', 'effects'] as const
  const result = await runSimulation({ seed: 1, shards: 5, holders: 1, minutes: 0.5, faults: [], features, script })
  expect([seen, result.violations], result.lastEvents.join('\n')).toEqual([
    { takenOver: true, whileFull: 0, afterwards: 1 },
    [],
  ])
})
