/** Two players in the arena, on two pages in Chromium and over real sockets. */
import type { Browser, Page } from 'playwright-core'
import { describe, expect, it } from 'vitest'
import { launchHeadlessShell } from '../../../scripts/rigs/launch-headless-shell.ts'
import { shareUntilFailure } from '../../../scripts/rigs/shared-set-up.ts'
import { skipWebGl } from '../../../scripts/rigs/skip-webgl.ts'
import { playerColor } from '../src/page/palette.ts'
import { Example, keepScreenshot } from './browser.ts'

interface Fighter {
  readonly id: number
  readonly name: string
  readonly x: number
  readonly y: number
}

interface Score {
  readonly name: string
  readonly color: number
  readonly kills: number
  readonly deaths: number
}

/** The part of `window.__arena` that this test uses: see ../src/page/hooks.ts. */
interface Hooks {
  readonly state: string
  readonly room: { onFrame(listener: () => void): () => void }
  fighters(): readonly Fighter[]
  scores(): readonly Score[]
  screenOf(x: number, y: number): { readonly x: number; readonly y: number }
  lastShot(): { readonly drawn: readonly Fighter[]; readonly rewound: readonly Fighter[] } | undefined
}

declare global {
  interface Window {
    readonly __arena: Hooks
    readonly __violations: readonly string[]
  }
}

const PATIENCE = { timeout: 60_000 }

async function openPage(browser: Browser, url: string, name: string): Promise<Page> {
  const context = await browser.newContext({ viewport: { width: 800, height: 600 } })
  const page = await context.newPage()
  page.on('pageerror', (error) => console.error(`${name}: ${error.stack}`))
  await page.addInitScript(() => {
    const violations: string[] = []
    Object.assign(window, { __violations: violations })
    document.addEventListener('securitypolicyviolation', ({ violatedDirective, blockedURI }) => {
      violations.push(`${violatedDirective} ${blockedURI}`)
    })
  })
  await page.goto(`${url}/?name=${name}&auto=1&quality=low`)
  return page
}

async function waitForFighters(page: Page, names: readonly string[]): Promise<void> {
  await page.waitForFunction(
    (expected) => {
      const shown = window.__arena?.fighters().map(({ name }) => name)
      return shown !== undefined && expected.every((name) => shown.includes(name))
    },
    names,
    PATIENCE,
  )
}

function fighterOn(page: Page, name: string): Promise<Fighter | undefined> {
  return page.evaluate((wanted) => window.__arena.fighters().find((fighter) => fighter.name === wanted), name)
}

/** Holds a key on one page until the other page has shown that player moving by 30 units. */
async function seeMove(mover: Page, name: string, key: string, watcher: Page): Promise<void> {
  const from = await fighterOn(watcher, name)
  if (from === undefined) throw new Error(`the other page does not show ${name}`)
  await mover.keyboard.down(key)
  await watcher.waitForFunction(
    ([who, x, y]) => {
      const now = window.__arena.fighters().find((fighter) => fighter.name === who)
      return now !== undefined && Math.hypot(now.x - x, now.y - y) > 30
    },
    [name, from.x, from.y] as const,
    PATIENCE,
  )
  await mover.keyboard.up(key)
}

/** Aims at the player with the mouse, and keeps firing until `done` returns true. */
async function shootAt(page: Page, name: string, done: () => Promise<boolean>): Promise<void> {
  while (!(await done())) {
    const target = await page.evaluate((wanted) => {
      const found = window.__arena.fighters().find((fighter) => fighter.name === wanted)
      return found && window.__arena.screenOf(found.x, found.y)
    }, name)
    if (target === undefined) continue
    await page.mouse.move(target.x, target.y)
    await page.mouse.down()
  }
  await page.mouse.up()
}

/** Makes the browser's software WebGL pass for a GPU. */
const PRETEND_GPU = `{
  const { getContext } = HTMLCanvasElement.prototype
  HTMLCanvasElement.prototype.getContext = function (kind, options) {
    return getContext.call(this, kind, { ...options, failIfMajorPerformanceCaveat: false })
  }
  const { getParameter } = WebGLRenderingContext.prototype
  WebGLRenderingContext.prototype.getParameter = function (name) {
    const value = getParameter.call(this, name)
    return typeof value === 'string' ? value.replaceAll('SwiftShader', 'GeForce') : value
  }
}`

