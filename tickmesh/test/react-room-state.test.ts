import { afterAll, expect, it, onTestFinished, vi } from 'vitest'
import type { RoomOf } from '../src/client.ts'
import { defineGame, defineRules, defineState, stateOf } from '../src/index.ts'
import { localServer } from '../src/local/index.ts'
import { useRoomState } from '../src/react/index.ts'
import { hooked } from './react-root.ts'

const table = defineState({
  initial: () => ({ hand: [{ rank: 1 }, { rank: 5 }], round: 0 }),
  view: ({ hand, round }) => ({ hand, round }),
})
const game = defineGame({ id: 'cards', state: stateOf<typeof table>() })
type Room = RoomOf<typeof game>

const soon = <Value>(read: () => Value) => expect.poll(read, { timeout: 20_000, interval: 5 })

async function show<Props, Result>(use: (room: Room, props: Props) => Result, props: Props) {
  const server = localServer(game, defineRules(game, { state: table }))
  const room = await server.join()
  const component = await hooked((props: Props) => use(room, props), props)
  onTestFinished(() => {
    component.unmount()
    server.close()
  })
  await soon(() => component.now).toBeDefined()
  const [inRules] = server.rooms.values()
  if (inRules === undefined) throw new Error('There is no room.')
  const { state } = inRules
  const change = (write: (draft: typeof state) => unknown) => inRules.call(() => write(state))
  return { room, component, change }
}

afterAll(async () => {
  // React's scheduler may still look at the window.
  await new Promise((resolve) => setImmediate(resolve))
  vi.unstubAllGlobals()
})

it('a selected object renders again only when its contents change, and keeps its unchanged parts', async () => {
  const { room, component, change } = await show(
    (room, min: number) => useRoomState(room, ({ hand }) => ({ high: hand.filter(({ rank }) => rank >= min) })),
    3,
  )
  const { now: before, renders } = component
  expect(before).toEqual({ high: [{ rank: 5 }] })
  change((state) => {
    state.round++
    state.hand.push({ rank: 2 })
  })
  await soon(() => room.state.hand).toHaveLength(3)
  change((state) => state.hand.push({ rank: 9 }))
  await soon(() => component.now?.high).toHaveLength(2)
  // StrictMode renders each component twice.
  expect(component.renders - renders).toBe(2)
  expect(component.now?.high[0]).toBe(before?.high[0])

  component.render(6)
  await soon(() => component.now).toEqual({ high: [{ rank: 9 }] })
})

it('returns the whole view without a selector, nothing without a room, and a Set without rendering forever', async () => {
  const { room, component, change } = await show(
    (room) => ({
      whole: useRoomState(room),
      none: useRoomState(undefined as Room | undefined, ({ round }) => round),
      rounds: useRoomState(room, ({ round }) => new Set([round])),
    }),
    undefined,
  )
  change((state) => (state.round = 4))
  await soon(() => component.now?.rounds).toEqual(new Set([4]))
  expect(component.now?.whole).toBe(room.state)
  expect(component.now?.none).toBeUndefined()
})
