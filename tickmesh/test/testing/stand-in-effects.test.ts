import { expect, it } from 'vitest'
import { standInNotice } from '../../src/testing/stand-in-effects.ts'

it("the tools' notice does not name a delivery's handler among those that get a refusal", () => {
  const rules = { effects: { checkout() {}, report() {} }, answers: { checkout() {}, coins() {} } }
  expect(standInNotice([{ rules }])).toMatch(/replace: checkout, report\. .* get a refusal: checkout\.$/)
})
