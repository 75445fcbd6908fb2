/** A client of the camp as a process, so that it can be of any release. It answers each message with what it sees. */
import { setTimeout as wait } from 'node:timers/promises'
import { join } from 'tickmesh/client'
import { campGame } from './camp-game.ts'

const { url, namesEdition, options } = JSON.parse(process.argv[2] ?? '')
const joining = join(campGame(namesEdition).game, url, options)

process.on('disconnect', () => process.exit())
process.on('message', async (digs: number) => {
  const room = await joining
  const look = () => room.request('look', {}, { timeoutMs: 60_000 })
  let seen = await look()
  for (const untilHoles = seen.holes + digs; seen.holes < untilHoles;) {
    room.press('dig')
    for (const { holes } = seen; seen.holes === holes; seen = await look()) await wait(50)
  }
  process.send?.(seen)
})
