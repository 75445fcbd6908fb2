import { expect, it } from 'vitest'
import { ReliableMessages } from '../../../src/cluster/standby/reliable-messages.ts'

const epoch = { generation: 1, view: 1, k: 1 }

it('a room that waits for answers gets them, however many other messages were sent since', () => {
  const sent: string[] = []
  const messages = new ReliableMessages({ send: (_to, { room }) => sent.push(room), members: new Set(['bb']) })
  let isDone = false
  const fence = { t: 'fence', room: 'main', epoch, drops: true } as const
  messages.send(fence, ['bb'], 0, () => {
    isDone = true
  })
  for (let n = 0; n < 25_000; n++) messages.send({ t: 'drop', room: `r${n}`, epoch, line: n }, ['bb'], 0)
  sent.length = 0
  messages.tick(10_000)
  expect(sent).toHaveLength(20_001)
  expect([sent[0], sent[1]]).toEqual(['main', 'r5000'])
  messages.answered('bb', fence)
  expect(isDone).toBe(true)
  messages.tick(70_000)
  expect(messages.nextMs).toBe(Number.POSITIVE_INFINITY)
})
