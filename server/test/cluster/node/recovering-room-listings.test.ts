/** Tests what the lobbies of other shards show of a room whose owner has died. */
import { describe, expect, it } from 'vitest'
import { RecoveringRoomListings } from '../../../src/cluster/node/recovering-room-listings.ts'
import type { Lobby } from '../../../src/lobby/state/lobby.ts'
import type { ListedRoom } from '../../../src/lobby/state/lobby-api.ts'
import { lifeOf, memberOf, membershipOf } from '../ownership/test-membership.ts'
import type { NodesRig } from './nodes-rig.ts'
import { dies, runnersOf, runningRoom } from './owner-dies.ts'

function shown(rig: NodesRig): (string | undefined)[] {
  return rig.nodes.filter(({ isUp }) => isUp).map(({ node }) => node.lobby.room('match')?.state)
}

describe('a listed room whose owner has died', () => {
  it('is shown as recovering until another shard continues it, and then as a room of that shard', () => {
    const { rig, owner } = runningRoom(3, 3)
    expect(shown(rig)).toEqual(['open', 'open', 'open'])
    dies(rig, owner, 'refused')
    rig.run(400)
    expect(shown(rig)).toEqual(['recovering', 'recovering'])
    rig.run(1_600)
    const [nextOwner] = runnersOf(rig)
    expect(nextOwner).toBeDefined()
    const entries = rig.nodes.filter(({ isUp }) => isUp).map(({ node }) => node.lobby.room('match'))
    for (const entry of entries)
      expect(entry).toMatchObject({ owner: nextOwner?.node.life, epoch: nextOwner?.running.get('match') })
    nextOwner?.node.lobby.put({ ...(entries[0] as ListedRoom), state: 'open' })
    rig.run(70_000)
    expect(shown(rig)).toEqual(['open', 'open'])
  })

  it('is shown as lost for a minute if there was no copy of it', () => {
    const { rig, owner } = runningRoom(3, 4, { hasCopy: false })
    dies(rig, owner, 'proven')
    rig.run(2_000)
    expect(shown(rig)).toEqual(['lost', 'lost'])
    rig.run(57_000)
    expect(shown(rig)).toEqual(['lost', 'lost'])
    rig.run(4_000)
    expect(shown(rig)).toEqual([undefined, undefined])
  })
})

describe('the entries of rooms that no shard continues', () => {
  /** Makes a lobby that lists a room whose shard was removed. */
  function started() {
    const [shardId, gone] = [lifeOf(1), lifeOf(2)]
    const rooms = new Map<string, ListedRoom>()
    const epoch = { generation: 1, view: 1, k: 1 }
    const room = {
      id: 'match',
      epoch,
      state: 'recovering' as const,
      players: 3,
      maxPlayers: 8,
      attributes: { mode: 'duel' },
    }
    rooms.set('match', { ...room, owner: gone, url: '' })
    const lobby: Pick<Lobby, 'put' | 'remove' | 'room' | 'rooms' | 'lost'> = {
      put: (own) => rooms.set(own.id, { ...own, owner: shardId, url: '' }),
      remove: (id) => rooms.delete(id),
      room: (id) => rooms.get(id),
      rooms: () => rooms.values(),
      lost: (id) => rooms.delete(id),
    }
    const recoveringRoomListings = new RecoveringRoomListings(lobby, shardId)
    recoveringRoomListings.viewInstalled(membershipOf([memberOf(1)], 2), [room], 900, 100)
    return { fates: recoveringRoomListings, rooms, epoch }
  }

  it('are removed some seconds after the room could have been taken over, if no coordinator reports anything', () => {
    const { fates: recoveringRooms, rooms } = started()
    recoveringRooms.tick(15_800)
    expect(rooms.has('match')).toBe(true)
    recoveringRooms.tick(15_900)
    expect(rooms.has('match')).toBe(false)
  })

  it('keep the attributes of a room that this shard takes over, or that is lost', () => {
    for (const [fate, state] of [
      ['takenOver', 'recovering'],
      ['lost', 'lost'],
    ] as const) {
      const { fates: recoveringRooms, rooms } = started()
      recoveringRooms[fate]('match', { generation: 1, view: 2, k: 1 }, 200)
      expect(rooms.get('match')).toMatchObject({ state, owner: lifeOf(1), maxPlayers: 8, attributes: { mode: 'duel' } })
    }
  })

  it('do not become lost if the room runs under a greater epoch, and are not removed if there is a new room with the same id', () => {
    const { fates: recoveringRooms, rooms, epoch } = started()
    recoveringRooms.lost('match', { ...epoch, k: 0 }, 200)
    expect(rooms.get('match')?.state).toBe('recovering')
    recoveringRooms.lost('match', epoch, 200)
    expect(rooms.get('match')?.state).toBe('lost')
    rooms.set('match', {
      ...(rooms.get('match') as ListedRoom),
      state: 'open',
      epoch: { generation: 1, view: 2, k: 5 },
    })
    recoveringRooms.tick(60_300)
    expect(rooms.get('match')?.state).toBe('open')
  })
})
