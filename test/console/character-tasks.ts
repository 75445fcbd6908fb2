/** An operator changes the character of a player who is online, goes back, and drops deliveries. Only `quest` has characters. */

import type { ShapeOf } from 'tickmesh'
import type { Room } from 'tickmesh/client'
import { expect, it, onTestFinished, vi } from 'vitest'
import { game } from '../../examples/starters/quest/src/game.ts'
import { visitStore } from '../../server/src/database/open-store.ts'
import { idOfDelivery } from '../../server/src/features/deliveries/delivery-ids.ts'
import { askerOf } from '../stores/store-suite.ts'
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

    // No saved field checks this property.
    const changes = [{ path: 'title', to: 'Sir' }]
    await rig.call('character.change', { account, character: 'main', id: 'title', changes })
    await page.locator('#character tr', { hasText: 'title' }).getByRole('button').click()
    await page.locator('#edit-mode').selectOption('set as JSON')
    await page.getByPlaceholder('JSON').fill('7')
    await page.getByRole('button', { name: 'Preview' }).click()
    await dialog.getByText('Is this a typo? title has a string so far, and would get a number.').waitFor()
    await dialog.getByRole('button', { name: 'Change anyway' }).waitFor()
    await rig.shoot(page, 'unusual-value')
    await dialog.getByRole('button', { name: 'Cancel' }).click()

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

  itWithCharacters('the page and the command list and drop the deliveries of an online player', async () => {
    await rig.join('waiting', 'Wilma')
    const find = async () =>
      (await rig.call<{ found: { account: string }[] }>('account.find', { text: 'Wilma' })).found[0]
    const { account } = await vi.waitUntil(find, PATIENCE)
    const store = await visitStore(rig.database)
    onTestFinished(() => store.close())
    // The game has no such handler, so they wait.
    const delivery = { owner: `player:main:${account}`, account, handler: 'coins', data: '500', fingerprint: '' }
    for (const id of ['order-1', 'order-2'])
      await askerOf(() => store).ask('addDelivery', { ...delivery, id: idOfDelivery(id) })
    async function prints(code: number, ...words: string[]): Promise<string> {
      const command = rig.project.run('account', ...words)
      expect(await command.exited, command.text()).toBe(code)
      return command.text()
    }
    expect(await prints(0, 'deliveries')).toMatch(/"order-1".*"coins","data":500,"state":"pending".*\n.*"order-2"/)
    expect(await prints(0, 'drop-delivery', account, 'order-1')).toContain('Dropped.')
    expect(await prints(1, 'drop-delivery', account, 'order-1')).toContain('no delivery "order-1" waits')

    const page = await rig.open(`players/${encodeURIComponent(account)}`)
    const drop = page.locator('#deliveries tr', { hasText: 'order-2' }).getByRole('button', { name: 'Drop' })
    await drop.waitFor()
    await rig.shoot(page, 'deliveries')
    await drop.click()
    await page.getByRole('dialog').getByRole('button', { name: 'Drop' }).click()
    await page.locator('#report').getByText('Dropped.').waitFor()
    expect(await prints(0, 'deliveries', account)).toContain('No delivery waits.')
  })
}
