import { survivalSuite } from './survival-suite.ts'

survivalSuite('a cluster', 'PostgreSQL')
