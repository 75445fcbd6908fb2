import { survivalSuite } from './survival-suite.ts'

survivalSuite('two shards', 'SQLite')
