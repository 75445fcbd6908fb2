import { expect, it } from 'vitest'
import { rollInCluster, rollInTurn, rollSideBySide } from '../../src/supervisor/rolling-updates.ts'

const [OLD, NEW] = ['old', 'new'].map((folder) => ({ folder }))

/**
 * Three shards with four rooms each. A drain deals a shard's rooms to the others, those of another build first.
 * `fails` says whether a room keeps failing on a build, and each room that arrives on `crashing` crashes its shard.
 */
function playedFleet({ fails = () => false, crashing, newVersion = 'v1', players = 1, newReport = {} } = {}) {
  const shards = new Map()
  const seen = { said: [], waitedMs: 0, crashes: 0, drainedOld: 0 }
  const start = (build, number = Math.max(0, ...shards.keys()) + 1, rooms = []) => {
    const shard = {
      ...{ number, name: `shard-${number}`, state: 'running', build, isReady: true },
      rooms,
      silentMs: 0,
      get pulse() {
        const failedRooms = rooms.filter((room) => fails(room, build)).length
        const tally = {
          failedRooms,
          healthyRooms: rooms.length - failedRooms,
          failedStarts: 0,
          hasStarted: false,
          failedJoins: 0,
          hasAdmitted: false,
        }
        const release = { ...tally, saveFormat: '0', ...(build === NEW && newReport) }
        const version = build === NEW ? newVersion : 'v1'
        return { knownMembers: 9, players: rooms.length * players, version, release }
      },
    }
    shards.set(number, shard)
    return shard
  }
  for (const first of [0, 4, 8]) start(OLD, undefined, [first, first + 1, first + 2, first + 3])
  const fleet = {
    shards: () => [...shards.values()],
    isStopping: () => false,
    isKept: () => true,
    tryOut: (build, number) => start(build, number),
    keep() {},
    crashesOf: (build) => (build === crashing ? seen.crashes : 0),
    async drain(shard) {
      shard.isReady = false
      if (shard.build === OLD) seen.drainedOld++
      const staying = fleet.shards().filter(({ isReady }) => isReady)
      const others = staying.filter(({ build }) => build !== shard.build)
      const targets = others.length > 0 ? others : staying
      for (const [at, room] of shard.rooms.splice(0).entries()) {
        const target = targets[at % targets.length]
        target.rooms.push(room)
        if (target.build === crashing) seen.crashes++
      }
    },
    forget: ({ number }) => shards.delete(number),
    async until(isSo, maxMs) {
      if (!isSo()) seen.waitedMs += maxMs
    },
    say: (line) => seen.said.push(line),
  }
  const builds = () => fleet.shards().map(({ build }) => build.folder)
  return { fleet, seen, builds }
}

const onNew = (_room, build) => build === NEW
const ALL_OLD = ['old', 'old', 'old']
const ALL_NEW = ['new', 'new', 'new']

it.each([
  // A shard that is replaced in turn gets its first rooms from the next drain.
  ['side by side', 'keeps failing', rollSideBySide, { fails: onNew }, 1, '4 of 4 rooms have kept failing'],
  ['side by side', 'crashes', rollSideBySide, { crashing: NEW }, 1, 'its shards have crashed 4 times'],
  ['in turn', 'keeps failing', rollInTurn, { fails: onNew }, 2, '6 of 6 rooms have kept failing'],
  ['in a cluster', 'crashes', rollInCluster, { crashing: NEW }, 2, 'its shards have crashed 6 times'],
])('a roll %s to a build that %s stops, says why, and is undone', async (_how, _fault, roll, setting, drained, why) => {
  const { fleet, seen, builds } = playedFleet(setting)
  expect(await roll(fleet, NEW)).toBe(false)
  expect([builds(), seen.drainedOld, seen.said[0]]).toEqual([ALL_OLD, drained, expect.stringContaining(why)])
  expect(fleet.shards().flatMap(({ rooms }) => rooms)).toHaveLength(12)
})

it('a build that fails only after the canary is undone, too', async () => {
  const { fleet, builds } = playedFleet({ fails: (room, build) => build === NEW && room >= 4 })
  expect([await rollSideBySide(fleet, NEW), builds()]).toEqual([false, ALL_OLD])
})

it.each([rollSideBySide, rollInTurn])('one room that a player breaks does not stop a roll (%#)', async (roll) => {
  const { fleet, builds } = playedFleet({ fails: (room, build) => build === NEW && room === 4 })
  expect([await roll(fleet, NEW), builds()]).toEqual([true, ALL_NEW])
})

it.each([
  ['a rollback, even if its rooms fail again', { fails: () => true }],
  ['a roll without players', { players: 0 }],
])('nothing delays or undoes %s', async (_, setting) => {
  const { fleet, seen, builds } = playedFleet(setting)
  expect([await rollSideBySide(fleet, NEW), builds(), seen.waitedMs]).toEqual([true, ALL_NEW, 0])
})

it.each([
  [rollSideBySide, true, ALL_NEW],
  [rollInTurn, false, ['new', 'new', 'old']],
])('a failing build of another version is left to the operator (%#)', async (roll, isReplaced, left) => {
  const { fleet, seen, builds } = playedFleet({ fails: onNew, newVersion: 'v2' })
  expect([await roll(fleet, NEW), builds()]).toEqual([isReplaced, left])
  expect(seen.said).toEqual([expect.stringContaining('roll back yourself')])
})

it('a build in which no new match can begin is undone, although each shard has seen only one fail', async () => {
  const { fleet, builds } = playedFleet({ newReport: { failedStarts: 1 } })
  expect([await rollSideBySide(fleet, NEW), builds()]).toEqual([false, ALL_OLD])
})

it('a build that admits no one is undone, although each shard has refused only one player', async () => {
  const { fleet, builds } = playedFleet({ newReport: { failedJoins: 1, hasAdmitted: false } })
  expect([await rollSideBySide(fleet, NEW), builds()]).toEqual([false, ALL_OLD])
})

it('a failing build with a new character migration is not undone, and the next roll restores the size', async () => {
  const { fleet, seen, builds } = playedFleet({ fails: onNew, newReport: { saveFormat: '1' } })
  expect([await rollSideBySide(fleet, NEW), builds()]).toEqual([false, ['old', 'old', ...ALL_NEW]])
  expect(seen.said).toEqual([expect.stringMatching(/characters .* roll back yourself/)])
  expect([await rollSideBySide(fleet, { folder: 'fixed' }), builds()]).toEqual([true, ['fixed', 'fixed', 'fixed']])
})
