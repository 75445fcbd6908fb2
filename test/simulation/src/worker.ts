/** A child process that simulates seeds and sends back the results. */
import { answerParent } from '../../../bench/src/parent.ts'
import { runSimulation } from './run.ts'

const calls = answerParent({ play: runSimulation })

export type Simulating = typeof calls
