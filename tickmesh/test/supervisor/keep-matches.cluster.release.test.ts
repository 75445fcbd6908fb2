/** `tickmesh start --shards --keep-matches`, with real processes and files. */
import { expect, it } from 'vitest'
import { builtProject, PATIENCE, startMachine } from './machine-rig.ts'

it('a room that crashes each shard that runs it is dropped, and the crashes end', { timeout: 180_000 }, async () => {
  const project = await builtProject()
  // By then, the shard that crashed before is back as a standby. Otherwise the room would simply be lost.
  const isDue = 'Date.now() - (globalThis.since ??= Date.now()) > 8_000'
  const crash = `room.id === 'poison' && ${isDue} && process.kill(process.pid, 'SIGKILL')`
  project.change('src/game.ts', 'rests: false,', `rests: false, onTick: (room) => void (${crash}),`)
  expect(await project.run('build').exited).toBe(0)
  const { command, play, whole, text } = await startMachine(project, '--keep-matches', '--shards=3')
  await whole()
  const victim = await play('poison')
  await expect.poll(() => victim.open, { timeout: 120_000 }).toBe(false)
  await whole()
  const crashes = Number(/^tickmesh_shard_crashes_total\S* (\d+)/m.exec(await text('/metrics'))?.[1])
  expect(crashes).toBeGreaterThan(1)
  // A kill leaves no proof. The second makes the room a suspect, and the third blames it.
  expect(crashes).toBeLessThanOrEqual(4)
  await expect.poll(() => command.text(), PATIENCE).toContain('the server crashed or hung while this room ran')
})
