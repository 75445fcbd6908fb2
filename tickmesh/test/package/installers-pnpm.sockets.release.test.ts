import { describe } from 'vitest'
import { starters } from '../../src/cli/starters.ts'
import { installerSuite, WITH_RAPIER } from './installers-suite.ts'

const games = starters().flatMap(({ name }) => (WITH_RAPIER.includes(name) ? [] : name))

describe('pnpm', () => installerSuite('pnpm', games))
