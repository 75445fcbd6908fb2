/** Each chat line is read once, and in its sender's order, whatever happens to a connection or a shard. */
import { describe, expect, it } from 'vitest'
import { LobbyShards, Tab } from './lobby-shards.ts'

const MOMENTS_MS = [0, 20, 40, 60, 100, 200, 400]

/** Ada writes through shard 0, or else shard 1. Bo reads on shard 2. */
async function talk() {
  const net = new LobbyShards(3)
  const tab = new Tab()
  const [ada, bo] = [await net.open(tab, [0, 1]), await net.open(new Tab(), [2])]
  const read = () => [ada, bo].map((lobby) => lobby.lines('all').map(({ text }) => text))
  read()
  await net.run(500)
  const say = (count: number) => {
    const texts = Array.from({ length: count }, (_, n) => `line ${n}`)
    for (const text of texts) ada.say('all', text)
    return texts
  }
  return { net, tab, ada, read, say }
}

describe.each(MOMENTS_MS)('%i ms after a player has written', (ms) => {
  it('its connection breaks', async () => {
    const { net, tab, read, say } = await talk()
    const texts = say(8)
    await net.run(ms)
    net.breakLinks(tab)
    await net.run(8_000)
    expect(read()).toEqual([texts, texts])
  })

  it.each([true, false])('its shard dies (it has reached the other shards: %s)', async (spreads) => {
    const { net, read, say } = await talk()
    net.spreads = spreads
    const texts = say(8)
    await net.run(ms)
    await net.kill(0, 20)
    net.spreads = true
    await net.run(10_000)
    expect(read()).toEqual([texts, texts])
  })
})

it('a line that two shards have published is shown once', async () => {
  const { net, tab, read, say } = await talk()
  net.spreads = false
  const texts = say(3)
  await net.run(100)
  const setUp = (isUp: boolean) => Object.assign(net.shards[0] ?? {}, { isUp })
  setUp(false)
  net.breakLinks(tab)
  await net.run(3_000)
  setUp(true)
  expect(net.shards.map(({ lobby }) => lobby.lines('all').length)).toEqual([3, 3, 0])
  net.spreads = true
  await net.run(5_000)
  expect(read()).toEqual([texts, texts])
  expect(net.shards.map(({ lobby }) => lobby.lines('all').length)).toEqual([3, 3, 3])
})

it('a long paste arrives whole, at about two lines a second', async () => {
  const { net, ada, read, say } = await talk()
  const refused: string[] = []
  ada.onChatRefused((_channel, text) => refused.push(text))
  const texts = say(40)
  await net.run(22_000)
  expect([refused, ...read()]).toEqual([[], texts, texts])
})

it('a line of invisible characters is refused, and holds up no other', async () => {
  const { net, ada, read, say } = await talk()
  const refused: string[] = []
  ada.onChatRefused((_channel, text) => refused.push(text))
  for (let n = 0; n < 6; n++) ada.say('all', '\u202e')
  const texts = say(1)
  await net.run(3_000)
  expect([refused.length, ...read()]).toEqual([6, texts, texts])
})
