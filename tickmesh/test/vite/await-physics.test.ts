import { expect, it } from 'vitest'
import { firstLineOf } from '../../src/vite/await-physics.ts'

const REPLAY = "import {\n  openJournal,\n  Replay,\n} from 'tickmesh'\n"

it.each([
  [REPLAY, true, true],
  ['import { testMatch } from "tickmesh/testing"', true, true],
  [REPLAY, false, false],
  [`${REPLAY}physicsReady().then(show)`, true, false],
  ["import { defineGame } from 'tickmesh'\nclass Replay {}", true, false],
])('only code that computes a match by itself waits for Rapier: %j, with Rapier: %s', (code, hasRapier, waits) => {
  expect(firstLineOf(code, () => hasRapier).includes('await __physicsReady()')).toBe(waits)
})
