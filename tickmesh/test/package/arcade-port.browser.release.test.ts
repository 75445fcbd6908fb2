/** Plays a platformer that was ported from Phaser 3's Arcade physics, with three scenes and a tilemap, in a workspace. */
import { join } from 'node:path'
import type { Browser, Page } from 'playwright-core'
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest'
import { launchChromium } from '../../../scripts/rigs/launch-chromium.ts'
import { repository } from './commands.ts'
import { PackedWorkspace } from './packed-workspace.ts'

const POLL = { timeout: 60_000 }
const FILES = {
  'packages/tuning/package.json': { name: '@studio/tuning', version: '1.0.0', type: 'module', main: 'index.js' },
  'packages/tuning/index.js':
    'export const TUNING = { gravity: 1200, acceleration: 1400, drag: 1600, runSpeed: 240, jumpSpeed: 560 }',
  'apps/game/package.json': { dependencies: { '@studio/tuning': '*' }, devDependencies: { phaser: '3.90.0' } },
  'apps/game/vite/config.prod.mjs':
    "export default { base: './', build: { rollupOptions: { output: { manualChunks: { phaser: ['phaser'] } } } } }",
}
const START = { x: 144, y: 241 }
/** A brick hangs above this position. */
const LEFT_WALL = { x: 12, y: 241 }

/** Describes each frame after Phaser renders it, so a stopped loop fails the next assertion. */
const RECORD_FRAMES = `void phaser.events.on('postrender', () => {
  const [scene] = phaser.scene.getScenes()
  if (!scene) return
  const positions = (name) => scene.children.getAll('name', name).map(({ x, y }) => ({ x: Math.round(x), y: Math.round(y) }))
  const isPlaying = scene.scene.key === 'Play'
  window.drawn = {
    text: scene.children.getFirst('type', 'Text').text,
    heroes: positions('hero'),
    rivals: positions('rival'),
    coins: positions('coin').length,
    bricks: isPlaying ? scene.layer.filterTiles((tile) => tile.index === 1).length : 0,
    rivalHasJumped: isPlaying && (window.drawn.rivalHasJumped || positions('rival').some(({ y }) => y < ${START.y - 16})),
  }
})`

const workspace = new PackedWorkspace()
let browser: Browser
beforeAll(async () => {
  browser = await launchChromium()
  await workspace.setUp({ game: join(import.meta.dirname, 'bricks'), files: FILES })
})
afterAll(async () => {
  workspace.remove()
  await browser.close()
})

async function openTitle(url: string, errors: string[]): Promise<Page> {
  const page = await browser.newPage({ viewport: { width: 500, height: 310 } })
  onTestFinished(() => page.close())
  page.on('pageerror', (error) => errors.push(error.stack ?? error.message))
  page.on('console', (message) => {
    if (message.type() === 'error' || /is no option of/.test(message.text())) errors.push(message.text())
  })
  await page.goto(url)
  await page.evaluate(RECORD_FRAMES)
  await expectDrawn([page], { text: 'Bricks: press Enter' })
  return page
}

async function expectDrawn(pages: readonly Page[], frame: object): Promise<void> {
  for (const page of pages) await expect.poll(() => page.evaluate('window.drawn'), POLL).toMatchObject(frame)
}

async function runLeftAndJump(player: Page, rival: Page): Promise<void> {
  await player.keyboard.down('ArrowLeft')
  await expectDrawn([rival], { rivals: [LEFT_WALL], rivalHasJumped: false })
  await player.keyboard.up('ArrowLeft')
  // A busy machine may draw no frame during a jump.
  const jumpIsSeen = async () => {
    await player.keyboard.press('ArrowUp')
    return await rival.evaluate('drawn.rivalHasJumped')
  }
  await expect.poll(jumpIsSeen, { ...POLL, interval: 500 }).toBe(true)
}

async function playRound(winner: Page, loser: Page): Promise<void> {
  const both = [winner, loser]
  for (const page of both) await page.keyboard.press('Enter')
  await expectDrawn(both, { text: 'Coins: 0', heroes: [START], rivals: [START], coins: 4, bricks: 5 })

  await runLeftAndJump(winner, loser)
  await expectDrawn(both, { bricks: 4 })
  await loser.screenshot({ path: join(repository, 'test-output/arcade-port.png') })
  await runLeftAndJump(loser, winner)
  await expectDrawn(both, { heroes: [LEFT_WALL], rivals: [LEFT_WALL] })

  await winner.keyboard.down('ArrowRight')
  await expectDrawn([winner], { text: 'Game over: 4 coins' })
  await expectDrawn([loser], { text: 'Game over: 0 coins' })
  await winner.keyboard.up('ArrowRight')
}

it('the ported game passes tickmesh check', async () => {
  expect(JSON.parse(await workspace.exec('tickmesh', 'check', '--seconds', '2', '--json')).ok).toBe(true)
})

it('a scene joins under tickmesh dev without errors or warnings about options', async () => {
  onTestFinished(() => workspace.stop())
  const errors: string[] = []
  const page = await openTitle(await workspace.listen(['tickmesh', 'dev', '--host', 'localhost']), errors)
  await page.keyboard.press('Enter')
  await expectDrawn([page], { heroes: [START] })
  expect(errors).toEqual([])
})

it('two players of the built game see each other, break a brick, finish, and play again', async () => {
  await workspace.exec('tickmesh', 'build')
  const url = await workspace.listen(['tickmesh', 'start', '--host', 'localhost'])
  const errors: string[] = []
  const ann = await openTitle(url, errors)
  const bob = await openTitle(url, errors)
  try {
    await playRound(ann, bob)
    await playRound(bob, ann)
  } finally {
    // An error in a page explains a failed round.
    expect(errors).toEqual([])
  }
})
