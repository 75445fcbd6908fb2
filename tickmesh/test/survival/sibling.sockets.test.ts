import { describe } from 'vitest'
import { survivalSuite } from './survival-suite.ts'

describe('without standbys', { tags: ['long'] }, () =>
  survivalSuite('two shards', 'SQLite', 'a kill of one shard with payouts in flight'),
)
