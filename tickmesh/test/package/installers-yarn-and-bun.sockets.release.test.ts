import { describe } from 'vitest'
import { installerSuite } from './installers-suite.ts'

// These lay the packages out as npm does. So they get the smallest starter, and one with Rapier.
describe.each(['Yarn 1', 'Yarn 4', 'Bun'] as const)('%s', (name) => installerSuite(name, ['dots', 'crates']))
