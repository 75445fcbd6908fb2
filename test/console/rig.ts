/** A starter that runs as authors run it, with its console in Chromium, and players who join from Node. */
import type { Browser, BrowserContext, Page } from 'playwright-core'
import type { Game, Shape } from 'tickmesh'
import { type JoinOptions, join, type Room } from 'tickmesh/client'
import { afterAll, afterEach, beforeAll, beforeEach, expect, onTestFinished, vi } from 'vitest'
import { game as quest } from '../../examples/starters/quest/src/game.ts'
import { game as strike } from '../../examples/starters/strike/src/game.ts'
import { launchChromium } from '../../scripts/rigs/launch-chromium.ts'
import { type Running, SampleProject } from '../../tickmesh/test/cli/sample-project.ts'
import { type PostgresProcess, startPostgres } from '../stores/postgres-process.ts'

export type Starter = 'quest' | 'strike'
export type Way = 'one server' | 'two shards' | 'two shards on PostgreSQL' | 'dev'

/** The record names the first token `ann`. */
export const TOKENS = { change: 'a-token-that-may-change', read: 'a-token-that-only-reads' }
/** A player's name with markup, and a character that reverses the writing direction. */
const NAME = '<i>Eve</i>\u202eabc'
/** Saving a character's name removes the invisible character. */
export const SHOWN_NAME = /<i>Eve<\/i>(\[U\+202E\])?abc/
export const CHAT = '<img src=x onerror=alert(1)>\u2067\u202eolleh'
export const SHOWN_CHAT = '<img src=x onerror=alert(1)>[U+2067][U+202E]olleh'

const DESKTOP = { width: 1280, height: 900 }
export const PHONE = { width: 390, height: 800 }
const PATIENCE = { timeout: 60_000, interval: 200 }
const OUTPUT = new URL('../../test-output/console/', import.meta.url)

/**
 * Make it in a `describe`. Its tests share the server, so each uses rooms of its own. After each test, the rig checks
 * that no page has reported an error, and that users' texts have stayed text.
 */
export class ConsoleRig {
  readonly starter: Starter
  readonly way: Way
  /** Of the console's page. */
  address = ''
  #gameUrl = ''
  #parts: { project?: SampleProject; command?: Running; browser?: Browser; postgres?: PostgresProcess } = {}
  #contexts: BrowserContext[] = []
  #problems: string[] = []

