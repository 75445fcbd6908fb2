import { describe } from 'vitest'
import { installerSuite, WITH_RAPIER } from './installers-suite.ts'

describe('pnpm', () => installerSuite('pnpm', WITH_RAPIER))
