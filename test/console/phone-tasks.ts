/** The main jobs of an operator, on a phone's screen. They need the characters of `quest`. */
import type { Page, Route } from 'playwright-core'
import { expect, it } from 'vitest'
import type { SearchPage } from '../../server/src/operations/dashboard/search-actions.ts'
import { type ConsoleRig, PHONE } from './rig.ts'

const SOON = { timeout: 30_000 }
const press = (page: Page, name: string) =>
  page.locator('main').getByRole('button', { name, exact: true }).first().click()
const agree = (page: Page, name: string) => page.getByRole('dialog').getByRole('button', { name }).click()
const reads = (page: Page, text: string | RegExp) => page.locator('#report').getByText(text).waitFor()
const goTo = (page: Page, path: string) => page.evaluate((to) => location.assign(`#/${to}`), path)

export function phoneTasks(rig: ConsoleRig): void {
  async function open(path: string): Promise<Page> {
    const page = await rig.open(path)
    await page.setViewportSize(PHONE)
    return page
  }
  async function enter(room: string, name: string, guest = room) {
    const player = await rig.join(room, name, guest)
    const closed = new Promise((resolve) => player.onClose(resolve))
    const { found } = await rig.call<SearchPage>('account.find', { text: name })
    return { player, closed, account: found.find(({ rooms }) => rooms.includes(room))?.account }
  }

  it('a ban by name bans that player, or says that it has banned no one', async () => {
    const [{ closed, account }] = [
      await enter('named', 'Nadia'),
      await enter('tw-a', 'Twin'),
      await enter('tw-b', 'Twin'),
    ]
    const page = await open('bans')
    async function ban(typed: string): Promise<void> {
      await page.getByLabel('Name, account or address').fill(typed)
      await page.keyboard.press('Enter')
    }
    await ban('Nobody')
    await agree(page, 'Ban')
    await reads(page, 'No one was banned, because no known account')
    await ban('twin')
    await reads(page, 'does not name exactly one account')
    expect(await rig.call('bans', { search: 'twin' })).toMatchObject({ count: 0 })
    await ban('nadia')
    await page.getByRole('dialog').getByText(`Nadia (${account})`).waitFor()
    await rig.shoot(page, 'phone-ban-question')
    await agree(page, 'Ban')
    expect(await closed).toMatchObject({ code: 'KICKED' })
    await page.getByLabel('Name, id or reason').fill('NAD')
    await page.keyboard.press('Enter')
    await page.locator('#bans').getByText('Nadia').waitFor()
    await rig.shoot(page, 'phone-bans')
    await goTo(page, 'record')
    await page.locator('#record').getByText('Nadia').waitFor()
  })

  it('a common name gives pages, with the online player first', { timeout: 120_000 }, async () => {
    const crowd = []
    for (let at = 0; at < 26; at++) crowd.push(await rig.join(`crowd-${at % 2}`, 'Common', `common-${at}`))
    await enter('crowd-2', 'Common')
    await Promise.all(crowd.map((player) => player.leave()))
    const rooms = async () => {
      const { found, count } = await rig.call<SearchPage>('account.find', { text: 'common' })
      return [count, found[0]?.rooms, found[1]?.rooms]
    }
    await expect.poll(rooms, SOON).toEqual([27, ['crowd-2'], []])
    const page = await open('players')
    await page.getByLabel('Id, name or login').fill('common')
    await page.keyboard.press('Enter')
    await page.getByText('1 to 25 of 27').waitFor()
    await rig.shoot(page, 'phone-found')
    await press(page, 'Next')
    await page.getByText('26 to 27 of 27').waitFor()
    expect(await page.locator('#found tbody tr').count()).toBe(2)
  })

  it('each refund shows what the operator did, and an erased player reads the reason', async () => {
    const { closed, account } = await enter('refunds', 'Rita')
    const page = await open(`players/${account}`)
    async function addGold(typed: string): Promise<void> {
      await page.locator('#character tr', { hasText: 'gold' }).getByRole('button').click()
      await page.getByRole('spinbutton', { name: 'value' }).fill(typed)
      await page.keyboard.press('Enter')
    }
    // The server answers only once the page says that it waits.
    const slow = (route: Route) => reads(page, 'Waiting for the server').then(() => route.continue())
    await page.route('**/character.change', slow, { times: 1 })
    await addGold('0')
    await reads(page, 'This would change nothing')
    await addGold('-5')
    await reads(page, /cannot hold -5.* Nothing has changed\. Give a value that fits\.$/)
    for (const [typed, shown] of [
      ['50', 'from 0 to 50'],
      ['7', 'from 50 to 57'],
    ] as const) {
      await addGold(typed)
      await agree(page, 'Change')
      await page.locator('#saves').getByText(`${rig.operator}: gold: ${shown}`).waitFor()
    }
    await rig.shoot(page, 'phone-refund')
    await press(page, 'Erase')
    await page.getByRole('dialog').getByText('Rita').waitFor()
    await agree(page, 'Erase')
    expect(await closed).toMatchObject({ message: 'Your account was deleted.' })
    await reads(page, 'Erased.')
    await press(page, 'Erase')
    await agree(page, 'Erase')
    await reads(page, 'had no characters')
  })

  it('the overview lists notices, Enter kicks, and a frozen clip outlasts its room', { timeout: 120_000 }, async () => {
    const { player, closed } = await enter('lastone', 'Lars')
    const page = await open('rooms/lastone')
    await rig.call('notice.all', { text: `See https://example.com/${'x'.repeat(200)}`, minutes: 30 })
    await page.getByLabel('Text').fill('Only here')
    await page.keyboard.press('Enter')
    await page.locator('#notices').getByText('Only here').waitFor()
    await page.locator('#past-slider:enabled').waitFor()
    await press(page, 'Freeze')
    await page.getByText('before the end of the buffer').waitFor()
    await goTo(page, 'overview')
    await page.locator('#notices tr', { hasText: 'lastone' }).getByText('Only here').waitFor()
    await rig.shoot(page, 'phone-notices')
    await page.locator('#notices tr', { hasText: 'all rooms' }).getByRole('button').click()
    await reads(page, 'The notice is cleared')

    await goTo(page, 'rooms/lastone')
    await press(page, String(player.seat))
    const fetched = page.waitForResponse(/past\.file/)
    await press(page, 'Freeze')
    await page.getByText('The replay does not record what seat').waitFor()
    await fetched
    await rig.shoot(page, 'phone-frozen')
    await page.locator('#room-players tr', { hasText: 'Lars' }).getByRole('button', { name: 'Kick' }).click()
    await page.getByRole('dialog').waitFor()
    await page.keyboard.type('Be kind.')
    await page.keyboard.press('Enter')
    expect(await closed).toMatchObject({ code: 'KICKED', message: 'Be kind.' })
    await page.locator('#room-state', { hasText: 'not running' }).waitFor({ timeout: 60_000 })
    const [file] = await Promise.all([page.waitForEvent('download'), press(page, 'Download')])
    expect(file.suggestedFilename()).toMatch(/^lastone-\d+\.tickmesh$/)
  })
}
