/** Tests how many new rooms an address is charged for when its players join a cluster. */
import { NetError } from '@tickmesh/shared'
import type { HelloMessage } from '@tickmesh/shared/internal'
import { describe, expect, it } from 'vitest'
import type { RoomDirectory, RoomLookupResult } from '../../src/connections/room-directory.ts'
import { RoomRouting, type RoutingClient } from '../../src/host/room-routing.ts'

const MADE: RoomLookupResult = { kind: 'here', epoch: [1, 1, 1] }
const signal = () => new AbortController().signal

function rig(door: Partial<RoutingClient> = {}) {
  const made: ((found: RoomLookupResult) => void)[] = []
  const directory: RoomDirectory = {
    find: () => ({ kind: 'none' }),
    create: () => new Promise((resolve) => made.push(resolve)),
    carry: () => undefined,
  }
  const routing = new RoomRouting(directory, () => ({}), false)
  const charged = { rooms: 0 }
  const countRoom = () => {
    if (charged.rooms === 2) throw new NetError('TOO_FAST', 'too many rooms.', '')
    charged.rooms++
    return () => void charged.rooms--
  }
  const join = (room: string) => {
    const hello = { t: 'hello', room } as HelloMessage
    const who = { address: '203.0.113.7', signal, turn: () => undefined, opensElsewhere: () => false, ...door }
    return routing.find(hello, routing.look(hello, signal), who, countRoom)
  }
  /** Lets the server reach the calls of the cluster, which answer when the test says so. */
  const settle = () => new Promise((resolve) => setImmediate(resolve))
  return { made, charged, join, settle }
}

describe('players of one address who join a new room at the same moment', () => {
  it('are charged for one room, and all get in', async () => {
    const { made, charged, join, settle } = rig()
    const joined = Array.from({ length: 16 }, () => join('main'))
    await settle()
    for (const resolve of made) resolve(MADE)
    expect(await Promise.all(joined)).toHaveLength(16)
    expect(charged.rooms).toBe(1)
  })

  it('are charged for none if it could not be made, and for one if only the last attempt made it', async () => {
    for (const [last, rooms] of [
      [{ kind: 'none' }, 0],
      [MADE, 1],
    ] as const) {
      const { made, charged, join, settle } = rig()
      const joined = [join('main'), join('main')]
      await settle()
      made[0]?.({ kind: 'none' })
      await expect(joined[0]).rejects.toThrow('ROOM_NOT_FOUND')
      expect(charged.rooms).toBe(1)
      made[1]?.(last)
      await Promise.allSettled(joined)
      expect(charged.rooms).toBe(rooms)
    }
  })

  it('are still refused if the address has created too many others', async () => {
    const { join } = rig()
    void join('a')
    void join('b')
    await expect(join('c')).rejects.toThrow('TOO_FAST')
  })
})

describe('a full shard', () => {
  const turn = () => Promise.reject(new NetError('TOO_MANY_CONNECTIONS', 'too busy.'))

  it('creates no room for a newcomer if no other shard has time', async () => {
    const { made, join } = rig({ turn })
    await expect(join('main')).rejects.toThrow('too busy')
    expect(made).toEqual([])
  })

  it('sends a newcomer to the shard that has time for its room, but does not take it if the room lands here', async () => {
    const { made, join, settle } = rig({ turn, opensElsewhere: () => true })
    const place = { room: 'far', url: 'ws://other/', shard: 'other', epoch: [1, 1, 1] } as const
    const [far, near] = [join('far'), join('near')]
    await settle()
    made[0]?.({ kind: 'there', place })
    made[1]?.(MADE)
    await expect(near).rejects.toThrow('too busy')
    expect(await far).toEqual({ elsewhere: place })
  })
})
