import { CLUSTER } from './documented-set-ups.ts'
import { tableSuite } from './table-suite.ts'

tableSuite(CLUSTER)