  constructor(starter: Starter, way: Way) {
    this.starter = starter
    this.way = way
    beforeAll(() => this.#start(), 150_000)
    beforeEach(({ onTestFailed }) => {
      const from = this.log().length
      onTestFailed(() => void process.stderr.write(this.log().slice(from).slice(-3_000)))
    })
    afterEach(({ task }) => this.#closePages(task.result?.state === 'fail'))
    afterAll(async () => {
      await this.#parts.browser?.close()
      await this.#parts.project?.remove()
      await this.#parts.postgres?.end()
    })
  }

  /** The starter's folder, in which `run` starts more commands. */
  get project(): SampleProject {
    if (this.#parts.project === undefined) throw new Error('The rig has not started. Use it inside of a test.')
    return this.#parts.project
  }

  /** The name under which the audit log has the actions. */
  get operator(): string {
    return this.way === 'dev' ? 'author' : 'ann'
  }

  /** The server's database, for `visitStore`. */
  get database(): string {
    const { postgres } = this.#parts
    return postgres ? `postgres://admin@127.0.0.1:${postgres.port}/postgres` : `${this.project.folder}/data/tickmesh.db`
  }

  /** All that the server has printed. */
  log(): string {
    return this.#parts.command?.text() ?? ''
  }

  /** Opens the console at an address such as `rooms/main`, signed in. Under `dev`, no token is needed. */
  async open(path = '', token = this.way === 'dev' ? '' : TOKENS.change): Promise<Page> {
    const context = await this.#parts.browser?.newContext({ viewport: DESKTOP })
    if (context === undefined) throw new Error('The rig has not started. Use it inside of a test.')
    this.#contexts.push(context)
    context.setDefaultTimeout(15_000)
    const page = await context.newPage()
    page.on('pageerror', (error) => this.#problems.push(error.message))
    page.on('console', (message) => {
      // Chromium also logs each refused request, which the page shows by itself.
      if (message.type() === 'error' && !message.text().startsWith('Failed to load'))
        this.#problems.push(message.text())
    })
    await page.goto(`${this.address}#/${path}`)
    if (token === '') return page
    // A shard shows its own machine the cluster's tables without a token.
    if (this.way.startsWith('two shards')) await page.getByRole('button', { name: 'Sign in for rooms' }).click()
    await page.getByLabel('Token').fill(token)
    await page.keyboard.press('Enter')
    await page.locator('nav').waitFor()
    return page
  }

  /** Calls an action without the page. */
  async call<Answer>(name: string, args: object = {}): Promise<Answer> {
    const token = this.way === 'dev' ? {} : { Authorization: `Bearer ${TOKENS.change}` }
    const headers = { 'Content-Type': 'application/json', ...token }
    const answer = await fetch(`${this.address}/api/${name}`, { method: 'POST', headers, body: JSON.stringify(args) })
    if (!answer.ok) throw new Error(`${name} answered ${answer.status}: ${await answer.text()}`)
    return answer.json()
  }

  /** A player of the running starter, until the test ends. The same `guest` is the same account. */
  join(room: string, name = NAME, guest?: string) {
    const options = { options: { name }, ...(guest === undefined ? {} : { guest: guest.padEnd(16, '.') }) }
    return this.starter === 'quest' ? this.joinAs(quest, room, options) : this.joinAs(strike, room, options)
  }

  /** The same, for a test that needs the types of one starter, or other options. */
  async joinAs<S extends Shape>(game: Game<S>, room: string, options: JoinOptions<S> = {}): Promise<Room<S>> {
    const player = await join(game, this.#gameUrl, { room, link: 'websocket', options: { name: NAME }, ...options })
    onTestFinished(() => void player.leave())
    return player
  }

  /** Saves pictures for a light desktop and a dark phone in test-output/console, and checks that the phone's fits. */
  async shoot(page: Page, name: string): Promise<void> {
    const file = `${this.starter}-${this.way}-${name}`.replaceAll(' ', '-')
    const save = (screen: string) =>
      page.screenshot({ path: new URL(`${file}-${screen}.png`, OUTPUT).pathname, fullPage: true })
    const before = page.viewportSize() ?? DESKTOP
    await page.setViewportSize(DESKTOP)
    await save('desktop')
    await page.emulateMedia({ colorScheme: 'dark' })
    await page.setViewportSize(PHONE)
    await save('phone')
    expect(await page.evaluate(() => document.documentElement.scrollWidth), 'the width on a phone').toBe(PHONE.width)
    await page.emulateMedia({ colorScheme: 'light' })
    await page.setViewportSize(before)
    await expectOnlyText(page)
  }

  async #start(): Promise<void> {
    const source = new URL(`../../examples/starters/${this.starter}`, import.meta.url)
    const project = new SampleProject(source, ['three', 'navcat'])
    this.#parts.project = project
    // `nameOf` removes the characters that these tests are about. Other games do not use it.
    project.change('src/server.ts', 'nameOf(player,', 'Object(player.options).name || nameOf(player,')
    if (this.starter === 'quest') project.change('src/server.ts', "id === 'main'", "id === 'main' || id === 'sleeper'")
    if (this.way.endsWith('PostgreSQL')) this.#parts.postgres = await startPostgres([])
    // `strike` saves nothing, so its players have accounts only with this setting.
    Object.assign(project.variables, { TICKMESH_DATABASE: this.database, LOG_LEVEL: 'info' })
    if (this.way === 'dev') await this.#startDev(project)
    else await this.#startBuilt(project)
    this.#parts.browser = await launchChromium()
  }

  async #startDev(project: SampleProject): Promise<void> {
    const command = project.run('dev', '--port=0', '--host=127.0.0.1')
    this.#parts.command = command
    const [, origin = ''] = await command.prints(/Console: +(\S+)\/dashboard/)
    this.#isAt(origin)
  }

  async #startBuilt(project: SampleProject): Promise<void> {
    const build = project.run('build')
    expect(await build.exited, build.text()).toBe(0)
    const command = project.run(
      'start',
      '--port=0',
      '--host=127.0.0.1',
      `--console-change-tokens=ann:${TOKENS.change}`,
      `--console-read-tokens=bob:${TOKENS.read}`,
      // A live migration would empty the replay buffer that a test looks at.
      ...(this.way.startsWith('two shards') ? ['--shards=2', '--no-rebalance'] : []),
    )
    this.#parts.command = command
    const [, page = ''] = await command.prints(/The game is at (\S+)/)
    const { origin } = new URL(page)
    this.#isAt(origin)
    await vi.waitUntil(async () => (await fetch(`${origin}/readyz`)).ok, PATIENCE)
  }

  #isAt(origin: string): void {
    this.address = `${origin}/dashboard`
    this.#gameUrl = `${origin.replace('http', 'ws')}/tickmesh`
  }

  async #closePages(hasFailed: boolean): Promise<void> {
    const contexts = this.#contexts.splice(0)
    try {
      for (const page of contexts.flatMap((context) => context.pages())) {
        if (hasFailed)
          await page.screenshot({ path: new URL(`failed-${this.starter}.png`, OUTPUT).pathname, fullPage: true })
        await expectOnlyText(page)
      }
    } finally {
      await Promise.all(contexts.map((context) => context.close()))
      expect(this.#problems.splice(0)).toEqual([])
    }
  }
}

/** Neither the markup of `NAME` and `CHAT`, nor their characters of direction, may be in the page. */
async function expectOnlyText(page: Page): Promise<void> {
  expect(await page.locator('i:text("Eve"), img[src="x"]').count(), 'elements that players have made').toBe(0)
  const shown = (await page.locator('body').textContent()) ?? ''
  expect(shown.match(/.{0,40}[\u202a-\u202e\u2066-\u2069]/g), 'texts that have not gone through text()').toBeNull()
}
