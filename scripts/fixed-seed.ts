/**
 * Makes fast-check try the same cases in each run of `npm test` and of CI, so that no test in virtual time fails by
 * chance. `npm run prove` does not load this file: it tries new cases each time, and a failure prints its seed.
 */
import fc from 'fast-check'

fc.configureGlobal({ seed: 1 })
