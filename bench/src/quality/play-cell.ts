/**
 * Plays one network condition of the quality bench with bots, in virtual time, and records everything that the figures
 * need. The same condition and seed give exactly the same result.
 */
import type { Room } from '@tickmesh/client'
import { SeededRandom } from '@tickmesh/shared'
import { JoinedRoom } from '../../../client-sdk/src/room/joined-room.ts'
import { LinkSniffer } from '../../../tickmesh/src/commands/bench/link-sniffer.ts'
import { type Condition, type JitterShape, pathOf } from '../../../tickmesh/src/traces/network-conditions.ts'
import { Lab } from '../lab/lab.ts'
import { type Brawl, brawlRules, makeBrawl } from './brawl.ts'
import { type DrawnFighter, drawnHit } from './drawn-shot.ts'
import { Fighter } from './fighter.ts'
import { PlayerTrace } from './player-trace.ts'

export interface CellSettings {
  readonly condition: Condition
  readonly jitterShape: JitterShape
  readonly seed: number
  readonly players: number
  readonly warmUpSeconds: number
  readonly seconds: number
  readonly displayHz: number
  readonly runsLateInputs: boolean
}

export interface CellTraces {
  readonly players: readonly PlayerTrace[]
  /** The server's time at which tick 0 was due. */
  readonly epochMs: number
  readonly tickMs: number
  /** When each tick ran. The ticks of a group run when the last one is due. */
  readonly ranMs: readonly number[]
  /** When the warm-up ended and the measurement began. */
  readonly fromMs: number
  readonly fromTick: number
  readonly untilTick: number
  readonly untilMs: number
}

const FIRE_PAUSE_MS = 500
const ROCKET_PAUSE_MS = 6_000
/** The clocks of the clients differ from the server's clock by multiples of this. */
const CLOCK_OFFSET_MS = 12_345.678
const JOIN_STAGGER_MS = 37
/** After a correction, a fighter slides to its new place for at most about this long. */
const SLIDE_MS = 800

export async function playCell(settings: CellSettings): Promise<CellTraces> {
  const cell = new Cell(settings)
  await cell.join()
  await cell.lab.run(settings.warmUpSeconds * 1000)
  const fromMs = cell.lab.scheduler.now()
  const fromTick = cell.tick
  cell.measuring = true
  const before = cell.rooms.map((room) => room.stats)
  await cell.lab.run(settings.seconds * 1000)
  cell.close(before)
  return {
    players: cell.traces,
    epochMs: cell.epochMs,
    tickMs: cell.tickMs,
    ranMs: cell.ranMs,
    fromMs,
    fromTick,
    untilTick: cell.tick,
    untilMs: cell.lab.scheduler.now(),
  }
}

class Cell {
  readonly lab: Lab<Brawl>
  readonly rooms: Room<Brawl>[] = []
  readonly traces: PlayerTrace[] = []
  readonly tickMs: number
  readonly ranMs: number[] = []
  epochMs = Number.NaN
  tick = 0
  measuring = false
  private readonly settings: CellSettings
  private readonly game: ReturnType<typeof makeBrawl>
  /** The newest shot of each client, by seat. */
  private readonly computed = new Map<number, { readonly tick: number; readonly aim: number }>()

  constructor(settings: CellSettings) {
    this.settings = settings
    this.game = makeBrawl((shooter, predicting, tick, hit) => {
      if (predicting) this.computed.set(shooter.owner, { tick, aim: shooter.aim })
      else if (this.measuring) this.trace(shooter.owner)?.judged.set(tick, hit)
    }, settings.runsLateInputs)
    this.tickMs = 1000 / this.game.tickRate
    const rules = brawlRules({
      onTick: (tick) => this.onTick(tick),
      onHurt: (seat, tick) => this.trace(seat)?.hurtTicks.add(tick),
      onPushed: (seat, tick) => this.trace(seat)?.pushedTicks.add(tick),
      onClamped: (seat, tick) => {
        if (this.measuring) this.trace(seat)?.clampedTicks.push(tick)
      },
    })
    this.lab = new Lab<Brawl>({ game: this.game, rules, seed: settings.seed, development: false, groupsTicks: true })
  }

  private trace(seat: number): PlayerTrace | undefined {
    return this.traces[seat - 1]
  }

  private onTick(tick: number): void {
    this.tick = tick
    const nowMs = this.lab.scheduler.now()
    this.ranMs[tick] = nowMs
    if (tick % this.game.ticksPerSnapshot === 0) this.epochMs = nowMs - tick * this.tickMs
  }

  async join(): Promise<void> {
    const { settings } = this
    for (let n = 0; n < settings.players; n++) {
      const player = new CellPlayer(this, this.game, settings.seed * 100 + n)
      this.traces.push(player.trace)
      const room = await this.lab.join({
        path: pathOf(settings.condition, settings.jitterShape),
        displayHz: settings.displayHz,
        clockOffsetMs: (n - 3) * CLOCK_OFFSET_MS,
        sample: () => player.sample(),
        tapClient: (link) => new LinkSniffer(link, player.clientTap),
        tapServer: (link) => new LinkSniffer(link, player.serverTap),
      })
      this.rooms.push(room)
      player.play(room)
      await this.lab.run(JOIN_STAGGER_MS)
    }
  }

  /** Returns the aim of the client's shot in this tick, or undefined if the player did not shoot. */
  aimOfShot(seat: number, tick: number): number | undefined {
    const shot = this.computed.get(seat)
    return shot?.tick === tick ? shot.aim : undefined
  }

