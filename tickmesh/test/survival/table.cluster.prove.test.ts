/** Proves each cell of "What survives what" with real processes. */
import { SET_UPS } from './documented-set-ups.ts'
import { TABLE } from './table-cells.ts'
import { trialSuite } from './trial-suite.ts'

trialSuite(
  TABLE.flatMap(([event, ...cells]) =>
    cells.flatMap(([text, ...trials], column) =>
      trials.map((trial) => ({ ...trial, setUp: SET_UPS[column], name: `${event}: ${text} (${trial.name})` })),
    ),
  ),
)
