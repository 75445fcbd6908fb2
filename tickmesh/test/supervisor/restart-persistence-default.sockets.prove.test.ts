/** `tickmesh start` without a flag about its matches. */
import { join } from 'tickmesh/client'
import { expect, it, onTestFinished } from 'vitest'
import { SampleProject } from '../cli/sample-project.ts'
import { startMachine } from './machine-rig.ts'

it('a match survives restarts with and without shards, and a second server leaves it alone', {
  timeout: 180_000,
}, async () => {
  const project = SampleProject.light()
  onTestFinished(() => project.remove())
  project.change('src/game.ts', "greeting: 'hello'", 'greeting: room.attributes.greeting || String(room.random())')
  expect(await project.run('build').exited).toBe(0)
  const { game } = await import(`${project.folder}/src/game.ts`)
  async function start(shards: string) {
    const { command, url } = await startMachine(project, `--shards=${shards}`)
    const room = await join(game, url, { retryMs: 30_000 })
    onTestFinished(() => void room.leave())
    const stop = () => command.process.kill('SIGTERM') && command.exited
    return { greeting: room.attributes.greeting, command, stop }
  }
  const single = await start('off')
  await single.stop()
  const shards = await start('2')
  expect(shards.greeting).toBe(single.greeting)
  const beside = await start('1')
  expect(beside.greeting).not.toBe(single.greeting)
  expect(beside.command.text()).toContain('another server uses it')
  await shards.stop()
  expect((await start('off')).greeting).toBe(single.greeting)
})