  close(before: readonly Room<Brawl>['stats'][]): void {
    this.rooms.forEach((room, n) => {
      const trace = this.traces[n]
      const then = before[n]
      if (trace === undefined || then === undefined) return
      const { stats } = room
      trace.bytesIn = stats.bytesIn - then.bytesIn
      trace.bytesOut = stats.bytesOut - then.bytesOut
      trace.starvedFrames = stats.starvedFrames - then.starvedFrames
      trace.drawnFrames = stats.drawnFrames - then.drawnFrames
      trace.stalls = stats.stalls - then.stalls
      trace.refusedPresses = stats.refusedPresses - then.refusedPresses
    })
  }
}

class CellPlayer {
  readonly fighter: Fighter
  readonly trace: PlayerTrace
  private readonly cell: Cell
  private room: Room<Brawl> | undefined
  private readonly random: SeededRandom
  private before = { tick: -1, confirmedTick: -1, corrections: 0 }
  private starved = false
  private notedTick = -1
  /** When a correction last moved the player. */
  private movedMs = Number.NEGATIVE_INFINITY
  private shownShots = 0
  private drawn: readonly DrawnFighter[] = []
  /** What the screen showed when the player last pressed fire. */
  private atPress = { drawn: this.drawn, starved: false }
  /** The number of display frames since the player pressed fire. -1 if its screen already shows the shot. */
  private framesSincePress = -1

  constructor(cell: Cell, game: ReturnType<typeof makeBrawl>, seed: number) {
    this.cell = cell
    this.trace = new PlayerTrace(game)
    this.fighter = new Fighter(seed)
    this.random = new SeededRandom(seed + 50)
  }

  readonly clientTap = {
    onSend: (bytes: Uint8Array) => this.trace.inputs.onSend(bytes, this.nowMs, this.cell.tick),
    onArrive: () => {
      this.noteShot()
      if (!(this.room instanceof JoinedRoom)) return
      const { serverTick: tick, corrections } = this.room.stats
      this.before = { tick, confirmedTick: this.room.client.snapshots.confirmedTick, corrections }
    },
    afterArrive: () => this.afterMessage(),
  }

  readonly serverTap = {
    onArrive: (bytes: Uint8Array) => this.trace.inputs.onArrive(bytes, this.nowMs, this.cell.tick),
  }

  private get nowMs(): number {
    return this.cell.lab.scheduler.now()
  }

  sample() {
    this.noteShot()
    return this.fighter.sample()
  }

  play(room: Room<Brawl>): void {
    this.room = room
    room.onFrame((view) => {
      this.drawn = [...view.fighter].map(({ id, owner, x, y }) => ({ id, owner, x, y }))
      this.fighter.see(view.fighter, room.seat)
      for (const fighter of view.fighter) if (fighter.owner === room.seat) this.noteShown(fighter.shots)
      this.noteFrame(room)
    })
    this.fireLater()
    this.rocketLater()
  }

  private fireLater(): void {
    const { scheduler } = this.cell.lab
    scheduler.at(scheduler.now() + this.fighter.pause(FIRE_PAUSE_MS), () => {
      this.atPress = { drawn: this.drawn, starved: this.starved }
      this.room?.press('fire')
      if (this.cell.measuring) this.framesSincePress = 0
      this.fireLater()
    })
  }

  private rocketLater(): void {
    const { scheduler } = this.cell.lab
    scheduler.at(scheduler.now() + ROCKET_PAUSE_MS * (0.5 + this.random.next()), () => {
      this.room?.press('rocket')
      this.rocketLater()
    })
  }

  /** Call this for each display frame. `shots` is the number of the player's shots that the frame shows. */
  private noteShown(shots: number): void {
    if (this.framesSincePress >= 0) {
      this.framesSincePress++
      if (shots !== this.shownShots) {
        this.trace.pressFrames.push(this.framesSincePress)
        this.framesSincePress = -1
      }
    }
    this.shownShots = shots
  }

  private noteFrame(room: Room<Brawl>): void {
    const { stats } = room
    const { starvedFrames } = stats
    this.starved = starvedFrames !== this.lastStarved
    this.lastStarved = starvedFrames
    if (!this.cell.measuring) return
    const { trace } = this
    trace.clockErrorsMs.push(room.debug.serverNowMs - this.nowMs)
    trace.leadsMs.push(stats.leadMs)
    trace.delaysMs.push(stats.interpolationDelayMs)
    trace.framesAtMs.push(this.nowMs)
  }
  private lastStarved = 0

  /** Call this before the client computes anything again: before each tick, display frame and snapshot. */
  private noteShot(): void {
    const { room, cell } = this
    if (room === undefined || !cell.measuring || room.tick === this.notedTick) return
    this.notedTick = room.tick
    const aim = cell.aimOfShot(room.seat, room.tick)
    if (aim === undefined) return
    const { drawn, starved } = this.atPress
    const hit = drawnHit(drawn, room.seat, aim)
    const slides = this.nowMs < this.movedMs + SLIDE_MS
    const knownTick = room.stats.serverTick
    this.trace.shots.set(room.tick, { tick: room.tick, hit, starved, slides, knownTick })
  }

  private afterMessage(): void {
    const stats = this.room?.stats
    const { before, trace } = this
    if (stats === undefined) return
    if (stats.corrections !== before.corrections && stats.lastCorrection > 0) this.movedMs = this.nowMs
    if (!this.cell.measuring) return
    if (stats.serverTick !== before.tick) trace.snapshots.push({ atMs: this.nowMs, tick: stats.serverTick })
    if (stats.corrections !== before.corrections)
      trace.corrections.push({
        atMs: this.nowMs,
        sinceTick: before.confirmedTick,
        tick: stats.serverTick,
        size: stats.lastCorrection,
      })
  }
}
