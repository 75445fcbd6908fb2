/** Plays the quarry in virtual time, in development or in production. */
import type { Room as PageRoom } from 'tickmesh/client'
import type { Room, Rules } from 'tickmesh/server'
import { Lab } from 'tickmesh/testing/advanced'
import type { ShapeOf } from '../../shared/src/internal.ts'
import { quarry } from './quarry-game.ts'

export type Quarry = ShapeOf<typeof quarry>
type View = Parameters<Parameters<PageRoom<Quarry>['onFrame']>[0]>[0]

export const MODES = [
  { mode: 'development', development: true },
  { mode: 'production', development: false },
]

export function present<T>(value: T | undefined): T {
  if (value === undefined) throw new Error('the test needs something that is not there')
  return value
}

export async function playQuarry(development: boolean, rules: Partial<Rules<Quarry>> = {}) {
  const lab = new Lab({
    game: quarry,
    seed: 1,
    development,
    rules: { onJoin: (room, { seat }) => void room.spawn('hero', { owner: seat, x: 100 * seat }), ...rules },
  })
  const join = async () => {
    const page = await lab.join({ path: { rttMs: 80 }, room: 'main', sample: () => ({}) })
    let view: View | undefined
    page.onFrame((shown) => {
      view = shown
    })
    await lab.run(400)
    return { page, view: present(view) }
  }
  const first = await join()
  const room: Room<Quarry> = present(lab.host.rooms.get('main'))
  return { lab, join, first, room }
}
