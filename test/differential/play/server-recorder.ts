/** Writes down all that a game can notice of its server: worlds, hooks, errors, messages and saves. */
import type { Log, Room } from '@tickmesh/server/host'
import type { MemoryStore, Store } from '@tickmesh/server/memory-saves'
import { CONTROL, decodeControl, isRecord } from '@tickmesh/shared/internal'
import { type Game, type ReadonlyGrid, type Rules, toPlain } from 'tickmesh'
import type { Given } from '../../../server/src/store/store-api.ts'
import { append, type Trace } from './match.ts'

export type Row = Readonly<Record<string, unknown>>
export const rowsOf = (world: object, type: string): Row[] =>
  [...((world as Record<string, Iterable<Row>>)[type] ?? [])].filter(({ alive }) => alive)

/** Grids are large, so they are read only once in this many ticks. */
const GRID_TICKS = 30
const GROUPS_OF_HOOKS = ['commands', 'messages', 'timers', 'effects']
/** The release's `withWaitingRoom` adds or wraps these, so they are not the game's own. Their results are still compared. */
const OF_WAITING_ROOM =
  /^(on(Join|Leave|Disconnect|Reconnect|Restore)|messages\.(ready|kick)|timers\.waitingRoomHostAway)$/

export class ServerRecorder {
  tick = 0
  readonly #game: Game
  readonly #trace: Trace

  constructor(game: Game, trace: Trace) {
    this.#game = game
    this.#trace = trace
  }

  note(field: string, value: unknown, tick = this.tick): void {
    append(this.#trace.logs, field, tick, JSON.stringify(value))
  }

  #noteChange(field: string, value: unknown): void {
    const json = JSON.stringify(value)
    const { states } = this.#trace
    if (states[field]?.at(-1)?.[1] !== json) append(states, field, this.tick, json)
  }

  /** Call this after each tick. */
  readRoom(room: Room): void {
    this.tick = room.tick
    for (const { name: type, fields, grid } of this.#game.entities) {
      if (grid !== undefined) continue
      const rows = rowsOf(room.world, type)
      for (const name of ['id', 'owner', 'asleep', ...fields.map(({ name }) => name)]) {
        const values = rows.map((row) => toPlain(row[name]))
        this.#noteChange(`${type}.${name}`, values)
      }
    }
    if (room.tick % GRID_TICKS === 0) this.#readGrids(room.world)
    const players = [...room.players.values()]
    const states = players.map(({ seat, team, connected, attributes }) => ({ seat, team, connected, attributes }))
    this.#noteChange('players', states)
    for (const { seat, watching } of players) this.#noteChange(`watch of seat ${seat}`, watching ?? 0)
    for (const [name, value] of Object.entries(room.attributes)) this.#noteChange(`attribute ${name}`, value)
    this.#noteChange('attributes', Object.keys(room.attributes))
    const resume = this.#trace.resumes.at(-1)
    if (resume) resume.players = Math.max(resume.players, players.filter((one) => one.connected && !one.isBot).length)
  }

  #readGrids(world: object): void {
    for (const [name, grid] of Object.entries(world as Record<string, Partial<ReadonlyGrid<unknown>>>)) {
      const { width = 0, height = 0 } = grid
      const cellAt = (_: unknown, at: number) => toPlain(grid.get?.(at % width, Math.floor(at / width)))
      if (width > 0) this.#noteChange(`grid ${name}`, Array.from({ length: width * height }, cellAt))
    }
  }

  /** Adds no hook, because a room with `onTick` never goes idle. */
  withNotedHooks(rules: Rules): Rules {
    const hasWaitingRoom = 'waitingRoomHostAway' in Object(Reflect.get(rules, 'timers'))
    const wrapAll = (hooks: object, prefix: string): object =>
      Object.fromEntries(
        Object.entries(hooks).map(([name, hook]) => {
          if (prefix === '' && GROUPS_OF_HOOKS.includes(name)) return [name, wrapAll(hook, `${name}.`)]
          if (typeof hook !== 'function' || (prefix === '' && !/^on[A-Z]/.test(name))) return [name, hook]
          if (hasWaitingRoom && OF_WAITING_ROOM.test(prefix + name)) return [name, hook]
          const noted = (...given: unknown[]) => {
            this.note('hooks', [prefix + name, ...given.slice(1).map(shortly)], this.tick + 1)
            return hook(...given)
          }
          return [name, noted]
        }),
      )
    return wrapAll(rules, '') as Rules
  }

  readonly log: Log = ({ level, event, message }) => {
    if (level === 'error') this.note('errors', `${event}: ${message}`)
  }

  /** Notes the game's messages and the answers to its requests. */
  sent(client: string, bytes: Uint8Array): void {
    const decoded = bytes[0] === CONTROL ? decodeControl(bytes.subarray(1)) : undefined
    if (!decoded?.ok || !isRecord(decoded.value)) return
    const { t, code } = decoded.value
    if (t === 'msg') this.note(`messages to ${client}`, decoded.value)
    if (t === 'bye' || t === 'refused') this.note(`end of ${client}`, code)
  }

  /** A persistent room's data and format are the release's own bookkeeping. The world that they give is compared later. */
  readonly tapDatabase = (store: Store): Store => ({
    ask: (name, given, done) => {
      if (name === 'save')
        for (const { key, content } of (given as Given<'save'>).rows)
          if (content) this.note(`save ${key}`, key.startsWith('room:') || [content.version, content.data])
      store.ask(name, given, done)
    },
  })

  readScores(database: MemoryStore, account: string): void {
    database.ask('exportAccount', { account }, (answer) => {
      if (!answer.ok) throw new Error(answer.problem)
      for (const { board, name, score, isRemoved } of answer.result.scores)
        if (!isRemoved) this.note(`board ${board}, ${account}`, [name, score])
    })
  }
}

/** A player is its seat, and the reason for an end is its code, because the wording may change. */
function shortly(argument: unknown): unknown {
  if (!isRecord(argument)) return argument
  if ('isBot' in argument) return `seat ${argument.seat}`
  return 'code' in argument && 'message' in argument ? argument.code : toPlain(argument)
}
