import { readFileSync } from 'node:fs'
import { fileURLToPath } from 'node:url'
import { build } from 'esbuild'
import type { Browser } from 'playwright-core'
import { defineRules } from 'tickmesh'
import { serve } from 'tickmesh/server'
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest'
import { launchHeadlessShell } from '../../../scripts/rigs/launch-headless-shell.ts'
import { rounds } from '../../../scripts/rigs/rounds.ts'
import { cave, town } from './game.ts'

const pathOf = (path: string) => fileURLToPath(new URL(path, import.meta.url))
const POLL = { timeout: 20_000, interval: 20 }
const VERSIONS = ['phaser3', 'phaser']
let browser: Browser
let script: string

beforeAll(async () => {
  const built = await build({ entryPoints: [pathOf('page.ts')], bundle: true, write: false, conditions: ['source'] })
  script = built.outputFiles[0]?.text ?? ''
  browser = await launchHeadlessShell()
})
afterAll(() => browser.close())

async function open(version: string, { fpsLimit = 0, parkAfterMs = 0 } = {}) {
  const players = new Set<string>()
  const rules = defineRules(town, {
    onCreate: (room) => void room.spawn('ball', {}),
    onJoin: (room, { id }) => void players.add(`${room.id} ${id}`),
    onLeave: (room, { id }) => void players.delete(`${room.id} ${id}`),
    messages: {
      ping: (room, player) => room.send(player, 'pong', {}),
      travel: (room, player) => void room.travel(player, { game: 'cave', room: 'deep' }),
    },
  })
  const files: Record<string, string | Buffer> = {
    '/phaser.js': readFileSync(pathOf(`../../../node_modules/${version}/dist/phaser.min.js`)),
    '/page.js': script,
  }
  const server = await serve(
    [
      { game: town, rules },
      { game: cave, rules },
    ],
    {
      host: '127.0.0.1',
      log: () => {},
      parkAfterMs,
      handleRequest({ url = '' }, response) {
        response.setHeader('content-type', `text/${url in files ? 'javascript' : 'html'}; charset=utf-8`)
        response.end(files[url] ?? '<body><script src="/phaser.js"></script><script src="/page.js"></script>')
      },
    },
  )
  onTestFinished(() => server.close())
  const page = await browser.newPage({ viewport: { width: 200, height: 100 } })
  onTestFinished(() => page.close())
  const problems = new Set<string>()
  page.on('pageerror', ({ message }) => problems.add(message))
  page.on('console', (line) => line.text().includes('has no effect') && problems.add(line.text()))
  await page.goto(`http://127.0.0.1:${server.port}/main?${fpsLimit}`)
  expect([...problems]).toEqual([])
  await page.waitForFunction('phaser.isRunning')
  const run = (code: string) => page.evaluate(`(async () => { ${code} })()`)
  /** Runs `code`, and waits until the scenes have logged exactly `log`, and a display frame consists of `frame`. */
  const step = async (code: string, frame: string, ...log: string[]) => {
    await run(`log.length = 0; ${code}`)
    await expect.poll(() => run('return [await frame(), ...log]'), { ...POLL, message: code }).toEqual([frame, ...log])
  }
  return { page, players, problems, run, step }
}

