/**
 * The small game that the simulation plays. It counts every press, message, timer and effect in its state. So the
 * counts show whether anything is lost or repeated when another shard takes the match over. The server code of the game
 * keeps no variables of its own, because it may continue on another shard.
 */
import type { Room, Rules } from '@tickmesh/server'
import { axis2, clamp, defineGame, grid, int, list, press, type ReadonlyWorldView, record } from '@tickmesh/shared'
import { type ShapeOf, World } from '@tickmesh/shared/internal'
import { sum } from '../../figures.ts'
import { type BuildName, buildOf, markOf } from './builds.ts'

export const TICK_RATE = 20
/**
 * Every third press of a player scores. The room then saves the score in an external service. Something that a room
 * does outside of itself, like this, is called an effect.
 */
const PRESSES_PER_SCORE = 3
const FUSE = 14
const SIZE = 2_000
/** The lists keep this many of the newest presses and beats. */
const KEPT = 5
/** Presses are counted in line 0 of the grid, and beats in line 1. The lines cross a border between chunks. */
const CELLS = 40

const count = () => int(0, 1_000_000)
const place = () => int(-SIZE, SIZE)
/** `joined` tells the events of a seat's players apart. */
const EVENT = { seat: int(0, 3), joined: count(), number: count() }

export function makeTally(usualRate: 10 | 20, build?: BuildName) {
  const { speed, hasMana, hasOtherRate, hasMoreRoom } = buildOf(build)
  const snapshotRate = hasOtherRate ? (usualRate === 10 ? 20 : 10) : usualRate
  // Nothing reads the added field, so all builds have one type.
  const added: object = hasMana ? { mana: int(0, 9, { initial: 3 }) } : {}
  const kept = hasMoreRoom ? 2 * KEPT : KEPT
  return defineGame({
    id: 'tally',
    ...(build !== undefined && { build }),
    tickRate: TICK_RATE,
    snapshotRate,
    maxPlayers: 3,
    input: { move: axis2(), fire: press() },
    events: { fired: EVENT, faded: EVENT },
    commands: { pressed: { by: int(0, 3), number: count() } },
    messages: {
      /** `after`: the message that the room must have applied before. After a reload, those in between may be lost. */
      toServer: { say: { number: count(), after: count() }, wave: {} },
      toClient: { told: { number: count(), said: count() } },
    },
    attributes: { room: { scores: 0 }, player: { fires: 0, waves: 0 } },
    grids: { marks: hasMoreRoom ? grid(2 * CELLS, 40, int(-9, 65_000)) : grid(CELLS, 2, int(0, 60_000)) },
    entities: {
      player: {
        max: 3,
        fields: {
          ...added,
          x: place(),
          y: place(),
          luck: int(0, 9_999),
          /** The tick in which the player got its seat. */
          joined: count(),
          fires: count(),
          /** The last of this player's messages that the room applied in the right order. */
          said: count(),
          /** The number of this player's messages that came out of order. Should be 0. */
          outOfTurn: count(),
          /** The number of messages that the room has sent to this player. */
          told: count(),
          /** The numbers of the newest presses. */
          recent: list(count(), kept),
        },
        motion(p, held) {
          p.x = clamp(p.x + held.move.x * speed, -SIZE, SIZE)
          p.y = clamp(p.y + held.move.y * speed, -SIZE, SIZE)
        },
        step(p, input, ctx) {
          ctx.move(p)
          if (input.fire === 0) return
          for (let n = 0; n < input.fire; n++) {
            p.fires += 1
            if (p.recent.length === KEPT) p.recent.shift()
            p.recent.push(p.fires)
            const x = (p.fires + 13 * p.owner) % CELLS
            ctx.world.marks.set(x, 0, ctx.world.marks.get(x, 0) + 1)
            ctx.emit('fired', { seat: p.owner, joined: p.joined, number: p.fires })
            ctx.command('pressed', { by: p.owner, number: p.fires })
          }
          p.luck = (p.luck + Math.floor(ctx.random() * 9_999)) % 9_999
          ctx.spawn('spark', { x: p.x, y: p.y, fuse: FUSE, joined: p.joined, number: p.fires })
        },
      },
      spark: {
        max: 32,
        fields: { x: place(), y: place(), fuse: int(0, FUSE), joined: count(), number: count() },
        step(s, _input, ctx) {
          s.x = clamp(s.x + 11, -SIZE, SIZE)
          s.fuse -= 1
          if (s.fuse > 0) return
          ctx.emit('faded', { seat: s.owner, joined: s.joined, number: s.number })
          ctx.despawn(s)
        },
      },
      table: {
        max: 1,
        fields: {
          beats: count(),
          beatTick: count(),
          offBeat: count(),
          /** The newest beats. */
          log: list(record({ ...added, beat: count(), tick: count() }), kept),
          /** The presses of all players, also of those who have left. */
          presses: count(),
          effects: count(),
          dice: int(0, 9_999),
          /** Which build has made or converted this state: see `markOf`. */
          mark: int(0, 9),
        },
      },
    },
  })
}

export type Tally = ShapeOf<ReturnType<typeof makeTally>>

export interface TallyEffect {
  readonly id: string
  readonly room: string
  readonly data: unknown
}

