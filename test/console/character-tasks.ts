/** An operator changes the character of a player who is online, and goes back. Only `quest` has characters. */

import type { ShapeOf } from 'tickmesh'
import type { Room } from 'tickmesh/client'
import { expect, it, onTestFinished, vi } from 'vitest'
import { game } from '../../examples/starters/quest/src/game.ts'
import type { ConsoleRig } from './rig.ts'

/** This includes the start of a command, which first compiles the game. */
const PATIENCE = { timeout: 60_000 }

export function characterTasks(rig: ConsoleRig): void {
  // A suite without any test would fail, and start its rig even if a filter leaves it out.
  const itWithCharacters = it.skipIf(rig.starter !== 'quest')

  itWithCharacters('the page and the command change an online character, and go back to an earlier save', async () => {
    let player: Room<ShapeOf<typeof game>> = await rig.joinAs(game, 'editing', { options: { name: 'Edda\u202e' } })
    onTestFinished(() => void player.leave())
    async function isBackWith(gold: number): Promise<void> {
      await vi.waitUntil(() => !player.open, PATIENCE)
      player = await player.joinAgain()
      expect(player.debug.server.hero.ownedBy(player.seat)?.gold).toBe(gold)
    }
    const hero = () => player.debug.server.hero.ownedBy(player.seat)
    const playsOnWith = (has: (own: NonNullable<ReturnType<typeof hero>>) => boolean) =>
      vi.waitUntil(() => player.open && [hero()].some((own) => own !== undefined && has(own)), PATIENCE)
    const find = async () =>
      (await rig.call<{ found: { account: string }[] }>('account.find', { text: 'Edda' })).found[0]
    const { account } = await vi.waitUntil(find, PATIENCE)
    const page = await rig.open(`players/${encodeURIComponent(account)}`)
    const dialog = page.getByRole('dialog')
    async function addGold(typed: string): Promise<void> {
      await page.locator('#character tr', { hasText: 'gold' }).getByRole('button').click()
      await page.getByRole('spinbutton', { name: 'value' }).fill(typed)
      await page.keyboard.press('Enter')
    }
    await addGold('-5')
    await page.locator('#report').getByText('hero.gold cannot hold -5').waitFor()
    await addGold('100')
    await dialog.getByRole('button', { name: 'Change' }).click()
    await playsOnWith(({ gold }) => gold === 100)

    const command = rig.project.run('account', 'change', account, 'bag', '--add={"item":"potion","count":1}')
    expect(await command.exited, command.text()).toBe(0)
    await page.locator('#saves').getByText('bag: add {"item":"potion","count":1}').waitFor()
    await page.locator('#character tr', { hasText: 'bag' }).getByRole('button').click()
    async function previews(difference: string, answer: string): Promise<void> {
      await page.getByRole('button', { name: 'Preview' }).click()
      await dialog.getByText(difference).waitFor()
      await dialog.getByRole('button', { name: answer }).click()
    }
    const mode = page.locator('#edit-mode')
    await mode.selectOption('set as JSON')
    await page.getByPlaceholder('JSON').fill('[{item:sword}]')
    await page.locator('.value:invalid').waitFor()
    await mode.selectOption('remove')
    await previews('bag: {"item":"potion","count":2}', 'Cancel')
    await mode.selectOption('set')
    await page.locator('form').getByRole('button', { name: 'Remove' }).last().click()
    await previews('bag: {"item":"potion","count":1}', 'Cancel')
    await mode.selectOption('add')
    await page.getByRole('combobox', { name: 'item' }).selectOption('sword')
    await page.getByRole('spinbutton', { name: 'count' }).fill('1')
    await rig.shoot(page, 'character')
    await previews('+ {"item":"sword","count":1}', 'Change')
    await playsOnWith(({ bag }) => JSON.stringify(bag).includes('sword'))
    await page.locator('#record').getByText('bag: add {"item":"sword","count":1}').waitFor()
    await page.locator('#saves').getByText(`${rig.operator}: bag: add {"item":"sword"`).waitFor()

    await page.locator('#saves tr', { hasText: 'gold: from 0 to 100' }).getByRole('button').click()
    await dialog.getByText('can be duplicated').waitFor()
    await dialog.getByRole('button', { name: 'Restore' }).click()
    await isBackWith(0)
    await page.getByRole('cell', { name: 'goBack' }).waitFor()
  })
}
