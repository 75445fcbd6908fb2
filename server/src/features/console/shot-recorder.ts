/**
 * Notes shots while the steps run, because only then does the server know what the shooter's client had.
 *
 * Many games call `ctx.seenBy` in every tick. Such a look counts as a shot if its step then emits an event or gives a
 * command, or if the player's steps get further with it than in the tick before.
 */
import { cos, sin } from '@tickmesh/shared'
import type { RewoundWorld, StepObserver, View } from '@tickmesh/shared/internal'
import type { Match } from '../../room/match/match.ts'
import { type Query, type Shot, targetsOf } from './shot-record.ts'

/** How far a step has got with the seen world. A press counts as asking. */
const LOOKED = 1
const ASKED = 2
const FOUND = 3

/** The oldest shots are dropped. Further shots of a tick, and further queries and hits of a shot, are left out. */
const MAX_SHOTS = 1_000
const MAX_IN_TICK = 16
const MAX_QUERIES = 12

type Cast<Name extends 'cast' | 'cast3'> = Parameters<NonNullable<StepObserver[Name]>>

export class ShotRecorder implements StepObserver {
  /** The oldest comes first. */
  readonly shots: Shot[] = []
  private readonly match: Match
  /** The one object that `seenBy` returns in this room. */
  private seen: RewoundWorld | undefined
  /** Set from a look until the end of its step. */
  private shooter: View | undefined
  private effectsBefore = 0
  private readonly queries: Query[] = []
  private readonly hits = new Map<number, string>()
  /** For each seat: the last tick with a look, how far its steps got in that tick, and in the tick before. */
  private readonly seats: { tick: number; level: number; levelBefore: number }[] = []

  constructor(match: Match) {
    this.match = match
  }

  start(): void {
    this.match.sim.context.observers.push(this)
  }

  stop(): void {
    const { observers } = this.match.sim.context
    if (!observers.includes(this)) return
    observers.splice(observers.indexOf(this), 1)
    this.shots.length = 0
    this.seats.length = 0
  }

  dropUpTo(tick: number): void {
    while (this.shots.length > MAX_SHOTS || (this.shots[0]?.tick ?? tick + 1) <= tick) this.shots.shift()
  }

  private get effects(): number {
    const { sim, tick } = this.match
    return sim.events.count(tick) + sim.commands.length
  }

  rewinding(viewer: View): void {
    // A look at another screen overwrites the seen world.
    if (viewer !== this.shooter) this.stepEnded()
  }

  rewound(seen: RewoundWorld): RewoundWorld {
    this.seen = seen
    if (this.shooter === undefined) this.effectsBefore = this.effects
    if (seen.viewer.owner > 0) this.shooter = seen.viewer
    return seen
  }

  cast(...[from, angle, query, hit]: Cast<'cast'>): void {
    this.cast3(from, cos(angle), sin(angle), 0, query, hit)
  }

  cast3(...[from, dx, dy, dz, query, hit]: Cast<'cast3'>): void {
    const size = Math.sqrt(dx * dx + dy * dy + dz * dz)
    if (this.shooter === undefined || this.seen === undefined || !(size > 0)) return
    const { x = 0, y = 0, z = 0 } = query.origin ?? from
    const length = Math.min(hit?.distance ?? query.maxDistance ?? Number.MAX_VALUE, Number.MAX_VALUE)
    this.addQuery({ from: [x, y, z], direction: [dx / size, dy / size, dz / size], length })
    if (hit?.type !== undefined) this.found(hit.id, hit.part)
  }

  searched(x: number, y: number, z: number, radius: number): void {
    this.addQuery({ from: [x, y, z], direction: [0, 0, 0], length: radius })
  }

  private addQuery(query: Query): void {
    if (this.shooter !== undefined && this.queries.length < MAX_QUERIES) this.queries.push(query)
  }

  found(id: number, part = ''): void {
    if (this.shooter !== undefined && id !== this.shooter.id && this.hits.size < MAX_QUERIES) this.hits.set(id, part)
  }

  stepEnded(): void {
    const { shooter, seen, queries, hits } = this
    if (shooter === undefined || seen === undefined) return
    this.shooter = undefined
    const getsFurther = this.getsFurther(shooter.owner)
    if (getsFurther || this.effects > this.effectsBefore) this.addShot(shooter, seen)
    if (queries.length > 0) queries.length = 0
    if (hits.size > 0) hits.clear()
  }

  private getsFurther(seat: number): boolean {
    const { sim } = this.match
    // Late inputs run in earlier ticks than the room's, some of them for the second time.
    const { tick } = sim.world
    const hasPress = sim.inputs.hasPress(seat)
    const level = this.hits.size > 0 ? FOUND : this.queries.length > 0 || hasPress ? ASKED : LOOKED
    // A seat's first look may be one of a step that always looks.
    this.seats[seat] ??= { tick: tick - 1, level: hasPress ? 0 : ASKED, levelBefore: 0 }
    const looks = this.seats[seat]
    if (looks.tick !== tick) {
      looks.levelBefore = looks.tick >= tick - 1 ? looks.level : 0
      looks.level = 0
      looks.tick = tick
    }
    looks.level = Math.max(looks.level, level)
    return level > looks.levelBefore
  }

  private addShot({ type, id, owner: seat }: View, seen: RewoundWorld): void {
    const { tick, history } = this.match
    const real = history.find(tick - 1)
    const inTick = this.shots.slice(-MAX_IN_TICK).filter((shot) => shot.tick === tick)
    // The sync test runs each step twice. Late ticks have views of their own.
    const isKnown = inTick.some(({ by, seenTick }) => by.id === id && seenTick === seen.tick)
    if (real === undefined || inTick.length === MAX_IN_TICK || isKnown) return
    const shot = { tick, seenTick: seen.tick, seat, by: { type, id }, queries: [...this.queries] }
    for (const { index } of this.match.game.entities) seen.moment.rewindTable?.(index)
    this.shots.push({ ...shot, targets: targetsOf(seen.moment, real, shot, this.hits) })
    this.match.transaction.onUndo(() => this.shots.pop())
  }
}
