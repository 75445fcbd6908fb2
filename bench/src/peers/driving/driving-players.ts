/** The players of the workload 'defaults'. Each has a real client, and a timer of its own. */
import { setTimeout as wait } from 'node:timers/promises'
import { roundTripMsOf } from '../../../../tickmesh/src/commands/bench/round-trips.ts'
import { inBatches } from '../../harness/clients.ts'
import { PLAYERS_PER_ROOM } from '../../load/load-game.ts'
import type { Client, ClientUser, Connect, Input, Place } from '../client.ts'
import { ActionMonitor } from '../workloads/action-monitor.ts'
import { type Players, type PlayersSetup, roomId } from '../workloads/players.ts'
import { Driver, isNews } from './driver.ts'
import { DEFAULT_RATES } from './rates.ts'

const STILL: Input = { x: 0, y: 0, aim: 0, fire: false, dash: false }
const TICK_MS = 1000 / DEFAULT_RATES.ticks

class DrivingPlayer implements ClientUser {
  readonly watches = true
  readonly onEnd: (why: string) => void
  private readonly watch: ActionMonitor
  private readonly index: number
  private readonly dashesById = new Map<string | number, number>()
  private dashes = 0
  private hasState = false
  private timer: NodeJS.Timeout | undefined
  private next: () => Input = () => STILL

  constructor(watch: ActionMonitor, index: number, onEnd: (why: string) => void) {
    this.watch = watch
    this.index = index
    this.onEnd = onEnd
  }

  get input(): Input {
    return this.next()
  }

  /** Some clients return before their connection is open. The parent process limits this wait. */
  async firstState(): Promise<void> {
    while (!this.hasState) await wait(2)
  }

  /** `phase`, from 0 to 1, says at which moment of a tick the player sends. */
  begin(client: Client, driver: Driver, phase: number): void {
    const read = (): Input => {
      const nowMs = performance.now()
      const input = driver.read(nowMs)
      if (input.dash) this.watch.acted(this.index, nowMs)
      return input
    }
    let input = STILL
    this.next = client.sendInput === undefined ? read : () => input
    if (client.sendInput === undefined) return
    let dueMs = performance.now() + phase * TICK_MS
    const run = (): void => {
      const last = input
      input = read()
      if (!client.serverHoldsInput || isNews(input, last)) client.sendInput?.()
      dueMs = Math.max(dueMs + TICK_MS, performance.now() - 4 * TICK_MS)
      this.timer = setTimeout(run, Math.max(0, dueMs - performance.now()))
    }
    this.timer = setTimeout(run, phase * TICK_MS)
  }

  stop(): void {
    clearTimeout(this.timer)
  }

  onInputSent(): void {}

  onBytes(): void {}

  onState(): void {
    this.watch.states++
    this.hasState = true
  }

  onPlayer(id: string | number, _aim: number, _x: number, _y: number, dashes: number): void {
    const more = dashes - (this.dashesById.get(id) ?? 0)
    if (more === 0) return
    this.dashesById.set(id, dashes)
    this.dashes += more
    this.watch.saw(this.index, this.dashes, performance.now())
  }
}

export async function startDrivingPlayers(setup: PlayersSetup, onEnd: (why: string) => void): Promise<Players> {
  const { connect }: { connect: Connect } = await import(setup.client)
  const { ticks: hz, states: statesHz } = DEFAULT_RATES
  const rooms = await inBatches(setup.rooms, async (number) => {
    const watch = new ActionMonitor(PLAYERS_PER_ROOM)
    const seats: { player: DrivingPlayer; client: Client }[] = []
    for (let index = 0; index < PLAYERS_PER_ROOM; index++) {
      const player = new DrivingPlayer(watch, index, onEnd)
      const place: Place = {
        port: setup.port,
        room: roomId(setup, number),
        hz,
        statesHz,
        link: setup.link,
        roundTripMs: setup.pass === 'server' ? roundTripMsOf(index) : undefined,
      }
      const client = await connect(place, player)
      await player.firstState()
      seats.push({ player, client })
    }
    return { watch, seats }
  })
  const seats = rooms.flatMap((room) => room.seats)
  for (const [seed, { player, client }] of seats.entries()) {
    const driver = new Driver(seed, hz, performance.now(), setup.pass === 'clients')
    player.begin(client, driver, (seed * 0.618_034) % 1)
  }
  return {
    watches: rooms.map(({ watch }) => watch),
    timings: () => seats.flatMap(({ client }) => client.timing?.() ?? []),
    onWebRtc: () => seats.filter(({ client }) => client.isOnWebRtc?.()).length,
    leave() {
      for (const { player, client } of seats) {
        player.stop()
        client.leave()
      }
    },
  }
}
