/** The controls in Chromium, on a page with a strict security policy, on a phone and with keyboard and mouse. */
import { createServer, type Server } from 'node:http'
import type { AddressInfo } from 'node:net'
import { fileURLToPath } from 'node:url'
import type { Browser, BrowserContext, CDPSession, Frame, Page } from 'playwright-core'
import { build, defaultClientConditions, type Rolldown } from 'vite'
import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest'
import { keepScreenshot } from '../../examples/arena/test/browser.ts'
import { launchHeadlessShell } from '../../scripts/rigs/launch-headless-shell.ts'
import type { ControlsPage } from './controls-page.ts'

const POLICY = "default-src 'none'; script-src 'self'; style-src 'self'; frame-src 'self'"
/** A long page, with a style that would spoil the touch buttons if it reached them. */
const STYLE = `
body { margin: 0; height: 3000px; background: linear-gradient(#2f7040, #17341f) }
button { width: 100%; border-radius: 0; background: red }
#list { position: fixed; top: 90px; left: 0; width: 120px; height: 80px; overflow: auto }
#list p { height: 400px }
`
const HTML = `<!doctype html><meta name="viewport" content="width=device-width,viewport-fit=cover">
<link rel="stylesheet" href="/page.css"><body>
<input id="chat" aria-label="Chat"><button id="menu">Menu</button><div id="list"><p>A long list</p></div>
<script type="module" src="/page.js"></script>`

let browser: Browser
let server: Server
let context: BrowserContext | undefined

async function bundle(): Promise<string> {
  const result = (await build({
    configFile: false,
    logLevel: 'error',
    resolve: { conditions: ['source', ...defaultClientConditions] },
    build: {
      write: false,
      modulePreload: false,
      rolldownOptions: { input: fileURLToPath(new URL('controls-page.ts', import.meta.url)) },
    },
  })) as Rolldown.RolldownOutput
  return result.output[0].code
}

async function open(options: Parameters<Browser['newContext']>[0] = {}): Promise<Page> {
  context = await browser.newContext(options)
  const page = await context.newPage()
  await page.goto(`http://localhost:${(server.address() as AddressInfo).port}/`)
  await page.waitForFunction(() => 'page' in window)
  return page
}

const phone = { viewport: { width: 390, height: 844 }, hasTouch: true, isMobile: true }
const read = (page: Page) =>
  page.evaluate(() => {
    const { input, pressed } = (window as unknown as { page: ControlsPage }).page
    const held = (['kick', 'dash', 'horn', 'jump'] as const).filter((name) => input.held(name))
    const { aimsWith } = input
    return { move: { ...input.move }, aim: { ...input.aim }, pointer: { ...input.pointer }, aimsWith, held, pressed }
  })

/** Fingers on a touch screen. */
class Fingers {
  readonly #session: CDPSession
  constructor(session: CDPSession) {
    this.#session = session
  }
  async #send(type: 'touchStart' | 'touchMove' | 'touchEnd', id: number, x: number, y: number): Promise<void> {
    await this.#session.send('Input.dispatchTouchEvent', { type, touchPoints: [{ id, x, y }] })
  }
  down = (id: number, x: number, y: number) => this.#send('touchStart', id, x, y)
  move = (id: number, x: number, y: number) => this.#send('touchMove', id, x, y)
  up = (id: number) => this.#send('touchEnd', id, 0, 0)
}
const fingersOn = async (page: Page) => new Fingers(await page.context().newCDPSession(page))

async function centreOf(page: Page, label: string): Promise<readonly [x: number, y: number]> {
  const box = await page.getByRole('button', { name: label, exact: true }).boundingBox()
  if (box === null) throw new Error(`The button ${label} is not on the page.`)
  return [box.x + box.width / 2, box.y + box.height / 2]
}

