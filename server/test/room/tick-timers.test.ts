/** Timers of `room.schedule` as transactions, and after a throw. */
import { describe, expect, it, vi } from 'vitest'
import { RoomReplica } from '../../src/room/backup/room-replica.ts'
import { TIMERS } from '../../src/room/rules/tick-timers.ts'
import { settled } from '../later.ts'
import { makeWalkers } from '../test-game.ts'
import { protectedRoom } from './backup/standby-rig.ts'

function start(timers: NonNullable<NonNullable<Parameters<typeof protectedRoom>[0]>['timers']>) {
  const rig = protectedRoom({ timers }, { development: false, groupsTicks: false })
  const { core, line, server } = rig
  const client = server.join()
  const tick = (count: number) => server.play([client], count)
  tick(3)
  const keyframe = core.backup.keyframe()
  const from = line.records.length
  /** The timers with which the match would resume after a crash. They must be those of a fresh copy. */
  const copied = () => {
    const [standby, fresh] = [keyframe, core.backup.keyframe()].map(
      (first) => new RoomReplica(makeWalkers(), first, { nowMs: () => 0 }),
    )
    for (const record of line.records.slice(from)) {
      standby?.append(record)
      standby?.replay(Number.POSITIVE_INFINITY)
    }
    const rows = standby?.stateTables.rowsOf(TIMERS).toSorted((a, b) => a.dueTick - b.dueTick)
    expect(rows).toEqual(fresh?.stateTables.rowsOf(TIMERS))
    return rows ?? []
  }
  return { ...rig, tick, copied }
}

function fail(): never {
  throw new Error('a bug')
}

function gapsOf(ticks: readonly number[]): number[] {
  return ticks.slice(1).map((tick, at) => tick - (ticks[at] ?? 0))
}

describe('a timer that throws', () => {
  it('is undone, stays in the copies with its data, and runs again ever later until it succeeds', {
    tags: ['long'],
  }, () => {
    const [ticks, given]: [number[], unknown[]] = [[], []]
    const { room, tick, copied } = start({
      pay(room, data: { coins: number[] }) {
        given.push(data.coins.pop())
        room.setAttributes({ round: room.attributes.round + 1 })
        if (ticks.push(room.tick) < 13) fail()
      },
    })
    room().call(() => room().schedule('pay', 0, { coins: [5] }))
    tick(100)
    expect([room().attributes.round, copied()]).toMatchObject([0, [{ name: 'pay', data: { coins: [5] } }]])
    tick(2_500)
    expect(gapsOf(ticks)).toEqual([1, 2, 4, 8, 16, 32, 64, 128, 256, 512, 600, 600])
    expect([room().attributes.round, new Set(given), copied()]).toEqual([1, new Set([5]), []])
  })

  it('and repeats makes up for no run, and counts its interval from the next success', () => {
    const ticks: number[] = []
    const { room, tick, copied } = start({ beat: (room) => void (ticks.push(room.tick) < 6 && fail()) })
    room().call(() => room().scheduleEvery('beat', 50))
    tick(45)
    expect([gapsOf(ticks).slice(0, 8), copied().length]).toEqual([[1, 2, 4, 8, 16, 3, 3, 3], 1])
  })

  it('holds up no other, and can be cancelled while it waits', () => {
    const [broken, sound] = [vi.fn(fail), vi.fn()]
    const { room, tick, copied } = start({ broken, sound })
    const timer = room().call(() => room().schedule('broken', 0))
    room().call(() => room().schedule('sound', 0))
    tick(2)
    room().call(() => timer.cancel())
    broken.mockClear()
    tick(20)
    expect([broken.mock.calls.length, sound.mock.calls.length, copied()]).toEqual([0, 1, []])
  })

  it('has started and cancelled nothing: the order and the ids of timers are as without it', () => {
    const play = (meddles: boolean) => {
      const rung: unknown[] = []
      const { room, tick, copied } = start({
        ring: (_room, data) => void rung.push(data),
        meddle(room) {
          if (!meddles) return
          timers[0]?.cancel()
          room.schedule('ring', 100, 'new').cancel()
          room.scheduleEvery('ring', 100, 'again')
          room.unschedule('ring', 2)
          fail()
        },
        tidy(room) {
          room.unschedule('meddle')
          room.schedule('ring', 500, 'last')
        },
      })
      const timers = [1, 2, 3].map((n) => room().call(() => room().schedule('ring', 200, n)))
      room().call(() => {
        for (const name of ['meddle', 'tidy']) room().schedule(name, 0)
      })
      tick(4)
      const rows = copied()
      tick(60)
      return { rows, rung }
    }
    expect(play(true)).toEqual({ ...play(false), rung: [1, 2, 3, 'last'] })
  })
})

describe('an async timer', () => {
  /** Each run waits for the test twice. */
  function waiting(changes = true) {
    const waits: { resolve(): void; reject(error: Error): void }[] = []
    const wait = () => new Promise<void>((resolve, reject) => waits.push({ resolve, reject }))
    const load = vi.fn()
    const rig = start({
      async load(room) {
        load()
        await wait()
        await wait()
        return changes ? () => room.setAttributes({ round: room.attributes.round + 1 }) : undefined
      },
    })
    const end = async (how: 'resolve' | 'reject') => {
      waits.shift()?.[how](new Error('no backend'))
      await settled()
      rig.tick(3)
    }
    rig.room().call(() => rig.room().schedule('load', 0))
    rig.tick(3)
    return { ...rig, end, state: () => [load.mock.calls.length, rig.room().attributes.round, rig.copied().length] }
  }

  it('stays in the copies and is retried until it has changed something', async () => {
    const { end, state } = waiting()
    await end('resolve')
    expect(state()).toEqual([1, 0, 1])
    await end('reject')
    expect(state()).toEqual([2, 0, 1])
    await end('resolve')
    await end('resolve')
    expect(state()).toEqual([2, 1, 0])
  })

  it('is over when it ends without a change', async () => {
    const { end, state } = waiting(false)
    await end('resolve')
    await end('resolve')
    expect(state()).toEqual([1, 0, 0])
  })

  it.each(['resolve', 'reject'] as const)('ends if it was unscheduled while its promise was to %s', async (how) => {
    const { room, end, state } = waiting()
    await end('resolve')
    room().call(() => room().unschedule('load'))
    await end(how)
    expect(state()).toEqual([1, 0, 0])
  })
})
