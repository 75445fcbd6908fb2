/** The child process with the real clients of one framework. It counts the bytes of its sockets. */
import { setTimeout as wait } from 'node:timers/promises'
import { grown } from '../figures.ts'
import { type ClientsSetup, countSockets, inBatches } from '../harness/clients.ts'
import { answerParent, setupFromParent } from '../parent.ts'
import type { CardsClient, FillRoom } from './cards-client.ts'
import { type Move, type MoveKind, makeMove, moverOf, NAMES, SCRIPT, screensOf } from './scripted-game.ts'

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

const setup = setupFromParent<ClientsSetup & { readonly playersPerRoom: number }>()
const sockets = countSockets()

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

function since(before: ReturnType<typeof sockets>) {
  if (failure !== undefined) throw new Error(`A player lost its connection: ${failure}`)
  return grown(before, sockets())
}

let atStart = sockets()
const calls = answerParent({
  start() {
    atStart = sockets()
  },
  figures: () => since(atStart),
  // Their server stops with them.
  leave() {},
  async play(): Promise<PlayedMove[]> {
    await wait(SETTLE_MS)
    const played: PlayedMove[] = []
    for (const move of SCRIPT) {
      const before = sockets()
      await Promise.all(rooms.map((clients) => moveAndSee(clients, move)))
      await wait(AFTER_MOVE_MS)
      const { bytesDown: down, bytesUp: up } = since(before)
      played.push({ kind: move.kind, down: down / rooms.length, up: up / rooms.length, screens: rooms.map(screensOf) })
    }
    return played
  },
})

export type PlayersProcess = typeof calls
