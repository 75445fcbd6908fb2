/** An operator goes back in time. */
import { join } from 'node:path'
import { expect, it } from 'vitest'
import { game as quest } from '../../examples/starters/quest/src/game.ts'
import { distance, tileUnder } from '../../examples/starters/quest/src/terrain.ts'
import { game as strike } from '../../examples/starters/strike/src/game.ts'
import type { ReplaySpan } from '../../server/src/features/console/replay-buffer-controller.ts'
import { type ConsoleRig, TOKENS } from './rig.ts'

const PATIENCE = { timeout: 15_000 }

/** Joins, and returns the function that lets the player shoot. */
async function soldier(rig: ConsoleRig, room: string) {
  const [player] = [await rig.joinAs(strike, room), await rig.join(room)]
  return async () => player.press('rifle', { yaw: 1, pitch: 0 })
}

async function hero(rig: ConsoleRig, room: string) {
  const player = await rig.joinAs(quest, room)
  let hasSwung = false
  player.onEvent('swung', ({ hero }) => {
    hasSwung ||= hero === player.debug.server.hero.ownedBy(player.seat)?.id
  })
  const hunt = () => {
    const me = player.debug.server.hero.ownedBy(player.seat)
    const [monster] = me ? [...player.debug.server.monster].sort((a, b) => distance(me, a) - distance(me, b)) : []
    player.press('go', monster ? { ...tileUnder(monster), target: monster.id } : { x: 64, y: 105, target: 0 })
    return hasSwung
  }
  return () => expect.poll(hunt, { timeout: 40_000, interval: 500 }).toBe(true)
}

export function pastTasks(rig: ConsoleRig): void {
  it('drags through the past, which stays put, looks at a shot, and downloads a recording', {
    timeout: 90_000,
  }, async () => {
    const room = 'past'
    const span = () => rig.call<ReplaySpan>('past.span', { room })
    const shoot = await (rig.starter === 'strike' ? soldier : hero)(rig, room)
    const page = await rig.open(`rooms/${room}`, rig.way === 'dev' ? '' : TOKENS.read)
    await page.locator('#past-slider:enabled').waitFor()
    await shoot()
    const { lastTick, tickRate, shorter } = await span()
    expect(shorter).toBe(rig.way === 'dev' ? 'young' : 'unwatched')
    await expect.poll(async () => (await span()).lastTick, PATIENCE).toBeGreaterThan(lastTick + tickRate)

    await page.locator('#past-slider').fill('-5')
    const time = page.locator('#past-time', { hasText: 'show tick' })
    const shown = () => Promise.all([time.textContent(), page.locator('#room-entities').textContent()])
    await time.waitFor()
    const first = await shown()
    const liveTick = async () => Number(await page.locator('#room-tick').textContent())
    await expect.poll(liveTick, PATIENCE).toBeGreaterThan((await liveTick()) + tickRate)
    expect(await shown()).toEqual(first)
    await page.locator('#past-slider').press('ArrowLeft')
    await time.filter({ hasText: `tick ${Number(first[0]?.match(/\d+/)) - 1},` }).waitFor()

    await page.getByRole('button', { name: 'Earlier shot' }).click()
    await page.locator('#past-targets tbody tr').first().waitFor()
    await rig.shoot(page, 'past')

    const [file] = await Promise.all([
      page.waitForEvent('download'),
      page.getByRole('button', { name: 'Download' }).click(),
    ])
    const path = join(rig.project.folder, 'past.tickmesh')
    await file.saveAs(path)
    const replay = rig.project.run('replay', path, '--check')
    expect(await replay.exited, replay.text()).toBe(0)

    await page.getByRole('button', { name: 'Back to live' }).click()
    await time.waitFor({ state: 'detached' })
    await expect(rig.call('past.moment', { room, clip: 1, tick: 1 })).rejects.toThrow(/is gone/)
    await expect(rig.call('past.file', { room, clip: {} })).rejects.toThrow(/whole number/)
  })
}
