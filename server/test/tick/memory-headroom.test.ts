/** Tests the measure against a model of a container, whose processes get no memory back when a room ends. */
import { describe, expect, it } from 'vitest'
import type { Log } from '../../src/log/log-line.ts'
import { CpuHeadroom } from '../../src/tick/cpu-headroom.ts'
import { MemoryHeadroom, type Need } from '../../src/tick/memory-headroom.ts'

const MB = 2 ** 20
const IDLE_MB = 90

/** A room takes `openMb` at once, and `growsMb` more within `growsMs`. */
function container({ limitMb = 512, processes = 1, openMb = 1, growsMb = 0, growsMs = 30_000, noteMb = 0 }) {
  const box = { nowMs: 0, othersMb: 0, noteMb, collections: 0, events: [] as string[] }
  const usedMb = (): number => shards.reduce((sum, { residentMb }) => sum + residentMb(), box.othersMb)
  let ids = 0
  const shards = Array.from({ length: processes }, () => {
    const rooms = new Map<string, number>()
    let peakMb = 0
    const residentMb = (): number => {
      const sizes = [...rooms.values()].map((ms) => openMb + growsMb * Math.min(1, (box.nowMs - ms) / growsMs))
      peakMb = Math.max(
        peakMb,
        sizes.reduce((sum, mb) => sum + mb, IDLE_MB),
      )
      return peakMb
    }
    const memory: MemoryHeadroom = new MemoryHeadroom({
      share: 0.85,
      processes,
      log: ({ event }) => void box.events.push(event),
      nowMs: () => box.nowMs,
      read: () => ({
        limits: [{ name: 'the container', limitBytes: limitMb * MB, usedBytes: usedMb() * MB }],
        residentBytes: residentMb() * MB,
      }),
      collect: () => void box.collections++,
      sizeNote: { bytes: noteMb * MB, write: (bytes) => void Object.assign(box, { noteMb: bytes / MB }) },
    })
    return { rooms, residentMb, memory }
  })
  const count = () => shards.reduce((sum, { rooms }) => sum + rooms.size, 0)
  /** Opens as many rooms as fit, four times a second. */
  function run(seconds: number, need?: Need, max = Number.POSITIVE_INFINITY): void {
    for (const endMs = box.nowMs + 1_000 * seconds; box.nowMs < endMs; box.nowMs += 250)
      for (const { memory, rooms } of shards) {
        if (usedMb() > limitMb) return
        memory.look(rooms.size)
        while (need !== undefined && count() < max && memory.fits(need)) {
          memory.opening()
          rooms.set(`${++ids}`, box.nowMs)
          memory.opened(`${ids}`)
          memory.built()
        }
      }
  }
  function closeAllBut(left: number): void {
    for (const { rooms, memory } of shards)
      for (const id of [...rooms.keys()].slice(left)) if (rooms.delete(id)) memory.closed(id)
  }
  return { box, usedMb, count, run, closeAllBut, memory: shards[0]?.memory }
}

describe.each([
  ['large at once', { openMb: 24 }],
  ['small', { openMb: 1, growsMb: 1.5, growsMs: 5_000 }],
  ['slow to grow', { growsMb: 18 }],
  ['built in their first tick', { growsMb: 15, growsMs: 1 }],
  ['spread over three shards', { growsMb: 12, processes: 3, limitMb: 1_024 }],
])('an endless rush for rooms that are %s', (_name, setting) => {
  const limitMb = 'limitMb' in setting ? setting.limitMb : 512

  it('fills most of the memory, and never all', () => {
    const { run, usedMb } = container(setting)
    run(120, 'room')
    expect(usedMb() / limitMb).toBeGreaterThan(0.78)
    expect(usedMb() / limitMb).toBeLessThan(0.93)
  })

  it.each([0, 1])('gets in again when %i are left, although no memory has come back', (left) => {
    const { run, usedMb, count, closeAllBut } = container(setting)
    run(120, 'room')
    const before = count()
    for (let round = 0; round < 3; round++) {
      closeAllBut(left)
      run(40, 'room')
      expect(count()).toBeGreaterThan(0.8 * before)
    }
    expect(usedMb() / limitMb).toBeLessThan(0.93)
  })
})

describe('stored matches', () => {
  it('resume at once in the memory that they had before', () => {
    const first = container({ growsMb: 8 })
    first.run(120, 'room')
    const next = container({ growsMb: 8, noteMb: first.box.noteMb })
    next.run(0.25, 'match', first.count())
    expect(next.count()).toBe(first.count())
  })

  it.each([1, 30_000])('of unknown size, which grow within %i ms, kill no second process', (growsMs) => {
    const first = container({ growsMb: 24, growsMs })
    first.run(60, 'match', 40)
    expect(first.usedMb()).toBeGreaterThan(512)
    const next = container({ growsMb: 24, growsMs, noteMb: first.box.noteMb })
    next.run(120, 'match', 40)
    expect(next.usedMb()).toBeLessThan(490)
    expect(next.count()).toBeGreaterThan(11)
  })

  it('come before new rooms, until they no longer ask', () => {
    const { box, memory, run } = container({})
    box.othersMb = 415
    expect(memory?.mayResume('cave')).toBe(false)
    box.othersMb = 0
    run(1)
    expect([memory?.fits('match'), memory?.fits('room')]).toEqual([true, false])
    run(6)
    expect(memory?.fits('room')).toBe(true)
  })
})

