import { expect, it, onTestFinished } from 'vitest'
import { SampleProject } from './sample-project.ts'

it('a command gives all of a long output to a pipe before it exits', async () => {
  const project = new SampleProject()
  onTestFinished(() => project.remove())
  project.change(
    'src/game.ts',
    '  onJoin(',
    "  onCreate() {\n    throw new Error('ha'.repeat(1_000_000))\n  },\n  onJoin(",
  )
  const check = project.run('check', '--json', '--seconds', '1')
  expect(await check.exited).toBe(1)
  const { problems } = JSON.parse(/^\{"ok".*/m.exec(check.text())?.[0] ?? '')
  expect(problems[0].message.length).toBeGreaterThan(2_000_000)
})