/** Callbacks with which the simulation observes the game. They are called on the shard that runs the room. */
export interface TallyWitness {
  /** The interval of the room's timer. */
  readonly beatMs: number
  /** Called once in each tick that runs. */
  ticks(room: Room<Tally>): void
  effect(effect: TallyEffect): Promise<void>
}

export function tallyRules(witness: TallyWitness, build: BuildName | undefined): Rules<Tally> {
  const { beatMs } = witness
  const beatTicks = (beatMs * TICK_RATE) / 1_000
  return {
    upgrade: upgradeTo(build),
    rests: true,
    onCreate(room) {
      room.spawn('table', { beatTick: room.tick, mark: markOf(build) })
      room.schedule('beat', beatMs)
    },
    onJoin(room, player) {
      room.spawn('player', { owner: player.seat, x: 100 * player.seat, joined: room.tick })
    },
    onTick(room) {
      witness.ticks(room)
    },
    commands: {
      pressed(room, { by, number }) {
        const player = room.players.get(by)
        player?.setAttributes({ fires: number })
        for (const own of room.world.player) {
          if (own.owner !== by || player === undefined) continue
          own.told += 1
          room.send(player, 'told', { number: own.told, said: own.said })
        }
        for (const table of room.world.table) table.presses += 1
        if (number % PRESSES_PER_SCORE !== 0) return
        for (const table of room.world.table) {
          table.effects += 1
          table.dice = Math.floor(room.random() * 9_999)
          room.setAttributes({ scores: table.effects })
          room.effect('score', { number: table.effects })
        }
      },
    },
    messages: {
      // The world stays as it is, so this wakes a resting room, but none of its players.
      wave: (_room, player) => player.setAttributes({ waves: player.attributes.waves + 1 }),
      say(room, player, { number, after }) {
        for (const own of room.world.player) {
          if (own.owner !== player.seat) continue
          if (own.said >= after && own.said < number) own.said = number
          else own.outOfTurn += 1
        }
      },
    },
    timers: {
      beat(room) {
        for (const table of room.world.table) {
          if (table.beats > 0 && room.tick - table.beatTick !== beatTicks) table.offBeat += 1
          table.beats += 1
          table.beatTick = room.tick
          if (table.log.length === KEPT) table.log.shift()
          table.log.push({ beat: table.beats, tick: room.tick })
          const x = (7 * table.beats) % CELLS
          room.world.marks.set(x, 1, room.world.marks.get(x, 1) + 1)
        }
        room.schedule('beat', beatMs)
      },
    },
    effects: {
      score: (effect) => witness.effect(effect),
    },
  }
}

function upgradeTo(build: BuildName | undefined): NonNullable<Rules<Tally>['upgrade']> {
  const { takes } = buildOf(build)
  if (build === undefined || takes === 'none') return false
  return {
    entities: {
      table(_old, table) {
        if (takes === 'some' && table.beats % 2 === 1) throw new Error('this build takes no match after an odd beat')
        table.mark = markOf(build)
      },
    },
  }
}

/** `ints` is the present state of `live`, or one of its snapshots. */
export function tallyWorld(live: World, ints = live.ints): ReadonlyWorldView<Tally> {
  const world = new World(live.game, { blocks: live.blocks })
  world.load(ints)
  return world.byName as unknown as ReadonlyWorldView<Tally>
}

/** Writes what all builds have in common. So an upgrade must not change this text. */
export function tallyText({ player, spark, table, marks }: ReadonlyWorldView<Tally>): string {
  const rows: string[] = []
  for (const p of player) rows.push(`player ${p.owner}: ${[p.x, p.y, p.luck, p.fires, p.said, p.outOfTurn, p.told]}`)
  for (const s of spark) rows.push(`spark ${s.id} ${s.owner}: ${[s.x, s.y, s.fuse, s.number]}`)
  for (const t of table) rows.push(`table: ${[t.beats, t.beatTick, t.offBeat, t.presses, t.effects, t.dice]}`)
  for (const p of player) rows.push(`recent ${p.owner}: ${p.recent.toArray()}`)
  for (const t of table) rows.push(`log: ${t.log.toArray().map(({ beat, tick }) => `${beat} at ${tick}`)}`)
  rows.push(`marks: ${lineOf(marks, 0)} and ${lineOf(marks, 1)}`)
  return rows.join('; ')
}

function lineOf(marks: ReadonlyWorldView<Tally>['marks'], y: number): number[] {
  return Array.from({ length: CELLS }, (_, x) => marks.get(x, y))
}

/** The lists and the grid count the same things as the numbers do. Names those that disagree with the numbers. */
export function miscounted({ player, table, marks }: ReadonlyWorldView<Tally>): string[] {
  const wrong: string[] = []
  const compare = (what: string, found: unknown, expected: unknown) => {
    if (`${found}` !== `${expected}`) wrong.push(`${what} is ${found}, but must be ${expected}`)
  }
  const upTo = (last: number) => Array.from({ length: KEPT }, (_, n) => last - KEPT + 1 + n).filter((n) => n > 0)
  for (const p of player) compare(`the list of seat ${p.owner}`, p.recent.toArray(), upTo(p.fires))
  for (const t of table) {
    compare(
      'the list of beats',
      t.log.toArray().map(({ beat }) => beat),
      upTo(t.beats),
    )
    compare('the sum of the cells for presses', sum(lineOf(marks, 0)), t.presses)
    compare('the sum of the cells for beats', sum(lineOf(marks, 1)), t.beats)
  }
  return wrong
}
