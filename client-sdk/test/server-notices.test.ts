import { expect, it } from 'vitest'
import { ServerNotices } from '../src/session/server-notices.ts'

it('a page that listens late gets the first 1,024 notices, and the console names one that got lost', async () => {
  const warnings: string[] = []
  const notices = new ServerNotices((problem) => warnings.push(problem))
  for (let n = 0; n < 1_030; n++) notices.receive({ t: 'notice', kind: 'warning', message: `${n}` })
  const got: string[] = []
  notices.on(({ message }) => got.push(message))
  await Promise.resolve()
  expect(got).toEqual(Array.from({ length: 1_024 }, (_, n) => `${n}`))
  expect(warnings).toEqual([expect.stringContaining('"1024"')])
})
