/** Pages that keep what a room knows in React's own state, each in one of the usual ways, without the hooks of `tickmesh/react`. */
import {
  createContext,
  createElement,
  memo,
  type ReactNode,
  StrictMode,
  Suspense,
  use,
  useEffect,
  useReducer,
  useState,
  useSyncExternalStore,
} from 'react'
import type { Root } from 'react-dom/client'
import { afterAll, afterEach, beforeEach, describe, expect, it, vi } from 'vitest'
import type { Room, RoomPlayer } from '../src/client.ts'
import { defineGame, defineRules, type Game, int, type Shape, text } from '../src/index.ts'
import { type LocalServer, localServer } from '../src/local/index.ts'
import { makeRoot } from './react-root.ts'

const game = defineGame({
  id: 'cards',
  tickRate: 60,
  snapshotRate: 30,
  maxPlayers: 4,
  input: {},
  attributes: { room: { table: { trump: 'clubs', stack: [1, 2] }, round: 1 }, player: { name: '', points: 0 } },
  messages: { toServer: { win: {}, trump: { is: text(9) } } },
  entities: { pile: { fields: { cards: int(0, 52) } } },
})
type Cards = typeof game extends Game<infer S extends Shape> ? S : never

const rules = defineRules(game, {
  onJoin: (_room, player) => player.setAttributes({ name: `p${player.seat}` }),
  messages: {
    win: (_room, player) => player.setAttributes({ points: player.attributes.points + 1 }),
    trump: (room, _player, { is }) => room.setAttributes({ table: { ...room.attributes.table, trump: is } }),
  },
})

let server: LocalServer<Cards>
let root: Root
let own: Room<Cards>
let other: Room<Cards>
/** What the components have drawn, newest last. */
const drawn: string[] = []

const soon = <Value>(read: () => Value) => expect.poll(read, { timeout: 20_000 })
const component = (draw: () => ReactNode) => createElement(() => draw())
const show = (...elements: ReactNode[]) => root.render(createElement(StrictMode, null, ...elements))

beforeEach(async () => {
  drawn.length = 0
  server = localServer(game, rules)
  own = await server.join()
  other = await server.join()
  await soon(() => own.players.get(2)?.attributes.name).toBe('p2')
  root = await makeRoot()
})

afterEach(() => {
  root.unmount()
  server.close()
})

afterAll(async () => {
  // React still tidies up.
  await new Promise(setImmediate)
  vi.unstubAllGlobals()
})

/** How zustand and similar stores work: components read parts of one state, and compare them. */
function storeOf<State>(first: State) {
  let state = first
  const listeners = new Set<() => void>()
  const subscribe = (listener: () => void) => {
    listeners.add(listener)
    return () => listeners.delete(listener)
  }
  return {
    set(next: State) {
      state = next
      for (const listener of listeners) listener()
    },
    useStore: <Part>(read: (state: State) => Part) => useSyncExternalStore(subscribe, () => read(state)),
  }
}

describe('a page draws each change that it keeps', () => {
  const ways: Readonly<Record<string, () => string>> = {
    'with useState': () => {
      const [{ table }, setAttributes] = useState(own.attributes)
      useEffect(() => own.onAttributes(() => setAttributes(own.attributes)), [])
      return table.trump
    },
    'with useReducer': () => {
      const [{ table }, refresh] = useReducer(() => own.attributes, own.attributes)
      useEffect(() => own.onAttributes(refresh), [])
      return table.trump
    },
    'with useSyncExternalStore': () => useSyncExternalStore(own.onAttributes, () => own.attributes.table).trump,
  }

  it.each(Object.entries(ways))('%s', async (_way, useTrump) => {
    show(component(() => void drawn.push(useTrump())))
    await soon(() => drawn.at(-1)).toBe('clubs')
    other.send('trump', { is: 'hearts' })
    await soon(() => drawn.at(-1)).toBe('hearts')
    other.send('trump', { is: 'spades' })
    await soon(() => drawn.at(-1)).toBe('spades')
  })

  it('with a store, in which a component draws only when its part has changed', async () => {
    const read = () => ({ attributes: own.attributes, players: own.players })
    const { set, useStore } = storeOf(read())
    own.onAttributes(() => set(read()))
    const part = (name: string, use: () => unknown) =>
      component(() => {
        use()
        drawn.push(name)
      })
    show(
      part('table', () => useStore(({ attributes }) => attributes.table)),
      part('stack', () => useStore(({ attributes }) => attributes.table.stack)),
      part('first', () => useStore(({ players }) => players.get(1))),
      part('second', () => useStore(({ players }) => players.get(2))),
    )
    await soon(() => new Set(drawn).size).toBe(4)
    drawn.length = 0
    other.send('win')
    await soon(() => own.players.get(2)?.attributes.points).toBe(1)
    await soon(() => drawn).toEqual(['second', 'second'])
    other.send('trump', { is: 'hearts' })
    await soon(() => drawn.slice(2)).toEqual(['table', 'table'])
  })
})

const Players = createContext<Room<Cards>['players']>(new Map())

const Row = memo(({ player }: { readonly player: RoomPlayer<Cards['playerAttributes']> }) => {
  drawn.push(`${player.seat}: ${player.attributes.points}`)
  return null
})

/** React renders a suspended tree in slices, and may start over. Only an effect shows that it has finished. */
let shownNames: string[] = []

function List() {
  const players = [...use(Players).values()]
  useEffect(() => {
    shownNames = players.map(({ attributes }) => attributes.name)
  })
  return players.map((player) => createElement(Row, { key: player.seat, player }))
}

function Match({ joined }: { readonly joined: Promise<Room<Cards>> }) {
  const room = use(joined)
  const value = useSyncExternalStore(room.onAttributes, () => room.players)
  return createElement(Players, { value }, createElement(List))
}

describe('a page with a context, Suspense and a list of memo components', () => {
  it('draws only the player who has changed', async () => {
    show(createElement(Suspense, { fallback: null }, createElement(Match, { joined: server.join() })))
    await soon(() => shownNames).toEqual(['p1', 'p2', 'p3'])
    expect([...new Set(drawn)]).toEqual(['1: 0', '2: 0', '3: 0'])
    drawn.length = 0
    other.send('win')
    // StrictMode renders each component twice.
    await soon(() => drawn).toEqual(['2: 1', '2: 1'])
  })
})
