/** A player in Chromium plays on while the shard of the match is killed, and while another shard is drained. */
import type { Browser, Page } from 'playwright-core'
import { expect, it, onTestFinished } from 'vitest'
import { launchChromium } from '../../../scripts/rigs/launch-chromium.ts'
import { shareUntilFailure } from '../../../scripts/rigs/shared-set-up.ts'
import { skipWebGl } from '../../../scripts/rigs/skip-webgl.ts'
import { ARENA, type ClusterCommand, startCluster } from '../../../tickmesh/test/supervisor/cluster-command.ts'
import { keepScreenshot } from './browser.ts'
import { favourMainThreads, watchCoreWaits } from './core-waits.ts'
import { type Moment, teleportsIn } from './teleports.ts'

const PATIENCE = { timeout: 60_000 }
/** If a page draws no frame for this long, the machine is too busy for this test. */
const STARVED_MS = 100
/** A client stands still within this time of the moment at which its shard got no core. */
const LATE_SHARD_MS = 300

interface Frame extends Moment {
  readonly viewTick: number
  readonly state: string
}

interface Watched {
  readonly moments: Frame[]
  /** Times at which the page began to wait for the server, in ms. */
  readonly stalls: number[]
  readonly states: string[]
}

interface ArenaWindow {
  readonly __arena: {
    readonly state: string
    readonly room: {
      readonly id: string
      readonly url: string
      readonly tick: number
      readonly seat: number
      readonly stats: Pick<Moment, 'serverTick' | 'corrections' | 'lastCorrection'>
      readonly debug: { readonly server: { player: Iterable<{ id: number; owner: number; x: number; y: number }> } }
      readonly connection: { readonly state: string }
      onFrame(listener: (view: object, frame: { nowMs: number; tick: number; viewTick: number }) => void): void
      onStall(listener: (stall: { kind: string }) => void): void
      onConnection(listener: (state: { state: string }) => void): void
    }
    own(): Moment['own']
    fighters(): readonly { seat: number; name: string; x: number; y: number }[]
    scores(): readonly { seat: number; name: string; kills: number; deaths: number; bot: boolean }[]
  }
  watched: Watched
}

let cluster: ClusterCommand
let browser: Browser

shareUntilFailure(
  async () => {
    cluster = await startCluster(ARENA, '--shards', '3', '--bots', '4')
    browser = skipWebGl(await launchChromium())
    await cluster.table('three with bots', (_, summary) => /^3 shards, one membership, .*\b4 players/.test(summary))
  },
  async () => {
    await browser?.close()
    cluster.order('quit')
    await cluster.exited
  },
)

async function play(name: string, room: string): Promise<Page> {
  const context = await browser.newContext({ viewport: { width: 1100, height: 720 } })
  const page = await context.newPage()
  page.on('pageerror', (error) => console.error(`${name}: ${error.stack}`))
  await page.goto(`http://localhost:${cluster.port}/?quality=low&room=${room}`)
  await page.getByLabel('Your name').fill(name)
  await page.getByRole('button', { name: 'Play' }).click()
  await page.waitForFunction(() => (window as unknown as ArenaWindow).__arena.state === 'playing', undefined, PATIENCE)
  await page.evaluate(() => {
    const here = window as unknown as ArenaWindow
    const watched: Watched = { moments: [], stalls: [], states: [] }
    here.watched = watched
    const { room } = here.__arena
    room.onFrame((_view, { nowMs, tick, viewTick }) => {
      const state = room.connection.state
      const { serverTick, corrections, lastCorrection } = room.stats
      const fighter = [...room.debug.server.player].find(({ owner }) => owner === room.seat)
      const onServer = fighter && { id: fighter.id, x: fighter.x, y: fighter.y }
      const own = here.__arena.own()
      watched.moments.push({ nowMs, tick, viewTick, own, onServer, serverTick, corrections, lastCorrection, state })
    })
    room.onStall(({ kind }) => kind === 'waiting' && watched.stalls.push(performance.now()))
    room.onConnection(({ state }) => watched.states.push(state))
  })
  return page
}

/** Returns which shard runs the page's match: 1 is the first shard. */
async function shardOf(page: Page): Promise<number> {
  const url = await page.evaluate(() => (window as unknown as ArenaWindow).__arena.room.url)
  return Number(new URL(url).port) - cluster.port + 1
}

const watchedBy = (page: Page) => page.evaluate(() => (window as unknown as ArenaWindow).watched)
const scoresOf = (page: Page) =>
  page.evaluate(() => (window as unknown as ArenaWindow).__arena.scores().map(({ seat, name }) => `${seat} ${name}`))
const killsOf = (page: Page) =>
  page.evaluate(() =>
    (window as unknown as ArenaWindow).__arena.scores().reduce((sum, { kills, deaths }) => sum + kills + deaths, 0),
  )

