/** Looking at a running room. */
import { expect, it } from 'vitest'
import { game as quest } from '../../examples/starters/quest/src/game.ts'
import { CHAT, type ConsoleRig, SHOWN_CHAT, SHOWN_NAME, TOKENS } from './rig.ts'

export function roomTasks(rig: ConsoleRig): void {
  it('a room shows its players, its map, all fields, its bytes and why it is awake', async () => {
    const player = await rig.join('shown')
    const page = await rig.open('rooms/shown', rig.way === 'dev' ? '' : TOKENS.read)
    const [type, field] = rig.starter === 'quest' ? ['hero', 'bag (owner)'] : ['soldier', 'health']
    const row = page.locator('#room-players tr', { hasText: SHOWN_NAME })
    await row.getByText('WebSocket').waitFor()
    const tick = Number(await page.locator('#room-tick').textContent())
    await expect.poll(async () => Number(await page.locator('#room-tick').textContent())).toBeGreaterThan(tick)
    await page.locator('#room-awake').getByText('Because').waitFor()
    expect(await page.locator('#room-awake').textContent()).not.toMatch(/header|raw/)
    await page.getByText('1, with 0 disconnected').waitFor()
    await page.getByText('Grey areas are solid.').waitFor()
    await row.getByRole('button', { name: String(player.seat), exact: true }).click()
    await page.locator('#room-bytes').getByText(type, { exact: true }).waitFor()
    await page.locator('#room-entities').getByRole('button').first().click()
    await page.locator('#room-picked').getByText(field).waitFor()

    // A zoomed map has the picked entity in its middle.
    const title = (await page.locator('section:has(#room-picked) h2').textContent()) ?? ''
    await rig.shoot(page, 'room')
    await page.getByRole('button', { name: 'Zoom in' }).click()
    await page.locator('#room-map').click()
    await page.getByText(/^x, [yz]: /).waitFor()
    if (rig.starter === 'quest') expect(await page.locator('section:has(#room-picked) h2').textContent()).toBe(title)
  })

  if (rig.starter !== 'quest') return

  it('a room shows chat as text, and marks what a chosen player does not get', async () => {
    const player = await rig.joinAs(quest, 'marked')
    const page = await rig.open('rooms/marked')
    await page
      .locator('#room-players')
      .getByRole('button', { name: String(player.seat), exact: true })
      .click()
    player.send('say', { line: CHAT })
    await page.locator('#room-messages').getByText(SHOWN_CHAT).first().waitFor()
    await page.getByRole('button', { name: /monster \d+ of \d+/ }).click()
    await page.locator('#room-entities').getByText('home (server)').waitFor()
    await page.locator('#room-entities s').first().waitFor()
    await rig.shoot(page, 'room-marked')
  })
}
