/** Uses a store as rooms do, without a server. */
import { onTestFinished } from 'vitest'
import { openPostgresStore } from '../../server/src/database/postgres-store.ts'
import type { Outcome } from '../../server/src/database/thread-messages.ts'
import { askerOf } from '../stores/store-suite.ts'

export type Player = ReturnType<typeof playerOf>

export function playerOf(asker: ReturnType<typeof askerOf>) {
  return {
    ...asker,
    /** Takes the account's character, and saves it with these scores. */
    async play(account: string, version: number, scores: Record<string, number>) {
      const { hold, save } = await asker.room()
      const content = { version, data: `${version}`, boards: { name: account, scores } }
      return save('a', [''], { ...(await hold(account)), frees: true, content })
    },
    top: async (board: string) =>
      (await asker.ask('board', { board, limit: 9, account: null })).top.map(({ name }) => name),
  }
}

/** Opens PostgreSQL as a starting server does. */
export async function connect(where: string): Promise<Player> {
  const backend = await openPostgresStore({ where, endsRuns: false, mustWrite: true })
  onTestFinished(() => backend.close())
  return playerOf(
    askerOf(() => ({
      ask: (name, given, done) => backend.handle({ name, given }, done as (outcome: Outcome) => void),
    })),
  )
}
