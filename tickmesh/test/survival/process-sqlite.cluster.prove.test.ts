import { survivalSuite } from './survival-suite.ts'

survivalSuite('one process', 'SQLite')
