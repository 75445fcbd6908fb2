/** The child process with the real clients of one framework. It counts the bytes of its sockets. */
import { subscribe } from 'node:diagnostics_channel'
import type { Socket } from 'node:net'
import { setTimeout as wait } from 'node:timers/promises'
import { grown, sum } from '../figures.ts'
import { answerParent, setupFromParent } from '../parent.ts'
import { inBatches } from '../peers/workloads/players.ts'
import type { CardsClient, FillRoom } from './cards-client.ts'
import { type Move, type MoveKind, makeMove, moverOf, NAMES, SCRIPT, screensOf } from './scripted-game.ts'

export interface PlayersSetup {
  /** The URL of the module with `fillRoom`. */
  readonly client: string
  readonly port: number
  readonly rooms: number
  readonly playersPerRoom: number
}

export interface PlayedMove {
  readonly kind: MoveKind
  /** The mean of the games, for all players of a room together. */
  readonly down: number
  readonly up: number
  /** What the players of each game saw afterwards. */
  readonly screens: readonly string[]
}

/** Lets joins, and the first synchronization of clocks, pass before the first move. */
const SETTLE_MS = 5000
/** After the mover has seen a move, this leaves time for the others' patches, and for acknowledgements. */
const AFTER_MOVE_MS = 200

const ROOMS_AT_ONCE = 25

const setup = setupFromParent<PlayersSetup>()
const sockets: Socket[] = []
subscribe('net.client.socket', (message) => sockets.push((message as { socket: Socket }).socket))
const bytes = () => ({
  sockets: sockets.length,
  down: sum(sockets.map(({ bytesRead }) => bytesRead)),
  up: sum(sockets.map(({ bytesWritten }) => bytesWritten)),
})

let failure: string | undefined
const { fillRoom }: { fillRoom: FillRoom } = await import(setup.client)
const rooms = await inBatches(
  setup.rooms,
  (number) =>
    fillRoom(setup.port, number, NAMES.slice(0, setup.playersPerRoom), (why) => {
      failure ??= why
    }),
  ROOMS_AT_ONCE,
)

const awaited = new Map<CardsClient | undefined, () => void>()
for (const client of rooms.flat()) client.onChange(() => awaited.get(client)?.())

function moveAndSee(clients: readonly CardsClient[], move: Move): Promise<void> {
  return new Promise((resolve) => {
    awaited.set(moverOf(clients, move), resolve)
    makeMove(clients, move)
  })
}

const calls = answerParent({
  bytes,
  failure: () => failure,
  async play(): Promise<PlayedMove[]> {
    await wait(SETTLE_MS)
    const played: PlayedMove[] = []
    for (const move of SCRIPT) {
      const before = bytes()
      await Promise.all(rooms.map((clients) => moveAndSee(clients, move)))
      await wait(AFTER_MOVE_MS)
      const { down, up } = grown(before, bytes())
      played.push({ kind: move.kind, down: down / rooms.length, up: up / rooms.length, screens: rooms.map(screensOf) })
    }
    return played
  },
})

export type PlayersProcess = typeof calls
