// @module-tag long
/** The game's code runs in Vite and the server in Node. Both must use the same copy of the physics. */
import { expect, it } from 'vitest'
import { SampleProject } from './sample-project.ts'

it('tickmesh synctest plays a game whose steps cast rays and read contacts', async () => {
  const project = new SampleProject(new URL('../../../examples/starters/crates', import.meta.url), ['@dimforge'])
  try {
    const synctest = project.run('synctest', '--seconds', '2', '--players', '2')
    expect(await synctest.exited, synctest.text()).toBe(0)
  } finally {
    await project.remove()
  }
})
