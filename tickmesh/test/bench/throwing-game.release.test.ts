import { afterEach, beforeEach, expect, it } from 'vitest'
import { SampleProject } from '../cli/sample-project.ts'

const GAME = 'src/game.ts'
const SHORT = ['--only', 'websocket 100 0 0', '--seconds', '4']
let project: SampleProject

beforeEach(() => {
  project = new SampleProject()
})
afterEach(() => project.remove())

it('bench names the line at which the rules throw, here because of their room options', async () => {
  project.change(
    GAME,
    '  onJoin(',
    "  onTick(room) {\n    if (room.tick > 20 && room.options.map) throw new Error('no such map')\n  },\n  onJoin(",
  )
  const running = project.run('bench', ...SHORT, '--room-options', '{"map":"desert"}')
  expect(await running.exited).toBe(1)
  expect(running.text()).toMatch(new RegExp(`src/game.ts:${project.lineOf(GAME, 'no such map')}:.*no such map`))
})
