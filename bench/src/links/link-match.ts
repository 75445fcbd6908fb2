/**
 * Plays one room of bots over one kind of link, WebSocket or WebRTC, in real time. The rooms of both
 * kinds run at the same time on the same server, so that other load on the machine affects both.
 */
import { join, type LinkChoice, type Room } from '@tickmesh/client'
import type { Player } from '@tickmesh/server'
import { type Duel, duel } from '../lab/duel.ts'
import { pilot } from '../lab/pilot.ts'
import { machineMs } from '../shards/machine-ms.ts'
import { figuresOf, type LinkFigures, type PlayerTally } from './link-figures.ts'
import type { RoomReport } from './server-process.ts'

const LOOK_EVERY_MS = 1000 / 60

export interface MatchPlan {
  readonly kind: Exclude<LinkChoice, 'auto'>
  readonly players: number
  readonly seed: number
}

interface Counted {
  readonly client: Room<Duel>['stats']
  readonly server: Player<Duel>['stats']
  readonly atMs: number
}

export class LinkMatch {
  readonly #plan: MatchPlan
  readonly #rooms: Room<Duel>[] = []
  /** Which snapshot each client had at which time. */
  readonly #looks: { readonly tick: number; readonly atMs: number }[] = []
  #timer: NodeJS.Timeout | undefined
  #before: Counted[] = []

  constructor(plan: MatchPlan) {
    this.#plan = plan
  }

  async join(url: string): Promise<void> {
    const { kind, players, seed } = this.#plan
    for (let index = 0; index < players; index++) {
      const { sample } = pilot(seed + index, { fire: 0.02, rocket: 0.005 })
      this.#rooms.push(await join(duel, url, { room: kind, link: kind, sample, development: false }))
    }
  }

  begin(server: RoomReport): void {
    this.#before = this.#countAll(server)
    this.#timer = setInterval(() => this.#look(), LOOK_EVERY_MS)
  }

  end(server: RoomReport): LinkFigures {
    clearInterval(this.#timer)
    const after = this.#countAll(server)
    return figuresOf(
      this.#looks.map(({ tick, atMs }) => atMs - (server.ticksMs[tick] ?? Number.NaN)).filter(Number.isFinite),
      after.flatMap((now, index) => {
        const before = this.#before[index]
        return before === undefined ? [] : [tallyOf(before, now)]
      }),
    )
  }

  async leave(): Promise<void> {
    clearInterval(this.#timer)
    await Promise.all(this.#rooms.map((room) => room.leave()))
  }

  #look(): void {
    const atMs = machineMs()
    for (const room of this.#rooms) this.#looks.push({ tick: room.stats.serverTick, atMs })
  }

  #countAll(server: RoomReport): Counted[] {
    const atMs = machineMs()
    return this.#rooms.flatMap((room) => {
      const player = server.players.get(room.seat)
      return player === undefined ? [] : [{ client: room.stats, server: player, atMs }]
    })
  }
}

function tallyOf(before: Counted, now: Counted): PlayerTally {
  const seconds = (now.atMs - before.atMs) / 1000
  const { client } = now
  return {
    lateInputs: now.server.lateInputs - before.server.lateInputs,
    refusedPresses: now.server.refusedPresses - before.server.refusedPresses,
    ticks: seconds * duel.tickRate,
    starvedFrames: client.starvedFrames - before.client.starvedFrames,
    drawnFrames: client.drawnFrames - before.client.drawnFrames,
    framesLost: client.framesLost - before.client.framesLost,
    frames: client.frames - before.client.frames,
    reconnects: client.reconnects - before.client.reconnects,
    rttMs: client.rttMs,
    leadMs: client.leadMs,
    interpolationDelayMs: client.interpolationDelayMs,
    bytesDownPerSecond: (client.bytesIn - before.client.bytesIn) / seconds,
    bytesUpPerSecond: (client.bytesOut - before.client.bytesOut) / seconds,
  }
}
