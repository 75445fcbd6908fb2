/** Cuts what players' screens draw into short clips, and compares each with what the server had. */
import type { Room } from '@tickmesh/client'
import type { Rules } from '@tickmesh/server/host'
import type { Game, Shape } from '@tickmesh/shared'
import type { World } from '@tickmesh/shared/internal'
import { MissingTeleportDetector } from './missing-teleport-detector.ts'
import type { ProblemCollector } from './problem.ts'
import { RenderJumpDetector } from './render-jump-detector.ts'
import { RenderTimeMismatchDetector } from './render-time-mismatch-detector.ts'
import { StutterDetector } from './stutter-detector.ts'
import {
  distance,
  type PlacedType,
  type Point,
  placedTypes,
  ServerPositionHistory,
  type Trajectory,
} from './trajectories.ts'

/** The lab's clients draw at this rate. */
const DISPLAY_HZ = 60
const CLIP_FRAMES = 30
/** A screen still shows the effect of a tick this long after its playback has passed it, because corrections fade. */
const FADE_SECONDS = 0.1
/** Of each type, a clip follows this many of the player's entities, of those nearest to them, and of the others. */
const SAMPLE = 12
/** A client is back, and its late inputs have run, this long after its network has returned. */
const CATCH_UP_SECONDS = 2

interface DrawnEntity {
  readonly id: number
  readonly owner: number
}

type View = Readonly<Record<string, Iterable<DrawnEntity>>> & { find(id: number): DrawnEntity | undefined }

interface Followed {
  readonly of: PlacedType
  readonly id: number
  readonly isOwn: boolean
  readonly hasOwner: boolean
  readonly drawn: Point[]
}

interface Clip {
  readonly followed: readonly Followed[]
  readonly firstTick: number
  lastTick: number
  frames: number
}

export class RenderVsServerComparer {
  readonly #types: readonly PlacedType[]
  readonly #fadeTicks: number
  readonly #server: ServerPositionHistory
  readonly #serverWorld: () => World | undefined
  readonly #tests: readonly (
    | RenderTimeMismatchDetector
    | StutterDetector
    | MissingTeleportDetector
    | RenderJumpDetector
  )[]
  /** A client draws its own entities ahead of the server, so a finished clip waits for the server's ticks. */
  #waiting: Clip[] = []
  readonly #catchUpTicks: number
  #reconnectTick: number | undefined

  constructor(game: Game, rules: Rules, serverWorld: () => World | undefined) {
    this.#types = placedTypes(game)
    this.#fadeTicks = Math.ceil(FADE_SECONDS * game.tickRate)
    this.#server = new ServerPositionHistory(this.#types, game.tickRate)
    this.#serverWorld = serverWorld
    this.#catchUpTicks = CATCH_UP_SECONDS * game.tickRate
    this.#tests = [
      new RenderTimeMismatchDetector(game),
      new StutterDetector(game, rules, DISPLAY_HZ),
      new MissingTeleportDetector(game),
      new RenderJumpDetector(game, DISPLAY_HZ),
    ]
  }

  /** Only for players on a network without jitter or loss. Other screens have faults that the game cannot prevent. */
  watch(room: Room<Shape>): void {
    if (this.#types.length === 0) return
    let clip: Clip | undefined
    room.onFrame((shown, { tick, viewTick, own }) => {
      const view = shown as unknown as View
      this.look()
      // A kill cam shows another player's screen, at another time.
      if (own !== room.seat) {
        clip = undefined
        return
      }
      const firstTick = Math.floor(viewTick) - this.#fadeTicks
      clip ??= { followed: sampleOf(view, this.#types, own), firstTick, lastTick: 0, frames: 0 }
      for (const { of, id, drawn } of clip.followed) {
        const entity = view.find(id)
        if (entity !== undefined) drawn.push(pointOf(entity, of))
      }
      clip.lastTick = Math.ceil(tick) + 1
      if (++clip.frames < CLIP_FRAMES) return
      this.#waiting.push(clip)
      clip = undefined
    })
  }

  /** Call this after each tick. */
  look(): void {
    const world = this.#serverWorld()
    if (world === undefined) return
    this.#server.keep(world)
    const due = this.#waiting.filter(({ lastTick }) => lastTick <= world.tick)
    if (due.length === 0) return
    this.#waiting = this.#waiting.filter((clip) => !due.includes(clip))
    for (const clip of due) {
      const judged = clip.followed.filter(({ hasOwner }) => !hasOwner || !this.#showsCatchUp(clip))
      const tracks = judged.map((followed) => this.#trackOf(followed, clip))
      for (const test of this.#tests) test.look(tracks)
    }
  }

  /** Call this when an outage ends. The late inputs then move that player in one tick, which is no fault of the game. */
  outageEnded(): void {
    this.#reconnectTick = this.#serverWorld()?.tick
  }

  #showsCatchUp({ firstTick, lastTick }: Clip): boolean {
    const tick = this.#reconnectTick
    return tick !== undefined && lastTick >= tick && firstTick <= tick + this.#catchUpTicks
  }

  advise(problemCollector: ProblemCollector): void {
    for (const test of this.#tests) test.advise(problemCollector)
  }

  #trackOf({ of, id, isOwn, hasOwner, drawn }: Followed, { firstTick, lastTick }: Clip): Trajectory {
    const server = []
    for (let tick = firstTick; tick <= lastTick; tick++) {
      const point = this.#server.at(tick, of, id)
      if (point !== undefined) server.push(point)
      else if (server.length > 0) break
    }
    return {
      of,
      isOwn,
      hasOwner,
      drawn,
      server,
      isWhole: drawn.length === CLIP_FRAMES && server.length > lastTick - firstTick,
    }
  }
}

/** What a player carries or rides is near it. The server sends distant entities least often. */
function sampleOf(view: View, types: readonly PlacedType[], seat: number): Followed[] {
  const tables = types.map((of) =>
    Array.from(view[of.type.name] ?? [], (entity) => ({
      of,
      id: entity.id,
      isOwn: entity.owner === seat,
      hasOwner: entity.owner !== 0,
      point: pointOf(entity, of),
    })),
  )
  const own = tables.flatMap((table) => table.filter(({ isOwn }) => isOwn).slice(0, SAMPLE))
  const others = tables.flatMap((table) =>
    table
      .filter(({ isOwn }) => !isOwn)
      .map((other) => ({ ...other, away: Math.min(...own.map(({ point }) => distance(point, other.point))) }))
      .sort((a, b) => a.away - b.away || 0)
      .filter((_, n, { length }) => n < SAMPLE || n % Math.ceil((length - SAMPLE) / SAMPLE) === 0),
  )
  return [...own, ...others].map(({ of, id, isOwn, hasOwner }) => ({ of, id, isOwn, hasOwner, drawn: [] }))
}

function pointOf(entity: DrawnEntity, { axes }: PlacedType): Point {
  const point = { x: 0, y: 0, z: 0 }
  for (const { name, axis } of axes) point[axis] = Reflect.get(entity, name)
  return point
}
