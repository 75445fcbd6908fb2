/**
 * Runs the standby protocol with many random faults at once. A tick that all standbys have must survive the death of
 * any one shard. The test also puts bugs into the rules on purpose, and checks that they are found.
 */
import { describe, expect, it } from 'vitest'
import { rounds } from '../../../../scripts/rigs/rounds.ts'
import { STANDBY_RULES, type StandbyRules } from '../../../src/cluster/standby/standby-rules.ts'
import { lifeOf } from '../ownership/test-membership.ts'
import { BAD, Rig, type ToyRoom } from './standby-rig.ts'

const SHARDS = 5

class Story {
  readonly rig: Rig
  room: ToyRoom
  #k = 1

  constructor(seed: number, rules: StandbyRules) {
    this.rig = new Rig(SHARDS, { seed, rules, weather: BAD, holders: 1 + (seed % 2) })
    this.room = this.rig.open(0, 'r', this.#k)
  }

  tell(): readonly string[] {
    const { rig } = this
    rig.run(200 + this.#below(600))
    for (let act = 0; act < 14 && rig.violations.length === 0; act++) {
      this.#happen()
      rig.run(20 + this.#below(500))
    }
    rig.run(this.#below(40))
    const ends = [() => this.#dies(), () => this.#freezes(), () => this.#moves()]
    ends[this.#below(ends.length)]?.()
    return rig.violations
  }

  #below(count: number): number {
    return this.rig.random.uint32() % count
  }

  #happen(): void {
    const { rig } = this
    const { standby } = rig.shard(0)
    const other = 1 + this.#below(SHARDS - 1)
    const act = this.#below(10)
    if (act < 2) rig.slowDown(0, other, 400 + this.#below(600))
    else if (act === 2) rig.speedUp()
    else if (act === 3) rig.separate(0, other)
    else if (act === 4) rig.heal()
    else if (act === 5) standby.addHolder('r', lifeOf(other), rig.nowMs)
    else if (act === 6) standby.releaseHolder('r', lifeOf(other), rig.nowMs)
    else if (act === 7) rig.shard(other).isStalled ? rig.shard(other).resume() : rig.shard(other).stall()
    else if (act === 8) for (const replica of rig.shard(other).replicas) replica.breaksAt = this.room.tick + 1
    else this.#endAndReopen()
  }

  /** One time in three, ends the room and starts another with the same id, under a new epoch. */
  #endAndReopen(): void {
    const { rig } = this
    if (this.#below(3) > 0) return
    rig.shard(0).rooms.delete('r')
    rig.shard(0).standby.unprotect('r', 'ended', rig.nowMs)
    this.#k++
    this.room = rig.open(0, 'r', this.#k)
  }

  #without0(): void {
    const { rig } = this
    const others = [1, 2, 3, 4]
    for (const number of others) rig.shard(number).resume()
    rig.install(others, [])
    for (const number of others) {
      rig.installAt(number)
      rig.run(this.#below(60))
    }
  }

  #dies(): void {
    const { rig, room } = this
    rig.kill(0)
    rig.run(this.#below(300))
    this.#without0()
    this.#succeed(room)
  }

  #freezes(): void {
    const { rig, room } = this
    rig.shard(0).stall()
    rig.run(this.#below(300))
    this.#without0()
    const tick = this.#succeed(room)
    rig.shard(0).resume()
    rig.speedUp()
    rig.heal()
    this.#getsNoWord(room, tick)
  }

  /** Another shard takes over the room, but the old owner wrongly continues to run it. */
  #moves(): void {
    const { rig, room } = this
    rig.speedUp()
    rig.heal()
    const before = room.heldTo
    const [target] = room.holders
    const taken = rig.takeOver('r', this.#k + 1, target)
    if (target === undefined || taken === undefined || !Number.isFinite(before)) return
    if (!taken.replica.hasAll(before)) this.#violate(`${before} was committed, the successor has ${taken.replica.tick}`)
    this.#getsNoWord(room, taken.replica.tick)
  }

  #succeed(room: ToyRoom): number {
    const committed = room.heldTo
    const taken = this.rig.takeOver('r', 1)
    if (!Number.isFinite(committed) || room.holders.length === 0) return Number.POSITIVE_INFINITY
    if (taken === undefined) this.#violate(`${committed} was called committed, and nobody has it`)
    else if (!taken.replica.hasAll(committed))
      this.#violate(`${committed} was committed, the successor has ${taken.replica.tick}`)
    return taken?.replica.tick ?? committed
  }

  #getsNoWord(room: ToyRoom, tick: number): void {
    this.rig.run(2_500)
    if (Number.isFinite(room.heldTo) && room.heldTo > tick)
      this.#violate(`the old owner was told that ${room.heldTo} is committed, the new one went on from ${tick}`)
  }

  #violate(what: string): void {
    this.rig.violations.push(what)
  }
}

function firstFound(rules: StandbyRules, seeds: number, from = 1): string | undefined {
  for (let seed = from; seed < from + seeds; seed++) {
    const [violation] = new Story(seed, rules).tell()
    if (violation !== undefined) return `seed ${seed}: ${violation}`
  }
  return undefined
}

const MISTAKES: readonly (readonly [string, Partial<StandbyRules>])[] = [
  ['a standby accepts a lower epoch', { isRefused: () => false }],
  [
    'a standby accepts a record although an earlier one is missing',
    {
      fits: (have, offered) => {
        const fit = STANDBY_RULES.fits(have, offered)
        return fit === 'gap' ? 'take' : fit
      },
    },
  ],
  ['a leaving standby does not have to acknowledge ticks', { isRequired: ({ state }) => state === 'holding' }],
  ['a standby counts before its copy is complete', { isRequired: ({ state }) => state !== 'leaving' }],
  [
    'a tick is committed when one of several standbys has it',
    {
      heldTick: (required) =>
        required.length === 0 ? Number.POSITIVE_INFINITY : Math.max(...required.map(({ tick }) => tick)),
    },
  ],
  ['a standby counts as complete before it has all committed ticks', { mayRequire: () => true }],
]

/** Bugs that random runs seldom find. Each one comes with the steps that reveal it. */
const RARE: readonly (readonly [string, Partial<StandbyRules>, (rig: Rig) => void])[] = [
  [
    'a late message deletes a newer copy',
    { mayDrop: () => true },
    (rig) => {
      const { epoch } = rig.open(0, 'r')
      rig.run(300)
      rig.shard(1).standby.receive(lifeOf(0), { t: 'drop', room: 'r', epoch, line: 0 }, rig.nowMs)
      rig.kill(0)
      rig.install([1, 2])
      if (rig.takeOver('r', 1) === undefined) rig.violations.push('r: nobody has it')
    },
  ],
  [
    'an acknowledgement for an earlier keyframe counts',
    { counts: () => true },
    (rig) => {
      const { epoch } = rig.open(0, 'r')
      rig.run(300)
      rig.separate(0, 1)
      rig.run(100)
      const { tick } = rig.shard(0).standby.status(rig.nowMs).rooms[0] ?? { tick: 0 }
      rig.shard(0).standby.receive(lifeOf(1), { t: 'held', room: 'r', epoch, line: 0, tick, counts: true }, rig.nowMs)
    },
  ],
  [
    'a standby is released before another one is complete',
    { mayLeave: () => true },
    (rig) => {
      rig.separate(0, 1)
      rig.open(0, 'r')
      rig.shard(0).standby.addHolder('r', lifeOf(2), rig.nowMs)
      rig.run(300)
      rig.shard(0).standby.releaseHolder('r', lifeOf(2), rig.nowMs)
      rig.run(300)
      rig.kill(0)
      rig.install([1, 2])
      if (rig.takeOver('r', 1) === undefined) rig.violations.push('r: nobody has it')
    },
  ],
]

describe('the standby protocol in random runs', () => {
  it('loses no committed tick when shards die, stall, are slow, are cut off, or have damaged copies', {
    tags: ['long'],
  }, () => {
    expect(firstFound(STANDBY_RULES, rounds(10, 40))).toBeUndefined()
  })

  it.each(MISTAKES)('finds the seeded bug: %s', { tags: ['long'] }, (_, mistake) => {
    expect(firstFound({ ...STANDBY_RULES, ...mistake }, 100)).toBeDefined()
  })

  it.each(RARE)('finds the seeded bug by prepared steps: %s', (_, mistake, story) => {
    const [sound, mistaken] = [new Rig(3), new Rig(3, { rules: { ...STANDBY_RULES, ...mistake } })]
    story(sound)
    story(mistaken)
    expect(sound.violations).toEqual([])
    expect(mistaken.violations.length).toBeGreaterThan(0)
  })
})
