import { ONE_PROCESS } from './documented-set-ups.ts'
import { tableSuite } from './table-suite.ts'

tableSuite(ONE_PROCESS)