beforeAll(async () => {
  const code = await bundle()
  const files: Readonly<Record<string, readonly [type: string, text: string]>> = {
    '/page.css': ['text/css', STYLE],
    '/page.js': ['text/javascript', code],
    '/framed': ['text/html', '<iframe src="/" width="700" height="500" sandbox="allow-scripts allow-same-origin">'],
  }
  server = createServer((request, response) => {
    const [type, text] = files[request.url ?? ''] ?? ['text/html', HTML]
    response.writeHead(200, { 'content-type': type, 'content-security-policy': POLICY }).end(text)
  }).listen(0, 'localhost')
  browser = await launchHeadlessShell()
})

afterEach(async () => {
  await context?.close()
})

afterAll(async () => {
  await browser?.close()
  server?.close()
})

describe('keyboard and mouse', () => {
  it('steer and press, and do not scroll the page', async () => {
    const page = await open()
    await page.keyboard.down('w')
    await page.keyboard.down('ArrowRight')
    await page.keyboard.down('Space')
    const now = await read(page)
    expect(now).toMatchObject({ held: ['kick'], pressed: ['kick'] })
    expect(now.move.x).toBeCloseTo(Math.SQRT1_2)
    expect(now.move.y).toBeCloseTo(-Math.SQRT1_2)
    await page.keyboard.up('w')
    await page.keyboard.up('Space')
    expect(await read(page)).toMatchObject({ move: { x: 1, y: 0 }, held: [], pressed: ['kick'] })
    expect(await page.evaluate(() => scrollY)).toBe(0)
    expect(await page.getByRole('button', { name: 'Kick' }).isVisible()).toBe(false)
  })

  it('leave text fields and menus alone', async () => {
    const page = await open()
    await page.locator('#chat').focus()
    await page.keyboard.type('wasd h')
    expect(await page.locator('#chat').inputValue()).toBe('wasd h')
    await page.locator('#menu').click()
    expect(await read(page)).toMatchObject({ move: { x: 0, y: 0 }, held: [], pressed: [] })
  })

  it('a button of the page that was clicked is not clicked again by Space, but one reached by Tab is', async () => {
    const page = await open()
    await page.evaluate(() => {
      const menu = document.querySelector('#menu')
      menu?.addEventListener('click', () => menu.setAttribute('clicks', `${Number(menu.getAttribute('clicks')) + 1}`))
    })
    const clicks = () => page.locator('#menu').getAttribute('clicks')
    await page.locator('#menu').click()
    await page.keyboard.press('Space')
    expect(await clicks()).toBe('1')
    expect(await read(page)).toMatchObject({ pressed: ['kick'] })
    await page.locator('#chat').focus()
    await page.keyboard.press('Tab')
    await page.keyboard.press('Space')
    expect(await clicks()).toBe('2')
    expect(await read(page)).toMatchObject({ pressed: ['kick'] })
  })

  it('report the pointer and both mouse buttons', async () => {
    const page = await open()
    await page.mouse.move(300, 200)
    await page.mouse.down()
    await page.mouse.down({ button: 'right' })
    expect(await read(page)).toMatchObject({
      pointer: { x: 300, y: 200 },
      held: ['kick', 'dash'],
      pressed: ['kick', 'dash'],
    })
    await page.mouse.up()
    expect((await read(page)).held).toEqual(['dash'])
    await page.mouse.up({ button: 'right' })
    expect((await read(page)).held).toEqual([])
  })

  it('know where the mouse rests after a menu above the game has closed', async () => {
    const page = await open()
    await page.evaluate(() => {
      const { page } = window as unknown as { page: ControlsPage }
      page.input.close()
      const menu = document.body.appendChild(document.createElement('dialog'))
      menu.textContent = 'Play'
      menu.onclick = () => {
        page.input = page.open({})
        menu.close()
      }
      menu.showModal()
    })
    const box = await page.locator('dialog').boundingBox()
    const at = { x: (box?.x ?? 0) + 5, y: (box?.y ?? 0) + 5 }
    await page.mouse.click(at.x, at.y)
    await expect.poll(async () => (await read(page)).pointer).toMatchObject(at)
  })

  it('are released when the menu of the browser opens, but not by a right click that is meant for the game', async () => {
    const page = await open()
    await page.keyboard.down('w')
    await page.mouse.click(300, 200, { button: 'right' })
    expect((await read(page)).move.y).toBe(-1)
    await page.evaluate(() => dispatchEvent(new MouseEvent('contextmenu', { button: 2 })))
    expect((await read(page)).move.y).toBe(0)
  })

  it('are released when the page loses the focus', async () => {
    const page = await open()
    await page.keyboard.down('w')
    await page.keyboard.down('Space')
    await page.evaluate(() => dispatchEvent(new Event('blur')))
    expect(await read(page)).toMatchObject({ move: { x: 0, y: 0 }, held: [] })
  })
})