/** Renders one frame. Returns the renderer, and the colour of a fighter's body, to the left of its helmet. */
function drawnBody(page: Page, name: string): Promise<{ renderer: string; rgb: number[] }> {
  return page.evaluate(async (wanted) => {
    const arena = window.__arena
    Object.assign(window, { skipsWebGl: false })
    // WebGL can only be read in the frame in which it was drawn.
    await new Promise(requestAnimationFrame)
    Object.assign(window, { skipsWebGl: true })
    const fighter = arena.fighters().find((shown) => shown.name === wanted)
    const scene = document.querySelector<HTMLCanvasElement>('#scene canvas')
    const copy = document.createElement('canvas').getContext('2d')
    if (fighter === undefined || scene === null || copy === null) throw new Error(`the page does not show ${wanted}`)
    const { x, y } = arena.screenOf(fighter.x - 13, fighter.y)
    copy.drawImage(scene, -Math.floor(x), -Math.floor(y))
    const rgb = [...copy.getImageData(0, 0, 1, 1).data.slice(0, 3)]
    return { renderer: scene.getContext('2d') === null ? 'WebGL' : 'a canvas', rgb }
  }, name)
}

describe('the arena in Chromium', () => {
  let browser: Browser
  let example: Example
  let ada: Page
  let bob: Page

  shareUntilFailure(
    async () => {
      example = await Example.start('arena/src/main.ts', ['--port', '0', '--bots', '0', '--duel'])
      browser = skipWebGl(await launchHeadlessShell())
      ada = await openPage(browser, example.url, 'Ada')
      await waitForFighters(ada, ['Ada'])
      bob = await openPage(browser, example.url, 'Bob')
      await Promise.all([waitForFighters(ada, ['Bob']), waitForFighters(bob, ['Ada'])])
    },
    async () => {
      await browser?.close()
      await example?.stop()
    },
  )

  it('shows both players on both pages', async () => {
    await Promise.all([waitForFighters(ada, ['Ada', 'Bob']), waitForFighters(bob, ['Ada', 'Bob'])])
    await keepScreenshot(ada, 'arena-joined')
  })

  it('lets one player shoot the other, shows what the server judged, and changes the score on both pages', async () => {
    await ada.keyboard.press('F2')
    const isJudged = () => ada.evaluate(() => window.__arena.lastShot() !== undefined)
    // Bob starts at Ada's right. On a slow machine, a walk in another direction can end behind a wall.
    await Promise.all([seeMove(bob, 'Bob', 'KeyA', ada), shootAt(ada, 'Bob', isJudged)])
    await keepScreenshot(ada, 'arena-rewound')
    // Only the ids are compared, because the positions can differ on a slow machine.
    const shot = await ada.evaluate(() => window.__arena.lastShot())
    expect(shot?.rewound.map(({ id }) => id)).toEqual(shot?.drawn.map(({ id }) => id))
    const isKilled = () =>
      ada.evaluate(() => window.__arena.scores().some(({ name, kills }) => name === 'Ada' && kills > 0))
    await shootAt(ada, 'Bob', isKilled)
    await keepScreenshot(bob, 'arena-killed')
    for (const page of [ada, bob]) {
      await page.waitForFunction(
        () => {
          const scores = window.__arena.scores()
          return (
            scores.find(({ name }) => name === 'Ada')?.kills === 1 &&
            scores.find(({ name }) => name === 'Bob')?.deaths === 1
          )
        },
        undefined,
        PATIENCE,
      )
    }
    for (const page of [ada, bob]) {
      await expect.poll(() => page.textContent('.top'), PATIENCE).toMatch(/Ada1.*Bob0/)
    }
    await Promise.all([waitForFighters(ada, ['Bob']), waitForFighters(bob, ['Bob'])])
  })

  it('shows each player how the other one moves, and both pages agree when they stand still', async () => {
    await seeMove(ada, 'Ada', 'KeyW', bob)
    await seeMove(bob, 'Bob', 'KeyW', ada)
    for (const name of ['Ada', 'Bob']) {
      const away = async () => {
        const [left, right] = await Promise.all([fighterOn(ada, name), fighterOn(bob, name)])
        return left === undefined || right === undefined ? Number.NaN : Math.hypot(left.x - right.x, left.y - right.y)
      }
      await expect.poll(away, PATIENCE).toBe(0)
    }
  })

  it('causes no violation of its content security policy, which forbids eval', async () => {
    for (const page of [ada, bob]) expect(await page.evaluate(() => window.__violations)).toEqual([])
    // In a timer, because the security policy does not apply to the code of `evaluate` itself.
    const thrown = await bob.evaluate(
      () =>
        new Promise<string>((resolve) => {
          setTimeout(() => {
            try {
              resolve(String(Reflect.construct(Function, ['return 1'])))
            } catch (error) {
              resolve(error instanceof Error ? error.name : 'no error')
            }
          })
        }),
    )
    expect(thrown).toBe('EvalError')
    expect(await bob.evaluate(() => window.__violations)).toEqual(['script-src eval'])
  })

  it('lets a player join again after a reload', async () => {
    await bob.goto(`${example.url}/?quality=low`)
    await Promise.all([waitForFighters(ada, ['Ada', 'Bob']), waitForFighters(bob, ['Ada', 'Bob'])])
    const scores = await ada.evaluate(() => window.__arena.scores())
    expect(scores.map(({ name }) => name).sort()).toEqual(['Ada', 'Bob'])
    await keepScreenshot(bob, 'arena-rejoined')
  })

  it('does not draw on its canvas in tests that skip rendering', async () => {
    const pixel = await ada.evaluate(() => {
      const context = document.querySelector<HTMLCanvasElement>('#scene canvas')?.getContext('2d')
      context?.putImageData(new ImageData(Uint8ClampedArray.of(255, 0, 255, 255), 1), 0, 0)
      const read = () => [...(context?.getImageData(0, 0, 1, 1).data ?? [])]
      return new Promise(requestAnimationFrame).then(read)
    })
    expect(pixel).toEqual([255, 0, 255, 255])
  })

  it.each([
    ['a canvas', 'without a GPU', ''],
    ['WebGL', 'with a GPU', PRETEND_GPU],
  ])("draws a fighter in its player's colour with %s on a machine %s", async (expected, _machine, script) => {
    await bob.addInitScript({ content: script })
    await bob.goto(example.url)
    await waitForFighters(bob, ['Bob'])
    // The gun must not cover the left side.
    await bob.mouse.move(799, 300)
    const { renderer, rgb } = await drawnBody(bob, 'Bob')
    expect(renderer).toBe(expected)
    const scores = await bob.evaluate(() => window.__arena.scores())
    const color = playerColor(scores.find(({ name }) => name === 'Bob')?.color ?? Number.NaN)
    // The body is shaded, so only the proportions of red, green and blue are compared.
    const proportions = (channels: number[]) => channels.map((channel) => channel / Math.hypot(...channels))
    const wanted = proportions([color >> 16, (color >> 8) & 255, color & 255])
    for (const [i, drawn] of proportions(rgb).entries()) expect(Math.abs(drawn - (wanted[i] ?? 0))).toBeLessThan(0.1)
  })

  it('fills a large window with a smaller canvas on a machine without a GPU', async () => {
    await ada.setViewportSize({ width: 1920, height: 1080 })
    const canvas = ada.locator('#scene canvas')
    await expect.poll(() => canvas.boundingBox()).toMatchObject({ width: 1920, height: 1080 })
    expect(await canvas.getAttribute('width')).toBe('1280')
  })

  it('stops on Ctrl-C with exit code 0, and tells the players why', async () => {
    // The clients soon try to join again, which replaces the note. So watch from before the server has exited.
    const notes = [ada, bob].map((page) =>
      page.waitForFunction(
        () => document.querySelector('.note')?.textContent?.includes('The server has stopped.'),
        undefined,
        PATIENCE,
      ),
    )
    const [code] = await Promise.all([example.stop(), ...notes])
    expect(code).toBe(0)
    await keepScreenshot(ada, 'arena-lost')
  })
})
