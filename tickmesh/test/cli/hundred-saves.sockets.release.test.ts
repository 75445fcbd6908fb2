import { join } from 'tickmesh/client'
import { expect, it, onTestFinished } from 'vitest'
import { SampleProject } from './sample-project.ts'
import { game } from './vault-game/src/game.ts'

const PATIENT = { timeoutMs: 30_000 }
/** Each version of the rules says how many earlier ones are still in memory. */
const CENSUS = `globalThis.versions = [...(globalThis.versions ?? []), new WeakRef(rules)]
  if (versions.length % 20 === 1) {
    gc()
    const { heapUsed, arrayBuffers } = process.memoryUsage()
    const counts = [versions.filter((one) => one.deref()).length, process.getActiveResourcesInfo().length]
    console.log('census', JSON.stringify([...counts, Math.round((heapUsed + arrayBuffers) / 1e5) / 10]))
  }`

it('a hundred saves keep the match, and leave no server behind', { timeout: 900_000 }, async () => {
  const project = new SampleProject(new URL('vault-game', import.meta.url))
  onTestFinished(() => project.remove())
  Object.assign(project.variables, { NODE_OPTIONS: '--expose-gc', TICKMESH_MAX_BUSY_SHARE: '1' })
  project.change('src/server.ts', '\n})\n', `\n})\n${CENSUS}\n`)
  const dev = project.run('dev', '--port', '0', '--host', '127.0.0.1')
  const [, address = ''] = await dev.prints(/(http:\S+)/)
  await dev.prints(/Console/)
  const room = await join(game, `${address.replace('http', 'ws')}tickmesh`, { link: 'websocket', ...PATIENT })
  onTestFinished(() => void room.leave())
  for (let wage = 2, gold = 0; wage <= 101; wage++) {
    project.change('src/server.ts', `WAGE = ${wage - 1}`, `WAGE = ${wage}`)
    await dev.prints(/the match continues/)
    gold += wage
    expect(await room.request('earn', {}, PATIENT)).toEqual({ gold, shifts: wage - 1 })
  }
  const counts = [...dev.text().matchAll(/census (.*)/g)].map(([, text = '']) => JSON.parse(text))
  process.stdout.write(`versions, handles and MB after every 20 saves: ${JSON.stringify(counts)}\n`)
  const [early, last] = [counts[1], counts.at(-1)]
  for (const [at, slack] of [2, 5, 10].entries()) expect(last[at]).toBeLessThanOrEqual(early[at] + slack)
  expect(dev.text()).not.toContain('MaxListeners')
})
