/** A child process that plays football matches and sends back their counts. */
import { answerParent } from '../../parent.ts'
import { countMatch } from './figures.ts'
import { type MatchSettings, playMatch } from './match.ts'

export type PlayMatch = typeof play

const play = async (settings: MatchSettings) => ({ settings, counts: countMatch(await playMatch(settings)) })
answerParent({ play })
