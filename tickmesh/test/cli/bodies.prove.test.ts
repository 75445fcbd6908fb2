/** The game's code runs in Vite and the server in Node. Both must use the same copy of the physics. */
import { fileURLToPath } from 'node:url'
import { expect, it } from 'vitest'
import { rounds } from '../../../scripts/rigs/rounds.ts'
import { FOR_SHORT_RUNS } from '../../../scripts/rigs/source-flags.ts'
import { SampleProject } from './sample-project.ts'

const PROGRAM = fileURLToPath(new URL('../../src/cli/main.ts', import.meta.url))

it('tickmesh synctest plays a game whose steps cast rays and read contacts', async () => {
  const project = new SampleProject(new URL('../../../examples/starters/crates', import.meta.url), ['@dimforge'])
  try {
    const command = ['synctest', '--seconds', `${rounds(1, 2)}`, '--players', '2']
    const synctest = project.runProgram([...FOR_SHORT_RUNS, PROGRAM, ...command], {})
    expect(await synctest.exited, synctest.text()).toBe(0)
  } finally {
    await project.remove()
  }
})