function expectNoTeleports(moments: readonly Frame[]): void {
  for (const [at, now] of moments.entries()) {
    const before = moments[at - 1] ?? now
    expect(now.tick).toBeGreaterThanOrEqual(before.tick)
    expect(now.viewTick).toBeGreaterThanOrEqual(before.viewTick)
  }
  expect(teleportsIn(moments)).toEqual([])
}

/** Waits until the shards have as many standby copies as matches. */
function allProtected(): Promise<unknown> {
  return cluster.table('a standby for each match', (rows) => {
    const counts = [...rows.values()].map((row) => /(\d+) +\d+ +(\d+) +[\d.,]+ ms +http/.exec(row) ?? [])
    const sum = (column: number) => counts.reduce((all, row) => all + Number(row[column]), 0)
    return sum(1) > 0 && sum(1) === sum(2)
  })
}

/**
 * Returns the shards' process ids. The browser, the bots and V8's compiler threads nearly fill two cores, so this lets
 * each shard's main thread run first.
 */
async function prioritizeShards(): Promise<number[]> {
  const rows = await cluster.table('three shards', ({ size }) => size === 3)
  const pids = [...rows.values()].map((row) => Number(row.split(/\s+/)[2]))
  favourMainThreads(pids)
  return pids
}

it('a match continues with the same names, scores and positions after its shard was killed', async () => {
  const page = await play('Ada', 'failover')
  await page.keyboard.down('d')
  await page.waitForTimeout(1_500)
  await allProtected()
  await keepScreenshot(page, 'failover-before')
  const [shard, names, score] = [await shardOf(page), await scoresOf(page), await killsOf(page)]
  cluster.order(`kill ${shard}`)
  // The page shows this notice only during longer pauses, so it may never appear.
  await page
    .locator('.notice', { hasText: 'Reconnecting' })
    .waitFor({ timeout: 700 })
    .catch(() => {})
  await keepScreenshot(page, 'failover-during')
  await page.waitForFunction(
    () => {
      const { watched, __arena } = window as unknown as ArenaWindow
      return watched.states.includes('reconnecting') && __arena.room.connection.state === 'connected'
    },
    undefined,
    PATIENCE,
  )
  const shownTick = async () => (await watchedBy(page)).moments.at(-1)?.viewTick ?? 0
  const backTick = await shownTick()
  await expect.poll(shownTick, { ...PATIENCE, interval: 500 }).toBeGreaterThan(backTick + 60)
  await keepScreenshot(page, 'failover-after')
  expect(await shardOf(page)).not.toBe(shard)
  expect(await scoresOf(page)).toEqual(expect.arrayContaining(names))
  expect(await killsOf(page)).toBeGreaterThanOrEqual(score)
  expectNoTeleports((await watchedBy(page)).moments)
  cluster.order(`start ${shard}`)
  await cluster.table('three again', (_, summary) => /^3 shards, one membership/.test(summary))
  await page.context().close()
}, 120_000)

// test/cluster/live-migration.test.ts checks the same in virtual time, where no frame is excused.
it('a player does not notice that the shard of the match is drained', async () => {
  const page = await play('Bo', 'drained')
  const coreWaits = watchCoreWaits(await prioritizeShards())
  onTestFinished(coreWaits.stop)
  await page.keyboard.down('a')
  await page.waitForTimeout(1_500)
  const shard = await shardOf(page)
  const before = (await watchedBy(page)).moments.length
  cluster.order(`drain ${shard}`)
  await expect.poll(() => shardOf(page), PATIENCE).not.toBe(shard)
  await page.waitForTimeout(1_000)
  const { moments, states, stalls } = await watchedBy(page)
  expect(states).toEqual([])
  const moved = moments.slice(before)
  expectNoTeleports(moved)
  const starved = moved.filter(({ nowMs }, at) => nowMs - (moved[at - 1]?.nowMs ?? nowMs) > STARVED_MS)
  const originMs = await page.evaluate(() => Date.now() - performance.now())
  const isExcused = (atMs: number): boolean =>
    starved.some(({ nowMs }) => Math.abs(nowMs - atMs) < 1_000) ||
    coreWaits.starvedMs.some((ms) => Math.abs(ms - originMs - atMs) < LATE_SHARD_MS)
  expect(stalls.filter((atMs) => atMs >= (moved[0]?.nowMs ?? 0) && !isExcused(atMs))).toEqual([])
  const stood = moved.filter(
    ({ viewTick, nowMs }, at) => at > 0 && viewTick === moved[at - 1]?.viewTick && !isExcused(nowMs),
  )
  expect(stood).toEqual([])
  await keepScreenshot(page, 'drained-after')
  await page.context().close()
}, 120_000)
