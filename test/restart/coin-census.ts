/** Counts the coins in the rows of a database. */
import { readWorld } from '../../server/src/features/worlds/stored-world.ts'
import { coinGame, type Purse, purse } from './coin-game.ts'

export interface SavedRow {
  readonly key: string
  readonly run: string | null
  readonly version: number
  readonly data: string | null
}

/** One statement, so it sees the database between two transactions. */
export const READ_ROWS = 'SELECT * FROM tickmesh_saved ORDER BY key'

type Version = Parameters<typeof readWorld>[0]
interface WithCoins {
  readonly coin?: Iterable<{ readonly number: number }>
}

const COINS_EACH = 6
const keyOf = (account: string) => `player:main:${account}`

export class CoinCensus {
  readonly accounts: readonly string[]
  /** Called with each saved world that is read. */
  onWorld: ((world: ReturnType<typeof readWorld>) => void) | undefined
  /** Reading a world takes long, and most transactions do not change it. */
  #world = { data: '', coins: [] as number[] }
  readonly #version: () => Version

  /** `version` returns a game that can read the saved worlds. */
  constructor(players: number, version = (): Version => ({ game: coinGame, rules: { upgrade: true } })) {
    this.#version = version
    this.accounts = Array.from({ length: players }, (_, at) => `trader-${at}`)
  }

  /** The SQL that gives each account its first coins. */
  get firstRows(): string {
    const rows = this.accounts.map((account, at) => {
      const coins = Array.from({ length: COINS_EACH }, (_, n) => at * COINS_EACH + n)
      return `('${keyOf(account)}', '${account}', '${JSON.stringify({ ...purse.definition.initial, coins })}')`
    })
    return `INSERT INTO tickmesh_saved (key, account, data) VALUES ${rows.join()}`
  }

  /** Describes the coins that are not in exactly one row. */
  count(rows: readonly SavedRow[]): { doubled: string[]; missing: string[] } {
    const places = Array.from({ length: this.accounts.length * COINS_EACH }, (): string[] => [])
    for (const row of rows) for (const coin of this.coinsIn(row)) places[coin]?.push(row.key)
    return {
      doubled: places.flatMap((keys, coin) => (keys.length > 1 ? `coin ${coin} is in ${keys.join(' and ')}` : [])),
      missing: places.flatMap((keys, coin) => (keys.length === 0 ? `coin ${coin} is in no row` : [])),
    }
  }

  coinsIn({ key, version, data }: SavedRow): readonly number[] {
    if (data === null) return []
    if (key.startsWith('player:')) return (JSON.parse(data) as Purse).coins
    if (data !== this.#world.data) {
      const saved = readWorld(this.#version(), { version, data })
      const { world } = saved.match.sim
      this.onWorld?.(saved)
      this.#world = { data, coins: coinsOn(world.byName as unknown as WithCoins) }
    }
    return this.#world.coins
  }
}

export function coinsOn(world: WithCoins): number[] {
  return [...(world.coin ?? [])].map(({ number }) => number).sort((a, b) => a - b)
}

export function purseIn(rows: readonly SavedRow[], account: string): Purse {
  const data = rows.find(({ key }) => key === keyOf(account))?.data
  if (typeof data !== 'string') throw new Error(`the database has no character of ${account}.`)
  return JSON.parse(data)
}
