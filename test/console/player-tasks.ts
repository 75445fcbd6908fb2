/** Finding, banning, exporting and erasing a player; leaderboards, seasons and the record. */
import { readFileSync } from 'node:fs'
import type { Page } from 'playwright-core'
import { expect, it } from 'vitest'
import { type ConsoleRig, TOKENS } from './rig.ts'

const SOON = { timeout: 30_000 }

async function confirm(page: Page, label: string, answer = label): Promise<void> {
  await page.locator('main section').getByRole('button', { name: label, exact: true }).first().click()
  await page.getByRole('dialog').getByRole('button', { name: answer }).click()
}

const openTab = (page: Page, title: string) => page.locator('nav').getByText(title).click()

export function playerTasks(rig: ConsoleRig): void {
  /** Returns the player and its account. `strike` saves no names, so this reads the account in the room. */
  async function enter(room: string, name: string) {
    const player = await rig.join(room, name, room)
    const shown = await rig.call('room.view', { room })
    return { player, account: /"account":"(\w+)"/.exec(JSON.stringify(shown))?.[1] ?? '' }
  }

  it('a ban removes a player, is listed, can be lifted, and is in the record', async () => {
    const { player, account } = await enter('banning', 'Mal')
    const closed = new Promise((resolve) => player.onClose(resolve))
    const page = await rig.open(`players/${account}`)
    await page.getByRole('link', { name: 'banning' }).waitFor()
    await page.getByLabel('Hours').fill('2')
    await page.getByLabel('Reason').fill('<i>Eve</i>\u202e')
    await confirm(page, 'Ban')
    expect(await closed).toMatchObject({ code: 'KICKED' })
    await openTab(page, 'Bans')
    const row = page.locator('#bans tr', { hasText: account })
    await row.getByText('for 2 more hours').waitFor()
    await rig.shoot(page, 'bans')
    await row.getByRole('button', { name: 'Unban' }).click()
    await row.waitFor({ state: 'detached' })
    await expect.poll(() => rig.join('banning', 'Mal', 'banning').catch(() => undefined), SOON).toBeDefined()
    await openTab(page, 'Audit log')
    const entries = page.locator('#record tr', { hasText: account }).locator('td:nth-child(3)')
    await expect.poll(() => entries.allTextContents(), SOON).toEqual(['unban', 'ban'])
    await rig.shoot(page, 'record')
    if (rig.way === 'dev') return
    expect(rig.log()).toContain('ann did unban')
    const reader = await rig.open(`players/${account}`, TOKENS.read)
    expect(await reader.getByRole('button', { name: 'Erase' }).isDisabled()).toBe(true)
  })

  if (rig.starter !== 'quest') return

  it('a player is found by name, leaves a leaderboard and a season, and is exported and erased', async () => {
    const { player, account } = await enter('finding', 'Zed\u202e<i>x</i>')
    await player.leave()
    await expect.poll(() => rig.call('account.find', { text: 'zed' }), SOON).toMatchObject({ found: [{ rooms: [] }] })
    await rig.join('finding', 'Zed', 'finding')
    const page = await rig.open('players')
    await page.getByLabel('Id, name or login').fill('zE')
    await page.keyboard.press('Enter')
    await page.locator('#found').getByRole('link', { name: account }).click()
    await page.getByRole('link', { name: 'finding' }).waitFor()
    await rig.shoot(page, 'player')
    await confirm(page, 'Remove')
    await page.locator('#scores').getByRole('link', { name: 'richest' }).click()
    const entry = page.locator('#entries tr', { hasText: account })
    await entry.getByText('removed').waitFor()
    await rig.shoot(page, 'leaderboards')
    await entry.getByRole('button', { name: 'Restore' }).click()
    await entry.getByRole('button', { name: 'Remove' }).waitFor()
    await confirm(page, 'Start season 2', 'Start')
    await entry.waitFor({ state: 'detached' })
    await page.getByRole('link', { name: 'richest@1' }).click()
    await entry.getByRole('link').click()
    const downloaded = page.waitForEvent('download')
    await page.getByRole('button', { name: 'Export' }).click()
    const exported = JSON.parse(readFileSync(await (await downloaded).path(), 'utf8'))
    expect(exported).toMatchObject({ account, characters: [{ name: 'main' }], scores: [{ board: 'richest@1' }] })
    await confirm(page, 'Erase')
    await page.getByText('Nothing is saved about this account.').waitFor()
    expect(JSON.stringify(await rig.call('record'))).not.toContain(account)
  })
}
