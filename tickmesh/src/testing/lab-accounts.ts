/** The parts of `server.accounts` that a match in virtual time has. */
import { characterEdits } from '@tickmesh/server/memory-edits'
import type { Saves } from '@tickmesh/server/memory-saves'
import type { Shape } from '@tickmesh/shared'
import type { Lab } from './lab.ts'

interface AccountParts extends Pick<Saves, 'database' | 'games'> {
  onDelivery(key: string): void
}

export function accountPartsOf<S extends Shape>({ saves }: Lab<S>): AccountParts {
  if (saves === undefined) throw new Error('deliveries and edits go to a character. Give the rules a `character`.')
  const { database, games } = saves
  return { database, games, onDelivery: (key: string) => saves.notify(key, 'delivery') }
}

/** An edit settles only while the lab runs. */
export function characterEditsOf<S extends Shape>(lab: Lab<S>): ReturnType<typeof characterEdits> {
  const { games, ...parts } = accountPartsOf(lab)
  const { scheduler } = lab
  const timer = { nowMs: () => scheduler.now(), wakeAt: (ms: number, run: () => void) => scheduler.at(ms, run) }
  return characterEdits({ ...parts, timer, games: () => games, record: { async add() {} } }, 'test')
}
