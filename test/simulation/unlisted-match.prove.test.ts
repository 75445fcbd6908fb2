/** A coordinator starts a match, and dies before it is listed. Only the shared disk tells others of the match. */
import { afterEach, expect, it, vi } from 'vitest'
import { HostedRooms } from '../../server/src/cluster/hosting/hosted-rooms.ts'
import { StoredRoomRecovery } from '../../server/src/journal/stored-room-recovery.ts'
import { closeRoom } from './src/game/feature-context.ts'
import { type RunSettings, runSimulation } from './src/run.ts'

const ROOM = 'match-1'
const LOOK_MS = 1
const SHARDS = 5

afterEach(() => void vi.restoreAllMocks())

it.each([
  'its shard is back before the takeover',
  'its journal appears only after its shard was removed',
  'its next coordinator has just joined',
  'its next coordinator is stopping',
  'its next coordinator dies too',
] as const)('an unlisted match resumes if %s', async (how) => {
  let isSameMatch = false
  const hosts = vi.spyOn(HostedRooms.prototype, 'list').mock.contexts as HostedRooms[]
  const script: RunSettings['script'] = ({ network, machines, play: { stage } }) => {
    const findOwner = () => machines.find(({ process }) => process?.played.running.has(ROOM))
    const isRunning = () => findOwner() !== undefined
    const isStopped = () => !isRunning()
    const [heirId] = findOwner()?.process?.node.rooms.eachCandidate(ROOM) ?? []
    const heir = machines.find(({ process }) => process?.shardId === heirId)
    const left = () => machines.flatMap(({ process }) => process ?? [])
    const isRemoved = () => left().every(({ node }) => node.view?.members.length === left().length)
    const when = (isSo: () => boolean, run: () => void): void =>
      isSo() ? run() : network.after(LOOK_MS, () => when(isSo, run))

    function disturbHeir(): void {
      if (how === 'its next coordinator has just joined') heir?.start()
      if (how === 'its next coordinator dies too')
        vi.spyOn(StoredRoomRecovery.prototype, 'prepare').mockImplementationOnce(() => {
          network.after(0, () => heir?.crash('crashes'))
          return false
        })
      if (how !== 'its next coordinator is stopping') return
      hosts.find(({ callbacks }) => callbacks.open === heir?.process?.played.callbacks.open)?.closing()
      network.after(3_000, () => heir?.crash('stops'))
    }

    function crash(): void {
      const [owner, match] = [findOwner(), stage.matches.of(ROOM)]
      if (owner === undefined) return
      owner.crash('crashes')
      when(isRunning, () => {
        isSameMatch = stage.matches.of(ROOM) === match
      })
      if (how === 'its shard is back before the takeover') return owner.start()
      const { files } = owner.journals
      const late = [...files].filter(([key]) => key.startsWith(`${owner.self.name}/`))
      for (const [key] of late) files.delete(key)
      when(isRemoved, () => {
        disturbHeir()
        for (const [key, journal] of late) files.set(key, journal)
      })
    }

    // The first match is listed by now. Its players start another.
    const lobby = findOwner()?.process?.node.lobby
    if (lobby !== undefined) vi.spyOn(lobby, 'put').mockReturnValue()
    if (how === 'its next coordinator has just joined') heir?.crash('stops')
    when(isRemoved, () => closeRoom(stage, ROOM))
    when(isStopped, () => when(isRunning, () => network.after(200, crash)))
  }
  const features = ['shared-disk'] as const
  const result = await runSimulation({ seed: 1, shards: SHARDS, minutes: 0.4, faults: [], features, script })
  expect([result.violations, result.setBacks, isSameMatch], result.lastEvents.join('\n')).toEqual([[], 0, true])
})
