/** Every third press scores, and an effect saves the score in an external service. `MatchEffects` checks them. */
import { ExternalService } from '../../play/external-service.ts'
import type { MakeFeature } from '../feature.ts'

const PRESSES_PER_SCORE = 3

export const scoresOf = (presses: number): number => Math.floor(presses / PRESSES_PER_SCORE)

export const effects: MakeFeature = (stage) => {
  const externalService = new ExternalService(stage.fork(), ({ room, id, data }) =>
    stage.matches.tookEffect(room, id, (data as { readonly number: number }).number),
  )
  return {
    rules: ({ options }) => ({
      commands: {
        pressed(room) {
          const { presses } = room.attributes
          if (presses % PRESSES_PER_SCORE === 0) room.effect('score', { number: scoresOf(presses) })
        },
      },
      effects: { score: (effect) => externalService.carryOut(effect, options.timer) },
    }),
    whatIsWrong: () =>
      stage.running().flatMap(({ id, attributes }) => {
        const problem = stage.matches.of(id)?.effects.problem(scoresOf(attributes.presses))
        return problem === undefined ? [] : `${id}: ${problem}`
      }),
  }
}
