/** One task on one starter. console.cluster.browser.release.test.ts has all the others. */
import { expect, it } from 'vitest'
import { ConsoleRig, SHOWN_NAME, TOKENS } from './rig.ts'

const rig = new ConsoleRig('quest', 'one server')

it('an operator who only reads finds a player of a built game, sees its name as text, and cannot kick it', async () => {
  await rig.join('den')
  const page = await rig.open('', TOKENS.read)
  await page.getByRole('link', { name: 'View rooms' }).click()
  await page.getByRole('link', { name: 'den', exact: true }).click()
  const row = page.locator('#room-players tr', { hasText: SHOWN_NAME })
  expect(await row.getByRole('button', { name: 'Kick' }).isDisabled()).toBe(true)
})
