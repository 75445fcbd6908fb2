import { serversSuite } from './servers-suite.ts'

serversSuite('sample')
