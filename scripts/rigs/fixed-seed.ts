/** Makes fast-check try the same cases in each run, so that no test fails by chance. Only a search tries new ones. */
import * as fc from 'fast-check'
import { searchSeed } from './rounds.ts'

fc.configureGlobal({ seed: searchSeed(1) })