describe.for(VERSIONS)('with %s', (version) => {
  it('scenes share a room, and Phaser renders once after them, whatever happens to a scene', async () => {
    const { problems, run, step } = await open(version)
    await step("window.room = await join(); scene('Menu').start('Play', { room })", 'Play render', 'Play plays')
    await step("scene('Play').launch('Hud', { room: rooms.Play })", 'Play Hud render', 'Hud plays')
    for (const [stop, start] of [
      ['pause', 'resume'],
      ['sleep', 'wake'],
    ]) {
      await step(`scene('Play').${stop}(); await frame(); room.send('ping')`, 'Hud render', 'Play pong', 'Hud pong')
      await step(`scene('Play').${start}()`, 'Play Hud render')
    }
    await step("scene('Play').restart()", 'Hud Play render', 'Play cleans', 'Play plays')
    await step("room.send('ping')", 'Hud Play render', 'Hud pong', 'Play pong')
    await step("scene('Play').start('Menu')", 'Hud render', 'Play cleans')
    await step("playInScene(scene('Play').scene, room, () => log.push('too late'))", 'Hud render')
    expect([...problems]).toEqual([])

    await step("scene('Menu').start('Play', { room, throws: 'play' })", 'Hud render', 'Play plays')
    await step("scene('Play').restart({ room, throws: 'frame' })", 'Hud render', 'Play plays')
    await step("scene('Play').restart({ room, throws: 'clean-up' })", 'Hud Play render', 'Play cleans', 'Play plays')
    await step("scene('Play').stop()", 'Hud render', 'Play cleans')
    await step("rooms.Play.onFrame(() => log.push('too late'))", 'Hud render')
    expect([...problems]).toEqual(['play', 'frame', 'clean-up', expect.stringContaining('room.onFrame has no effect')])
    problems.clear()

    await step("scene('Menu').start('Play', { room: join({ room: 'second' }) })", 'Hud Play render', 'Play plays')
    await step('room.leave()', 'Play render', 'Hud LEFT', 'Hud cleans')
    await step("scene('Hud').restart()", 'Play render', 'Hud plays', 'Hud LEFT', 'Hud cleans')
    await step("scene('Hud').restart({ room: new Promise((done) => { window.done = done }) })", 'Play render')
    await step("scene('Hud').restart({}); await frame(); done(rooms.Play)", 'Play render')
    await step('phaser.destroy(true)', '', 'Play cleans')
    expect(await run('return rooms.Play.open')).toBe(true)
    await step('await rooms.Play.leave()', '')
    expect([...problems]).toEqual([])
  })
})

describe.for(VERSIONS)('joining with %s', (version) => {
  it('a scene that joins follows a travel in a hidden tab, and leaves when it stops, also while it joins', async () => {
    const { page, players, problems, run, step } = await open(version)
    const startTwice = "for (const _ of [1, 2]) phaser.scene.start('Play', { joins: true })"
    await step(startTwice, 'Play render', 'Play plays')
    await step("scene('Play').restart()", 'Play render', 'Play cleans', 'Play plays')
    await expect.poll(() => players.size, POLL).toBe(1)
    await run("log.length = 0; hide(); rooms.Play.send('travel')")
    await expect.poll(() => run('return log'), POLL).toEqual(['Play TRAVEL', 'Play cleans', 'Play plays'])
    await step('await show()', 'Play render')
    expect(await run('return rooms.Play.id')).toBe('deep')
    await step("scene('Play').start('Menu')", 'render', 'Play cleans')
    await expect.poll(() => players.size, POLL).toBe(0)
    expect([await page.locator('tickmesh-status').count(), ...problems]).toEqual([0])
  })
})

for (const version of VERSIONS.slice(0, rounds(0, VERSIONS.length))) {
  it(`${version} renders while the player is parked, and stays asleep if the game wants that`, async () => {
    const { page, step } = await open(version, { parkAfterMs: 1000 })
    await step("scene('Menu').start('Play', { joins: true })", 'Play render', 'Play plays')
    await page.waitForFunction('rooms.Play.connection.parked')
    await step('', 'Play render')
    await step("rooms.Play.send('ping')", 'Play render', 'Play pong')
    await step("phaser.loop.sleep(); phaser.scene.start('Hud', { room: rooms.Play })", 'Play Hud', 'Hud plays')
    await step('phaser.loop.wake()', 'Play Hud render')
  })

  it(`${version} keeps its fps.limit`, async () => {
    const { step } = await open(version, { fpsLimit: 0.001 })
    await step("phaser.scene.start('Play', { joins: true })", 'Play', 'Play plays')
  })
}

it('after a reload, each local player returns to its own room, whichever joins first', async () => {
  const { page, run } = await open('phaser')
  const places = () => run('return [1, 2].map((n) => [rooms[n]?.id, rooms[n]?.resumed].join())')
  await run('keepPlaying(1); keepPlaying(2)')
  await expect.poll(places, POLL).toEqual(['main,false', 'main,false'])
  await run("rooms[2].send('travel')")
  await expect.poll(places, POLL).toEqual(['main,false', 'deep,false'])
  await page.reload()
  await run('keepPlaying(2); keepPlaying(1)')
  await expect.poll(places, POLL).toEqual(['main,true', 'deep,true'])
})