describe('nothing that is meant for the game is ignored', () => {
  const add = (page: Page, html: string) =>
    page.evaluate((html) => document.querySelector('#menu')?.insertAdjacentHTML('afterend', html), html)

  it('each mouse button counts while others are held, in any order', async () => {
    const page = await open()
    await page.mouse.move(300, 200)
    await page.mouse.down({ button: 'middle' })
    await page.mouse.down({ button: 'right' })
    for (let shot = 0; shot < 2; shot++) {
      await page.mouse.down()
      await page.mouse.up()
    }
    // The first read has the taps.
    await read(page)
    expect(await read(page)).toMatchObject({ held: ['dash'], pressed: ['dash', 'kick', 'kick'] })
  })

  it('a mouse button that went down on a menu is not pressed by a later one', async () => {
    const page = await open()
    await page.locator('#menu').hover()
    await page.mouse.down()
    await page.mouse.move(300, 200)
    await page.mouse.down({ button: 'right' })
    expect((await read(page)).pressed).toEqual(['dash'])
  })

  it('keys play after a click on any control that takes no text, and do not change that control', async () => {
    const page = await open()
    await add(
      page,
      '<input id="a" type="checkbox"><input id="b" type="range"><label id="c"><input type="radio">x</label><input id="d" readonly>',
    )
    const values = () => page.$$eval('input', (all) => all.map(({ value, checked }) => [value, checked]))
    for (const id of ['#a', '#b', '#c', '#d']) {
      await page.locator(id).click()
      const before = await values()
      for (const key of ['d', 'ArrowRight']) {
        await page.keyboard.down(key)
        expect((await read(page)).move.x, `${key} after ${id}`).toBe(1)
        await page.keyboard.up(key)
      }
      await page.keyboard.press('Space')
      expect(await values()).toEqual(before)
    }
    expect((await read(page)).pressed).toEqual(['kick', 'kick', 'kick', 'kick'])
  })

  it('a slider that was reached by Tab keeps its arrows, and leaves the letters to the game', async () => {
    const page = await open()
    await add(page, '<input id="volume" type="range" value="5">')
    await page.locator('#menu').focus()
    await page.keyboard.press('Tab')
    await page.keyboard.down('ArrowRight')
    await page.keyboard.down('w')
    expect([await page.locator('#volume').inputValue(), (await read(page)).move]).toEqual(['6', { x: 0, y: -1 }])
  })

  it('a game in a dialog gets clicks and Space', async () => {
    const page = await open()
    await add(page, '<dialog><div id="game">The game</div></dialog>')
    await page.evaluate(() => {
      const { page } = window as unknown as { page: ControlsPage }
      page.input.close()
      page.input = page.open({ element: document.querySelector('#game') as HTMLElement })
      document.querySelector('dialog')?.showModal()
    })
    await page.keyboard.press('Space')
    await page.locator('#game').click()
    expect((await read(page)).pressed).toEqual(['kick', 'kick'])
  })

  it('Ctrl takes keys from the game only if it is no key of the game', async () => {
    const page = await open()
    await page.keyboard.down('Control')
    await page.keyboard.down('s')
    expect((await read(page)).move.y).toBe(0)
    await page.keyboard.up('s')
    await page.keyboard.up('Control')
    await page.evaluate(() => {
      const { page } = window as unknown as { page: ControlsPage }
      page.input.close()
      page.input = page.open({ keys: { left: ['ControlLeft'] } })
    })
    await page.keyboard.down('Control')
    await page.keyboard.press('h')
    expect((await read(page)).pressed).toEqual(['horn'])
  })

  it('a French keyboard steers with ZQSD, also while AltGr is held', async () => {
    const page = await open()
    await page.evaluate(() => {
      dispatchEvent(new KeyboardEvent('keydown', { code: 'KeyW', key: 'z' }))
      const withAltGr = { ctrlKey: true, altKey: true, modifierAltGraph: true }
      dispatchEvent(new KeyboardEvent('keydown', { code: 'KeyA', key: 'q', ...withAltGr }))
    })
    expect(Object.values((await read(page)).move).map(Math.sign)).toEqual([-1, -1])
  })

  it('a key that is still down when the focus returns is held again, but not pressed again', async () => {
    const page = await open()
    for (const key of ['w', 'h']) await page.keyboard.down(key)
    await page.evaluate(() => dispatchEvent(new Event('blur')))
    // A second `down` is the keyboard's repetition.
    for (const key of ['w', 'h']) await page.keyboard.down(key)
    expect(await read(page)).toMatchObject({ move: { x: 0, y: -1 }, held: ['horn'], pressed: ['horn'] })
  })

  it('a key is released in a chat that keeps its events to itself', async () => {
    const page = await open()
    await page.evaluate(() => document.querySelector('#chat')?.addEventListener('keyup', (up) => up.stopPropagation()))
    await page.keyboard.down('w')
    await page.locator('#chat').focus()
    await page.keyboard.up('w')
    expect((await read(page)).move.y).toBe(0)
  })

  it('a second finger taps while the first is down', async () => {
    const page = await open(phone)
    await page.evaluate(() => {
      const { page } = window as unknown as { page: ControlsPage }
      page.input.close()
      page.input = page.open({}, 'tap')
    })
    const fingers = await fingersOn(page)
    await fingers.down(0, 300, 300)
    await fingers.down(1, 300, 400)
    await fingers.up(1)
    expect(await read(page)).toMatchObject({ held: ['kick'], pressed: ['kick', 'kick'] })
  })

  it('each player reads its own gamepad, also when the other one is unplugged or comes back', async () => {
    const page = await open()
    const seen = await page.evaluate(async () => {
      const { open } = (window as unknown as { page: ControlsPage }).page
      const inputs = ([0, 1, false] as const).map((gamepadIndex) => open({ gamepadIndex }))
      const [left, right] = [-1, 1].map((x, index) => ({
        index,
        mapping: 'standard',
        axes: [x, 0],
        buttons: [{ pressed: x > 0 }],
      }))
      const seen: string[] = []
      for (const pads of [
        [left, right],
        [null, right],
        [left, null],
      ]) {
        navigator.getGamepads = () => pads as unknown as Gamepad[]
        dispatchEvent(new Event('gamepadconnected'))
        await new Promise(requestAnimationFrame)
        seen.push(inputs.map((input) => `${input.move.x}${input.held('kick') ? ' kick' : ''}`).join())
      }
      return seen
    })
    expect(seen).toEqual(['-1,1 kick,0', '0,1 kick,0', '-1,0,0'])
  })

  it.each(['standard', ''])(
    'a gamepad with the mapping "%s" plays, and lets go when it is unplugged',
    async (mapping) => {
      const page = await open()
      const plug = (axes: number[] | undefined, pressed = false) =>
        page.evaluate(
          async ({ axes, pressed, mapping }) => {
            const pad = axes && { index: 0, id: 'pad', connected: true, mapping, axes, buttons: [{ pressed }] }
            navigator.getGamepads = () => [(pad ?? null) as Gamepad | null]
            if (pad) dispatchEvent(new Event('gamepadconnected'))
            for (let frame = 0; frame < 2; frame++) await new Promise(requestAnimationFrame)
          },
          { axes, pressed, mapping },
        )
      // Pedals rest at an end of their axis, so an unknown device steers only after its stick was in the middle.
      await plug([-1, -1, 0, 0])
      expect((await read(page)).move.x < 0).toBe(mapping === 'standard')
      await plug([0, 0, 0, 0])
      await plug([1, 0, 0, 0], true)
      expect(await read(page)).toMatchObject({ move: { x: 1, y: 0 }, held: ['kick'], pressed: ['kick'] })
      await plug(undefined)
      expect(await read(page)).toMatchObject({ move: { x: 0, y: 0 }, held: [] })
    },
  )
})

