/**
 * Prints how many MiB of typed arrays a room holds, with one person and its bots, in virtual time. It counts the arrays
 * that the server has made since the room opened and that survive a collection. Run it unbundled, with `--expose-gc`, and
 * with the names of `ROOMS` as arguments.
 */
import { setTimeout as sleep } from 'node:timers/promises'
import { SeededRandom } from '@tickmesh/shared'
import { keepBots } from '../../tickmesh/src/bots/bot-backfill.ts'
import { type GameModule, gameModule } from '../../tickmesh/src/project/game-module.ts'
import { Lab } from '../../tickmesh/src/testing/lab.ts'
import { type Herd, herdRules, makeHerdGame } from './herd-game.ts'

/** A stack trace for each smaller array would take too long. */
const MIN_BYTES = 256

async function starter(name: string): Promise<GameModule> {
  const file = new URL(`../../examples/starters/${name}/src/server.ts`, import.meta.url).href
  return gameModule(await import(file), file)
}

// The glTF reader compares constructors, so it must run before they are replaced.
const [strike, quest] = [await starter('strike'), await starter('quest')]

/** Reads only the names of the files, because a stack trace as text would load and search their source maps. */
function isInClient(): boolean {
  const { prepareStackTrace } = Error
  Error.prepareStackTrace = (_, calls) => calls.map((call) => call.getFileName()).join()
  const files = new Error().stack
  Error.prepareStackTrace = prepareStackTrace
  return files?.includes('client-sdk') === true
}

let made: WeakRef<ArrayBufferLike>[] | undefined
Error.stackTraceLimit = 40
for (const Kind of [Int32Array, Uint32Array, Uint16Array, Uint8Array, Float32Array, Float64Array]) {
  const construct = (_: unknown, args: unknown[]): ArrayBufferView => {
    const array: ArrayBufferView = Reflect.construct(Kind, args)
    const counts = made !== undefined && typeof args[0] === 'number' && array.byteLength >= MIN_BYTES
    if (counts && !isInClient()) made?.push(new WeakRef(array.buffer))
    return array
  }
  Reflect.set(globalThis, Kind.name, new Proxy(Kind, { construct }))
}

function report(error: unknown): never {
  throw error
}

async function measure({ game, rules, bots }: GameModule, seconds: number, options: object = {}): Promise<number> {
  const lab = new Lab({ game, rules, seed: 1, development: false, roomIdleMs: 100, ...options })
  const numbers = new SeededRandom(1)
  if (bots) keepBots(game, lab.host.bots, bots, { scheduler: lab.scheduler, random: () => numbers.next(), report })
  const enter = (room: string) => lab.join({ room, path: { rttMs: 60 }, displayHz: 0 })
  // The first room makes what all rooms of a game share.
  const first = await enter('first')
  await lab.run(1_000)
  void first.leave()
  await lab.run(1_000)
  made = []
  const second = await enter('second')
  await lab.run(seconds * 1_000)
  await sleep(0)
  globalThis.gc?.()
  const bytes = made.reduce((sum, buffer) => sum + (buffer.deref()?.byteLength ?? 0), 0)
  made = undefined
  void second.leave()
  return bytes / 2 ** 20
}

const herd = (plan: Herd) => gameModule({ game: makeHerdGame(plan.max), rules: herdRules(plan) }, 'herd-game.ts')

const ROOMS: Readonly<Record<string, () => Promise<number>>> = {
  strike: () => measure(strike, 6),
  spectated: () => measure(strike, 32, { spectators: {} }),
  quest: () => measure(quest, 5),
  herd: () => measure(herd({ max: 128, alive: 4 }), 3),
  burst: () => measure(herd({ max: 128, alive: 4, wasFull: true }), 10),
}
const figures: (number | undefined)[] = []
for (const name of process.argv.slice(2)) figures.push(await ROOMS[name]?.())
process.stdout.write(`${JSON.stringify(figures)}\n`)
