import { NetError } from '@tickmesh/shared'
import { expect, it } from 'vitest'
import { playerText } from '../src/page/player-text.ts'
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

it("players read the game's own reasons, and a plain sentence for every other error", () => {
  const refused = new NetError('REQUEST_REFUSED', 'You have no coin.')
  const full = new NetError('ROOM_FULL', 'the room is full.', 'Raise maxPlayers.')
  const kick = { code: 'KICKED', message: 'Spam.' }
  const others = [
    new NetError('TOO_FAST', 'Raise the limit.'),
    new NetError('REQUEST_REFUSED', ''),
    new TypeError('x'),
    null,
  ]
  expect([refused, full, kick].map((error) => playerText(error))).toEqual([
    'You have no coin.',
    'All places are taken.',
    'You were kicked. Spam.',
  ])
  for (const error of others) expect(playerText(error)).toBe('That did not work. Try again in a moment.')
  expect([refused, full, kick].map((error) => playerText(error, { failed: 'Nein.' }))).toEqual([
    'You have no coin.',
    'Nein.',
    'Spam.',
  ])
  expect(playerText(full, { ROOM_FULL: 'Voll.' })).toBe('Voll.')
})