describe('mouse look', () => {
  type Globals = { page: ControlsPage }
  const openLook = async (page: Page | Frame) => page.evaluate(() => (window as unknown as Globals).page.openLook())
  const looks = (page: Page | Frame) =>
    page.evaluate(async () => {
      for (let frame = 0; frame < 2; frame++) await new Promise(requestAnimationFrame)
      const { look, pressed, offScreen } = (window as unknown as Globals).page
      const { yaw, pitch, locked, needsClick } = look
      return { yaw, pitch, locked, needsClick, pressed, offScreen: Math.max(...offScreen.map(Math.abs)) }
    })
  const set = (page: Page, values: object) =>
    page.evaluate((values) => void Object.assign((window as unknown as Globals).page.look, values), values)
  /** Playwright has no relative movement, so the page gets the event that a locked mouse causes. */
  const moveBy = (page: Page, movementX: number, movementY: number) =>
    page.evaluate(
      (by) => void dispatchEvent(new PointerEvent('pointermove', { pointerType: 'mouse', button: -1, ...by })),
      { movementX, movementY },
    )
  async function openLocked(): Promise<Page> {
    const page = await open()
    await openLook(page)
    await page.mouse.move(300, 200)
    await moveBy(page, 50, 50)
    expect(await looks(page)).toMatchObject({ yaw: 0, locked: false, needsClick: true })
    await page.mouse.down()
    await page.mouse.up()
    await expect.poll(() => looks(page)).toMatchObject({ locked: true, needsClick: false, pressed: [] })
    await set(page, { yaw: 0, pitch: 0 })
    return page
  }

  it('takes the lock with a click that is no shot, turns, and keeps to its limits', async () => {
    const page = await openLocked()
    await moveBy(page, 100, -50)
    expect(await looks(page)).toMatchObject({ yaw: expect.closeTo(-0.2), pitch: expect.closeTo(0.1) })
    await set(page, { yaw: 3, sensitivity: 2, invertY: true, maxPitch: 1 })
    await moveBy(page, -100, -9000)
    expect(await looks(page)).toMatchObject({ yaw: expect.closeTo(3.4 - 2 * Math.PI), pitch: -1 })
    await expect(set(page, { yaw: Number.NaN })).rejects.toThrow('look.yaw cannot be the number NaN')
    await page.mouse.down()
    expect((await looks(page)).pressed).toEqual(['kick'])
  })

  it('gives shots and ticks the aim that the screen shows, though the mouse has moved since', async () => {
    const page = await openLocked()
    await page.evaluate(async () => {
      const { page } = window as unknown as Globals
      await new Promise(requestAnimationFrame)
      page.offScreen.length = 0
      const send = (type: string, more: PointerEventInit) =>
        document.body.dispatchEvent(new PointerEvent(type, { pointerType: 'mouse', bubbles: true, ...more }))
      for (let shot = 0; shot < 20; shot++) {
        await new Promise((resolve) => setTimeout(resolve, 7))
        send('pointermove', { button: -1, movementX: 10 })
        send('pointerdown', { button: 0, buttons: 1 })
        send('pointerup', { button: 0 })
      }
    })
    const { yaw, pressed, offScreen } = await looks(page)
    expect([yaw, pressed.length, offScreen]).toEqual([expect.closeTo(-0.4), 20, 0])
  })

  it('waits for the next click when the lock has ended, also if the browser refuses one', async () => {
    const page = await openLocked()
    await page.evaluate(() => {
      document.exitPointerLock()
      // As for a second after Escape.
      const root = document.documentElement
      root.requestPointerLock = () => {
        Reflect.deleteProperty(root, 'requestPointerLock')
        return Promise.reject(new DOMException('too soon', 'SecurityError'))
      }
    })
    await expect.poll(() => looks(page)).toMatchObject({ locked: false, needsClick: true })
    await page.mouse.click(300, 200)
    await page.locator('#menu').click()
    expect(await looks(page)).toMatchObject({ locked: false, needsClick: true })
    await page.mouse.click(300, 200)
    await expect.poll(() => looks(page)).toMatchObject({ locked: true, pressed: [] })
  })

  it('turns by dragging in an iframe that may not lock the mouse, where clicks are shots', async () => {
    const page = await open()
    const warnings: string[] = []
    page.on('console', (line) => line.type() === 'warning' && warnings.push(line.text()))
    await page.goto(`${page.url()}framed`)
    const [, frame = page.mainFrame()] = page.frames()
    await openLook(frame)
    await page.mouse.click(300, 300)
    await expect.poll(() => looks(frame)).toMatchObject({ locked: false, needsClick: false, pressed: [] })
    await page.mouse.down()
    await page.mouse.move(400, 300)
    await page.mouse.up()
    await page.mouse.move(500, 300)
    expect(await looks(frame)).toMatchObject({ yaw: expect.closeTo(-0.6), pressed: ['kick'] })
    expect(warnings.filter((line) => line.includes('allow-pointer-lock'))).toHaveLength(1)
  })

  it('turns by a finger on the right half or on a button, while another one walks', async () => {
    const page = await open(phone)
    await openLook(page)
    const fingers = await fingersOn(page)
    await fingers.down(0, 90, 600)
    await fingers.move(0, 90, 500)
    await fingers.down(1, 300, 300)
    await fingers.move(1, 250, 250)
    await fingers.up(1)
    const turned = { yaw: expect.closeTo(0.3), pitch: expect.closeTo(0.3) }
    expect(await looks(page)).toMatchObject({ ...turned, needsClick: false, pressed: [] })
    const [x, y] = await centreOf(page, 'Kick')
    await fingers.down(1, x, y)
    await fingers.move(1, x - 50, y)
    expect(await looks(page)).toMatchObject({ yaw: expect.closeTo(0.6), pressed: ['kick'] })
    expect(await read(page)).toMatchObject({ move: { y: expect.closeTo(-1) }, held: ['kick'] })
  })

  it('turns by a stick in every display frame, and its shots have the aim of the screen', async () => {
    const page = await open()
    const drawn = await page.evaluate(async () => {
      // The stick is pulled before the controls have their first frame.
      ;(window as unknown as Globals).page.openLook()
      const pad = { index: 0, id: 'pad', mapping: 'standard', axes: [0, 0, 0.5, 0], buttons: [{ pressed: false }] }
      navigator.getGamepads = () => [pad as unknown as Gamepad]
      for (let frame = 0; frame < 12; frame++) {
        await new Promise(requestAnimationFrame)
        pad.buttons = [{ pressed: frame % 4 === 2 }]
      }
      return (window as unknown as Globals).page.drawn.slice(-10)
    })
    expect(drawn.slice(1).filter((yaw, n) => yaw < (drawn[n] ?? 0))).toHaveLength(9)
    expect(await looks(page)).toMatchObject({ needsClick: false, pressed: ['kick', 'kick', 'kick'], offScreen: 0 })
  })

  it('renders a React component again, and gives the mouse back but keeps the direction when it is off', async () => {
    const page = await open()
    const show = (isOn: boolean) => page.evaluate((isOn) => (window as unknown as Globals).page.showEyes(isOn), isOn)
    await show(true)
    await page.getByText('Click to play').waitFor()
    await page.mouse.click(300, 300)
    await page.getByText('locked: true').waitFor()
    await set(page, { yaw: 1 })
    await show(false)
    await page.getByText('locked: false').waitFor()
    await page.waitForFunction(() => document.pointerLockElement === null)
    await show(true)
    expect(await looks(page)).toMatchObject({ yaw: 1, needsClick: true })
  })
})

