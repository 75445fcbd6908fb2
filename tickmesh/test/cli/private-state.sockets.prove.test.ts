/** The example of the manual's page on private state, under the commands. */
import { readFileSync } from 'node:fs'
import { defineGame, stateOf } from 'tickmesh'
import { join } from 'tickmesh/client'
import { expect, it, onTestFailed, onTestFinished, vi } from 'vitest'
import { SampleProject } from './sample-project.ts'

vi.setConfig({ testTimeout: 120_000 })
const PATIENT = { timeout: 30_000 }
const game = defineGame({ id: 'cards', state: stateOf(), messages: { toServer: { draw: {} } } })

function cards(): SampleProject {
  const page = readFileSync(new URL('../../../docs/manual/state.md', import.meta.url), 'utf8')
  const project = SampleProject.light()
  project.variables.TICKMESH_MAX_BUSY_SHARE = '1'
  project.write(Object.fromEntries([...page.matchAll(/```ts (\S+)\n(.*?)```/gs)].map((block) => block.slice(1))))
  onTestFinished(() => project.remove())
  return project
}

it('tickmesh dev keeps the state through edits, and converts it', async () => {
  const project = cards()
  const dev = project.runWithInput('dev', '--port', '0', '--host', '127.0.0.1')
  onTestFailed(() => void process.stderr.write(dev.text()))
  const [, address = ''] = await dev.prints(/(http:\S+)/)
  await dev.prints(/Console/)
  const room = await join(game, `${address.replace('http', 'ws')}tickmesh`, { link: 'websocket', timeoutMs: 20_000 })
  onTestFinished(() => void room.leave())
  room.send('draw')
  await expect.poll(() => room.state, PATIENT).toEqual({ left: 4, hand: [1] })

  project.change('src/state.ts', 'left:', 'top: state.deck.at(-1), left:')
  await dev.prints(/the match continues/)
  await expect.poll(() => room.state, PATIENT).toEqual({ top: 4, left: 4, hand: [1] })

  project.change('src/state.ts', 'view:', 'migrations: [(old) => ({ ...old, deck: [8] })], view:')
  await dev.prints(/the match continues/)
  await expect.poll(() => room.state, PATIENT).toEqual({ top: 8, left: 1, hand: [1] })

  project.change('src/state.ts', 'hands: {}', 'held: {}')
  await dev.prints(/its state has "hands", which `initial` no longer has/)
})

it.each(['check', 'build'])('tickmesh %s accepts the game', async (command) => {
  const running = cards().run(command)
  expect(await running.exited, running.text()).toBe(0)
})
