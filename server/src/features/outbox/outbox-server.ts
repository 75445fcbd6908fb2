/** What the outbox needs to know of a server: its games, and the functions of their effects. */
import { handlesAnswer, renamedEffect } from '../../room/api/check-rules.ts'
import type { EffectFunctions } from '../../room/api/side-effect-api.ts'
import type { EffectDispatcher } from '../../room/effects/effect-dispatcher.ts'
import { effectFunctionsOf } from '../../room/effects/packed-answer.ts'
import type { SavingGame } from '../characters/saved-fields.ts'
import type { OutboxServer } from './outbox.ts'

interface Games {
  readonly games: readonly SavingGame[]
  readonly ranking: { readonly effects: EffectFunctions } | undefined
}

export function outboxServerOf(server: Games, dispatcher: EffectDispatcher): OutboxServer {
  const { games } = server
  return {
    games: games.map(({ game }) => game.id),
    hasEffects: server.ranking !== undefined || games.some(({ rules }) => rules.effects !== undefined),
    dispatcher,
    functionOf({ game, name, owner }) {
      const version = games.find((one) => one.game.id === game)
      if (version === undefined) return undefined
      const functions = new Map(Object.entries({ ...effectFunctionsOf(version.rules), ...server.ranking?.effects }))
      const now = functions.has(name) ? name : renamedEffect(version.rules, name)
      // Without a handler, the function's result would be lost.
      return owner === undefined || handlesAnswer(version.rules, now) ? functions.get(now) : undefined
    },
  }
}