describe('a touch screen', () => {
  it('has a stick and buttons for several fingers at once', async () => {
    const page = await open(phone)
    const fingers = await fingersOn(page)
    await fingers.down(0, 90, 600)
    await fingers.move(0, 90, 500)
    await fingers.down(1, ...(await centreOf(page, 'Kick')))
    await fingers.down(2, ...(await centreOf(page, 'Horn')))
    const now = await read(page)
    expect(now.move.x).toBeCloseTo(0)
    expect(now.move.y).toBeCloseTo(-1)
    expect(now).toMatchObject({ held: ['kick', 'horn'], pressed: ['kick', 'horn'] })
    await keepScreenshot(page, 'controls-portrait')
    await fingers.up(1)
    await fingers.up(0)
    expect(await read(page)).toMatchObject({ move: { x: 0, y: 0 }, held: ['horn'] })
    expect(await page.evaluate(() => [scrollY, visualViewport?.scale])).toEqual([0, 1])
  })

  it('can have a second stick to aim', async () => {
    const page = await open({ ...phone, viewport: { width: 844, height: 390 } })
    await page.evaluate(() => {
      const { page } = window as unknown as { page: ControlsPage }
      page.input.close()
      page.input = page.open({ stick: 'both' })
    })
    expect((await read(page)).aimsWith).toBe('stick')
    await page.mouse.move(400, 200)
    expect((await read(page)).aimsWith).toBe('pointer')
    const fingers = await fingersOn(page)
    await fingers.down(0, 100, 250)
    await fingers.down(1, 600, 200)
    await fingers.move(1, 700, 200)
    const { aim, aimsWith, move } = await read(page)
    expect(aimsWith).toBe('stick')
    expect([move.x, move.y, aim.x, aim.y].map(Math.round)).toEqual([0, 0, 1, 0])
    await keepScreenshot(page, 'controls-landscape')
  })

  it('still scrolls a list in the page', async () => {
    const page = await open(phone)
    const fingers = await fingersOn(page)
    await fingers.down(0, 60, 160)
    for (let y = 150; y > 95; y -= 5) await fingers.move(0, 60, y)
    await fingers.up(0)
    await expect.poll(() => page.evaluate(() => document.querySelector('#list')?.scrollTop)).toBeGreaterThan(10)
    expect((await read(page)).move).toEqual({ x: 0, y: 0 })
  })

  it('counts as a gesture, after which the browser plays sounds', async () => {
    const page = await open(phone)
    // Playwright's own calls count as gestures, so the page begins anew and gets none.
    const session = await page.context().newCDPSession(page)
    await page.reload()
    const isActive = async () => {
      const expression = 'navigator.userActivation.hasBeenActive'
      return (await session.send('Runtime.evaluate', { expression, userGesture: false })).result.value
    }
    expect(await isActive()).toBe(false)
    const fingers = new Fingers(session)
    await fingers.down(0, 90, 600)
    await fingers.up(0)
    await expect.poll(isActive).toBe(true)
  })

  it('can belong to a React component', async () => {
    const page = await open(phone)
    const show = (isOn: boolean) =>
      page.evaluate((isOn) => {
        const { page } = window as unknown as { page: ControlsPage }
        page.input.close()
        page.showHands(isOn)
      }, isOn)
    await show(true)
    await page.getByRole('button', { name: 'Wave' }).tap()
    expect((await read(page)).pressed).toEqual(['wave'])
    await show(false)
    await page.getByText('no hands').waitFor()
    expect(await page.getByRole('button').allTextContents()).toEqual(['Menu'])
  })

  it('shows nothing more after close()', async () => {
    const page = await open(phone)
    await page.evaluate(() => (window as unknown as { page: ControlsPage }).page.input.close())
    expect(await page.getByRole('button').allTextContents()).toEqual(['Menu'])
  })
})
