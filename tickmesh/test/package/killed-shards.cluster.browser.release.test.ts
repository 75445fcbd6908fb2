import { expect, it, onTestFinished } from 'vitest'
import { PackedGame } from './packed-game.ts'
import { launchForStarters, metric, openStarter, PATIENT } from './starter-page.ts'

it('a new game from the starter strike keeps its player through the kill of each of two shards', async () => {
  const game = new PackedGame()
  onTestFinished(() => game.remove())
  await game.create('strike')
  await game.install()
  await game.exec('tickmesh', 'build')
  const url = await game.listen('tickmesh start --shards 2 --log-level info --matches-dir data/kills'.split(' '))
  const pids = () => [...game.output().matchAll(/runs as process (\d+)/g)].map(([, pid]) => Number(pid))
  const browser = await launchForStarters()
  onTestFinished(() => browser.close())
  const { page, problems } = await openStarter(browser, url)
  await expect.poll(() => metric(url, 'players'), PATIENT).toBeGreaterThan(0)
  await page.keyboard.down('KeyW')
  for (const pid of pids()) {
    await expect.poll(() => metric(url, 'cluster_rooms_unsafe'), PATIENT).toBe(0)
    const starts = pids().length
    process.kill(pid, 'SIGKILL')
    await expect.poll(() => pids().length, PATIENT).toBeGreaterThan(starts)
    await expect.poll(async () => (await fetch(`${url}/readyz`)).text(), PATIENT).toMatch(/^ready/)
  }
  // Both processes are new, so the match has failed over, and the player has resumed its seat.
  await expect.poll(() => metric(url, 'resumes_total'), PATIENT).toBeGreaterThan(0)
  expect(await metric(url, 'resumes_refused_total')).toBe(0)
  // A kill also cuts off a WebRTC offer that is under way.
  const expected = /WebSocket connection|net::ERR_(EMPTY_RESPONSE|CONNECTION_RESET)/
  expect(problems.filter((problem) => !expected.test(problem))).toEqual([])
})