it('as memory fills, rooms are refused first, and then all else', () => {
  const { box, memory, run } = container({})
  run(40, 'room', 20)
  const fitting = [300, 335, 360].map((othersMb) => {
    box.othersMb = othersMb
    run(1)
    return (['room', 'match', 'copy', 'player'] as const).filter((need) => memory?.fits(need)).join()
  })
  expect(fitting).toEqual(['room,match,copy,player', 'match,copy,player', ''])
})

it('a large machine that is nearly full takes rooms', () => {
  const { box, count, run } = container({ limitMb: 64_000 })
  box.othersMb = 60_000
  run(1, 'room', 100)
  expect(count()).toBe(100)
})

it('a full server logs that once, and collects its ended rooms', () => {
  const { box, run, closeAllBut } = container({ openMb: 24 })
  run(65, 'room')
  const before = box.collections
  closeAllBut(0)
  run(1)
  expect(box.collections).toBe(before + 1)
  run(31)
  expect(box.events).toEqual(['memory-full', 'memory-free'])
})

it('a server that is full for a year asks for few collections, because each leaks', { tags: ['long'] }, () => {
  const year = { nowMs: 0, collections: 0 }
  const reading = {
    limits: [{ name: 'the container', limitBytes: 512 * MB, usedBytes: 510 * MB }] as const,
    residentBytes: 510 * MB,
  }
  const collect = () => void year.collections++
  const memory = new MemoryHeadroom({
    share: 0.85,
    processes: 1,
    log() {},
    nowMs: () => year.nowMs,
    read: () => reading,
    collect,
  })
  for (; year.nowMs < 365 * 86_400_000; year.nowMs += 60_000) memory.look(0)
  expect(year.collections).toBeGreaterThan(100_000)
  expect(year.collections).toBeLessThan(252_000)
})

it('each limit counts with its own usage, and the log names the one that is reached', () => {
  const lines: string[] = []
  const limits = [
    { name: 'the container', limitBytes: 512 * MB, usedBytes: 100 * MB },
    { name: 'a parent cgroup', limitBytes: 2_048 * MB, usedBytes: 2_040 * MB },
  ] as const
  const read = () => ({ limits, residentBytes: 100 * MB })
  const log: Log = ({ message }) => void lines.push(message)
  const memory = new MemoryHeadroom({ share: 0.85, processes: 1, log, nowMs: () => 0, read })
  memory.look(0)
  expect(memory.limitAgainst('player')).toBe('a parent cgroup')
  expect(lines.join()).toContain('2040 of 2048 MB are in use in a parent cgroup')
})

describe('a heap of 150 MB in a large container', () => {
  function heap() {
    const box = { nowMs: 0, rooms: 0, liveMb: 20, garbageMb: 0, lines: [] as string[] }
    const usedBytes = () => (box.liveMb + box.garbageMb) * MB
    const gauge = { limitBytes: 150 * MB, collections: 0, survivingBytes: usedBytes(), usedBytes }
    const collect = (): void => {
      box.garbageMb = 0
      Object.assign(gauge, { collections: gauge.collections + 1, survivingBytes: usedBytes() })
    }
    const read = () => ({
      limits: [{ name: 'the container', limitBytes: 2 ** 33, usedBytes: 0 }] as const,
      residentBytes: 0,
    })
    const log: Log = ({ message }) => void box.lines.push(message)
    const memory = new MemoryHeadroom({
      share: 0.85,
      processes: 1,
      log,
      nowMs: () => box.nowMs,
      read,
      heap: gauge,
      collect,
    })
    function open(roomMb: number, max = 100): void {
      while (box.rooms < max && memory.fits('room')) {
        memory.opening()
        memory.opened(`${++box.rooms}`)
        box.liveMb += roomMb
        memory.built()
      }
    }
    function wait(ms: number): void {
      for (const endMs = box.nowMs + ms; box.nowMs < endMs; memory.look(1)) box.nowMs += 250
    }
    return { box, memory, collect, open, wait }
  }

  it.each([true, false])('takes the rooms that fit, and their players (measured by a collection: %s)', (isMeasured) => {
    const { box, memory, collect, open, wait } = heap()
    open(12, 2)
    if (isMeasured) collect()
    open(12)
    wait(250)
    expect([box.liveMb, memory.limitAgainst('room'), memory.fits('player')]).toEqual([116, "V8's heap", true])
    expect(box.lines.join()).toMatch(/116 of 150 MB are in use in V8's heap.*--max-old-space-size/)
    memory.closed('1')
    expect(memory.fits('room')).toBe(true)
  })

  it('refuses no one for its garbage', () => {
    const { box, memory, open, wait } = heap()
    open(1, 5)
    box.garbageMb = 124
    wait(1_000)
    expect([memory.fits('room'), memory.fits('player'), box.lines]).toEqual([true, true, []])
  })

  it('collects again if the last collection has found it full', () => {
    const { box, memory, collect, open, wait } = heap()
    open(1, 5)
    box.liveMb += 120
    collect()
    wait(3_000)
    expect(memory.fits('room')).toBe(false)
    Object.assign(box, { liveMb: 25, garbageMb: 120 })
    wait(2_500)
    expect(memory.fits('room')).toBe(true)
  })
})

it('other threads make a process full, although its event loop has time', () => {
  const fullAt = (share: number): boolean => {
    const cpu = new CpuHeadroom()
    for (let nowMs = 0; nowMs < 2_000; nowMs += 250)
      cpu.look({
        nowMs,
        idleMs: nowMs / 2,
        cpuMsPerCore: share * nowMs,
        limit: 0.8,
        isDegraded: false,
        isCrowded: true,
      })
    return cpu.isFull
  }
  expect([0.7, 0.9].map(fullAt)).toEqual([false, true])
})
