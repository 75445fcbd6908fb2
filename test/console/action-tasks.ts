/** Notices, kicks and closing; and under `dev`: pause, step, a changed field, a bot, and a dropped link. */
import type { Page } from 'playwright-core'
import { expect, it } from 'vitest'
import { CHAT, type ConsoleRig, SHOWN_CHAT, SHOWN_NAME, TOKENS } from './rig.ts'

const PATIENCE = { timeout: 15_000 }
const press = (page: Page, name: string) => page.getByRole('button', { name, exact: true }).first().click()
const rowOfEve = (page: Page) => page.locator('#room-players tr', { hasText: SHOWN_NAME })

async function confirm(page: Page, yes: string, reason: string): Promise<void> {
  await page.getByRole('textbox', { name: 'Reason' }).fill(reason)
  await page.getByRole('dialog').getByRole('button', { name: yes }).click()
}

export function actionTasks(rig: ConsoleRig): void {
  /** Joins, and collects what the page is told. */
  async function listen(room: string, name?: string): Promise<string[]> {
    const player = await rig.join(room, name)
    const told: string[] = []
    player.onNotice(({ kind, message }) => told.push(kind === 'warning' ? message : kind))
    player.onConnection(({ state }) => told.push(state))
    player.onClose(({ code, message }) => told.push(`${code} ${message}`))
    return told
  }
  const hears = (told: string[], what: string) => expect.poll(() => told.at(-1), PATIENCE).toBe(what)

  it('a notice reaches all rooms or one, and is taken back', async () => {
    const all = [await listen('told-a'), await listen('told-b'), await listen('told-c')]
    const first = await rig.open()
    await first.getByLabel('Text').fill('Maintenance at noon')
    await press(first, 'Send to all rooms')
    for (const told of all) await hears(told, 'Maintenance at noon')
    await rig.shoot(first, 'notice')
    await press(first, 'Clear')
    for (const told of all) await hears(told, '')

    const page = await rig.open('rooms/told-a')
    await page.getByLabel('Text').fill(CHAT)
    await press(page, 'Send')
    await page.locator('#notices').getByText(SHOWN_CHAT).waitFor()
    await expect.poll(() => all.map((told) => told.at(-1))).toEqual([CHAT, '', ''])
  })

  it('a kicked player and those of a closed room read the reason', async () => {
    const [eve, bob] = [await listen('ended'), await listen('ended', 'Bob')]
    const page = await rig.open('rooms/ended')
    await rowOfEve(page).getByRole('button', { name: 'Kick' }).click()
    await rig.shoot(page, 'kick')
    await confirm(page, 'Kick', 'Be kind.')
    await hears(eve, 'KICKED Be kind.')
    const kick = expect.objectContaining({ action: 'room.kick', account: expect.any(String) })
    await expect.poll(() => rig.call('record'), PATIENCE).toContainEqual(kick)
    await press(page, 'Close room')
    await confirm(page, 'Close', 'Maintenance.')
    await hears(bob, 'ROOM_CLOSED Maintenance.')
    await page.locator('h1', { hasText: 'Rooms' }).waitFor()
  })

  it('a kick is listed with its name and reason as text, and is lifted', async () => {
    await Promise.all([rig.join('lifted', undefined, 'lifted-eve'), rig.join('lifted', 'Bob')])
    const page = await rig.open('rooms/lifted')
    await rowOfEve(page).getByRole('button', { name: 'Kick' }).click()
    await confirm(page, 'Kick', CHAT)
    const row = page.locator('#room-kicks tr', { hasText: SHOWN_NAME })
    await row.getByText(SHOWN_CHAT).waitFor()
    await rig.shoot(page, 'kicks')
    await row.getByRole('button', { name: 'Lift' }).click()
    await page.getByRole('dialog').getByRole('button', { name: 'Lift' }).click()
    await page.locator('#report .good').getByText('Lifted the kick of').waitFor()
    await page.getByText('No player is kicked.').waitFor()
    await rig.join('lifted', undefined, 'lifted-eve')
  })

  if (rig.starter === 'quest')
    it('a kick is found and lifted while its room sleeps', async () => {
      const room = 'sleeper'
      await Promise.all([rig.join(room, undefined, 'sleeper-eve'), rig.join(room, 'Bob', 'sleeper-bob')])
      const { players } = await rig.call<{ players: { id: string; isBot: boolean }[] }>('room.view', { room })
      for (const { id } of players.filter(({ isBot }) => !isBot))
        await rig.call('room.kick', { room, player: id, reason: 'Be kind.' })
      await expect.poll(() => rig.call('room.kicks', { room }), PATIENCE).toMatchObject({ state: 'asleep', count: 2 })
      const page = await rig.open('rooms')
      await page.getByLabel('Find a room').fill(room)
      await page.getByRole('link', { name: 'Look for a sleeping room' }).click()
      await page.locator('#room-state', { hasText: 'asleep' }).waitFor()
      await page.locator('#room-kicks tr', { hasText: 'Bob' }).getByRole('button', { name: 'Lift' }).click()
      await page.getByRole('dialog').getByRole('button', { name: 'Lift' }).click()
      await page.locator('#report .good').getByText('Lifted the kick of').waitFor()
      await expect.poll(() => page.locator('#room-kicks tbody tr').count(), PATIENCE).toBe(1)
      await rig.shoot(page, 'kicks-asleep')
      expect(await rig.call('room.kicks', { room })).toMatchObject({ state: 'asleep', count: 1 })
      await rig.join(room, 'Bob', 'sleeper-bob')
      await expect(rig.join(room, undefined, 'sleeper-eve')).rejects.toMatchObject({ code: 'KICKED' })
    })

  if (rig.way !== 'dev')
    return void it("the author's actions are refused in production, and a reader's kick, too", async () => {
      await rig.join('guarded')
      for (const name of ['pause', 'step', 'go-on', 'set-field', 'add-bot', 'drop-link'])
        await expect(rig.call(`room.${name}`, { room: 'guarded' })).rejects.toThrow('403')
      const page = await rig.open('rooms/guarded', TOKENS.read)
      expect(await rowOfEve(page).getByRole('button', { name: 'Kick' }).isDisabled()).toBe(true)
      expect(await page.getByRole('button', { name: 'Pause' }).count()).toBe(0)
    })

  it('the author pauses, steps, changes a field, goes on, drops a link, and adds a bot', async () => {
    const eve = await listen('tried')
    const page = await rig.open('rooms/tried')
    await press(page, 'Pause')
    await hears(eve, 'paused')
    await page.locator('#room-state', { hasText: 'paused' }).waitFor()
    const tick = Number(await page.locator('#room-tick').textContent())
    await press(page, 'Step')
    await expect.poll(() => page.locator('#room-tick').textContent()).toBe(String(tick + 1))

    await page.locator('#room-entities td button').first().click()
    await page.getByRole('combobox', { name: 'Field' }).selectOption({ label: 'health' })
    await page.getByLabel('New value').fill('99999')
    await press(page, 'Change')
    await page.locator('#report .bad').getByText('health').waitFor()
    await page.getByLabel('New value').fill('7')
    await press(page, 'Change')
    await page.locator('#room-picked dt:has-text("health") + dd').getByText('7', { exact: true }).waitFor()
    await rig.shoot(page, 'paused')

    await press(page, 'Resume')
    await hears(eve, 'resumed')
    await rowOfEve(page).getByRole('button', { name: 'Disconnect' }).click()
    await hears(eve, 'reconnecting')
    await hears(eve, 'connected')
    const rows = await page.locator('#room-players tr').count()
    await press(page, 'Add a bot')
    await expect.poll(() => page.locator('#room-players tr').count(), PATIENCE).toBe(rows + 1)
  })
}
