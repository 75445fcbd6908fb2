import { describe } from 'vitest'
import { newGameSuite } from './new-game-suite.ts'

describe('a new game from the starter land', () => newGameSuite('land'))
