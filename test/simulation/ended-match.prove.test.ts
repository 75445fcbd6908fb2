/** An ended match loses its owner and its standby, with its payouts unfinished. Only the owner's journal has them. */
import { afterEach, assert, expect, it, vi } from 'vitest'
import { ExternalService } from './src/play/external-service.ts'
import { type RunSettings, runSimulation } from './src/run.ts'

const ROOM = 'match-1'

afterEach(() => void vi.restoreAllMocks())

it.each(['before', 'after'])('a returning shard pays for a match whose standby has died %s the end', async (when) => {
  const script: RunSettings['script'] = ({ network, machines, play: { stage } }) => {
    const owner = machines.find(({ process }) => process?.played.running.has(ROOM))
    const standby = machines.find(({ process }) => process?.node.standby.held.has(ROOM))
    assert(owner?.process && standby)
    const backend = vi
      .spyOn(ExternalService.prototype, 'carryOut')
      .mockRejectedValue(new Error('simulated service is down'))
    if (when === 'before') standby.crash('crashes')
    owner.process.played.host.runner.closeRoom(ROOM, { code: 'ROOM_CLOSED', message: 'Closed.' })
    expect(stage.roomOf(ROOM)).toBeUndefined()
    network.after(when === 'before' ? 300 : 1_500, () => {
      for (const machine of when === 'before' ? [owner] : [owner, standby]) machine.crash('crashes')
      backend.mockRestore()
      network.after(6_000, () => owner.start())
    })
  }
  const features = ['journals', 'payouts'] as const
  const result = await runSimulation({ seed: 1, shards: 5, holders: 1, minutes: 0.3, faults: [], features, script })
  expect([result.violations, result.payouts?.excused], result.lastEvents.join('\n')).toEqual([[], 0])
})
