/** A game whose players drop their gold on the ground, and a store that counts all gold after each save. */
import { axis, defineCharacter, defineGame, defineRules, type Game, grid, int, level, list, type Rules } from 'tickmesh'
import { readWorld } from '../../server/src/features/worlds/stored-world.ts'
import type { Content, Store } from '../../server/src/store/store-api.ts'
import { piecesOf } from '../../server/src/store/world-pieces.ts'

export const purse = defineCharacter({ initial: { gold: 10 } })

export function townGame({ build = 'one', mostWorth = 9, mostX = 1_000 } = {}) {
  return defineGame({
    id: 'town',
    build,
    maxPlayers: 4,
    input: { move: axis() },
    level: level<{ name: string }>(),
    grids: { ground: grid(40, 40, int(0, 9)) },
    attributes: { room: { mayor: '' } },
    entities: {
      coin: { fields: { worth: int(0, mostWorth), marks: list(int(0, 9), 4) } },
      walker: {
        fields: { x: int(0, mostX) },
        step(walker, input) {
          walker.x = Math.max(0, Math.min(mostX, walker.x + Math.round(input.move)))
        },
      },
    },
  })
}

export const town = townGame()
export type TownRules = Rules<typeof town extends Game<infer S> ? S : never>
export type TownRoom = Parameters<NonNullable<TownRules['onCreate']>>[0]

export const townRules = defineRules(town, {
  lasting: (id) => id === 'main',
  character: purse,
  onCreate: (room) => room.setLevel({ name: 'square' }),
  onJoin: (room, { seat }) => room.spawn('walker', { owner: seat, x: 50 }),
})

export function drop(room: TownRoom, worth: number, character = purse): void {
  const [player] = room.players.values()
  if (player === undefined) throw new Error('the room has no player')
  room.call(() => {
    character.change(player, (data) => {
      data.gold -= worth
    })
    room.spawn('coin', { worth })
  })
}

export const coinsIn = (room: TownRoom) => [...room.world.coin].map(({ worth }) => worth)

export class GoldAuditor {
  readonly rows = new Map<string, Content>()
  worldWrites = 0
  /** Which requests get no answer: those that never arrive, and those that do. */
  loses: 'nothing' | 'requests' | 'answers' = 'nothing'
  readonly #chains = new Map<string, string[]>()
  readonly #states: Map<string, Content>[] = []

  tap = (store: Store): Store => ({
    ask: (name, given, done) => {
      if (this.loses === 'requests') return
      if (given !== null && 'chain' in given && 'text' in given) {
        const texts = this.#chains.get(given.chain) ?? []
        this.#chains.set(given.chain, Object.assign(texts, { [given.at]: given.text }))
      }
      store.ask(name, given, (answer) => {
        if (answer.ok && answer.result === 'saved' && given !== null && 'known' in given) {
          for (const { key, content } of given.rows) {
            const pieces = content && key.startsWith('room:') ? piecesOf(content) : undefined
            const data = pieces ? this.#chains.get(pieces.chain)?.slice(0, pieces.count).join('') : content?.data
            if (content && data) this.rows.set(key, { ...content, data })
            if (content !== undefined && key.startsWith('room:')) this.worldWrites++
          }
          this.#states.push(new Map(this.rows))
        }
        if (this.loses === 'nothing') done(answer)
      })
    },
  })

  get gold(): number {
    return goldIn(this.rows)
  }

  /** Ann's gold plus that on the ground, after each save, without repetitions. */
  get totals(): number[] {
    const totals = this.#states.map((rows) => {
      const world = rows.get('room:town:main')
      const coins = world && readWorld({ game: town, rules: {} }, world).match.sim.world.byName.coin
      return [...(coins ?? [])].reduce((sum, coin) => sum + Number(Reflect.get(coin, 'worth')), goldIn(rows))
    })
    return [...new Set(totals)]
  }
}

function goldIn(rows: ReadonlyMap<string, Content>): number {
  return JSON.parse(rows.get('player:main:ann')?.data ?? '{"gold":10}').gold
}
