/** The outbox: reading, retrying and dropping effects. */
import { readFileSync } from 'node:fs'
import { expect, it, onTestFinished } from 'vitest'
import { visitStore } from '../../server/src/database/open-store.ts'
import { askerOf } from '../stores/store-suite.ts'
import { CHAT, type ConsoleRig, SHOWN_CHAT, TOKENS } from './rig.ts'

export function effectTasks(rig: ConsoleRig): void {
  it('an operator reads why an effect fails, retries it, and keeps the data of a dropped one', async () => {
    const store = await visitStore(rig.database)
    onTestFinished(() => store.close())
    const { ask } = askerOf(() => store)
    // No server runs this game, so its effects stay.
    const effect = { game: 'fair', room: 'den', name: 'payout', data: JSON.stringify({ coins: 50, note: CHAT }) }
    const [first, second] = ['den/1f2e3d4c/812/0', 'den/1f2e3d4c/907/0']
    await ask('addEffects', {
      effects: [
        { ...effect, id: first, account: 'ann' },
        { ...effect, id: second },
      ],
    })
    const claim = { claimer: 'test', leaseMs: 60_000 }
    await ask('claimEffects', { ...claim, games: ['fair'], limit: 1, takesSuspect: false })
    const failed = [{ id: first, retryInMs: 60_000, error: `the bank answered 503: ${CHAT}` }]
    await ask('settleEffects', { ...claim, done: [], running: [], failed })

    if (rig.way !== 'dev') {
      const reader = await rig.open('effects', TOKENS.read)
      expect(await reader.getByRole('button', { name: 'Drop' }).first().isDisabled()).toBe(true)
    }
    const page = await rig.open('effects')
    const row = page.locator('#outbox tr', { hasText: `503: ${SHOWN_CHAT}` })
    await row.waitFor()
    await rig.shoot(page, 'effects')
    await row.getByRole('button', { name: 'Retry' }).click()
    await page.getByText('The effect is due now.').waitFor()
    await page.getByRole('button', { name: 'Retry all' }).click()
    await page.getByText('Effects that are due now: 2.').waitFor()
    await row.getByRole('button', { name: 'Drop' }).click()
    const download = page.waitForEvent('download')
    await page.getByRole('dialog').getByRole('button', { name: 'Drop' }).click()
    expect(JSON.parse(readFileSync(await (await download).path(), 'utf8'))).toMatchObject({
      id: first,
      data: { note: CHAT },
    })
    await row.waitFor({ state: 'detached' })
    await page.locator('nav').getByText('Audit log').click()
    await page.locator('#record tr', { hasText: 'effects.drop' }).getByText(first).waitFor()
  })
}
