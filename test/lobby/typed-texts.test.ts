import { describe, expect, it } from 'vitest'
import { LobbyShards, Tab } from './lobby-shards.ts'

const PASTED: [string, (start: string, end: string) => string][] = [
  ['spaces and a line end', (start, end) => `    ${start} ${end}    \r\n`],
  ['no-break and zero-width spaces', (start, end) => `\u00a0${start}\u200b${end}\u200d\ufeff`],
  ['marks of direction', (start, end) => `\u202a${start}${end}\u202c`],
  ['a hyphen, in lower case', (start, end) => `${start}-${end}`.toLowerCase()],
  ['a dash', (start, end) => `${start} \u2013 ${end}`],
  ['a full stop and quotes', (start, end) => `“${start}${end}”.`],
  [
    'full-width letters',
    (start, end) => `${start}ー${end}。`.replace(/\w/g, (c) => String.fromCharCode(c.charCodeAt(0) + 0xfee0)),
  ],
  ['percent-encoding', (start, end) => `%22${start}%20${end}%22`],
  ['a link around it', (start, end) => `(https://game.example/secret/#${start}${end}?utm_source=chat).`.toLowerCase()],
  ['a link with a parameter around it', (start, end) => `https://game.example/?room=${start}${end}&lang=en`],
  ['an invitation around its link', (start, end) => `Game #2 starts! game.example/#${start}${end}, see you there`],
  ['an invitation around it', (start, end) => `Use ${start}${end} for our secret game.`],
  ['a label before it', (start, end) => `Code: ${start} ${end}`],
]

async function twoPlayers(count: number, name = 'Ada') {
  const net = new LobbyShards(count)
  const ada = await net.open(new Tab(), [0], { name })
  return { net, ada, bo: await net.open(new Tab(), [count - 1], { name: 'Bo' }) }
}

describe.each([1, 2])('on %i shards, the lobby', (count) => {
  it.each(PASTED)('finds a party and a room by a code with %s', async (_what, paste) => {
    const { net, ada, bo } = await twoPlayers(count)
    const pasted = (code: string) => paste(code.slice(0, 3), code.slice(3))
    const { room } = await net.get(ada.create({ code: true }))
    const { code } = await net.get(ada.createParty())
    expect((await net.get(bo.joinParty(pasted(code)))).code).toBe(code)
    expect((await net.get(bo.find(pasted(room)))).room).toBe(room)
  })

  it('keeps the hyphens and small letters of a room id', async () => {
    const { net, ada, bo } = await twoPlayers(count)
    for (const room of ['ABCDEF', 'abc-def']) await net.get(ada.create({ room }))
    expect((await net.get(bo.find(' abc-def\n'))).room).toBe('abc-def')
  })

  it('looks a room up without taking a seat', async () => {
    const { net, ada, bo } = await twoPlayers(count)
    const { room } = await net.get(ada.create({ code: true }))
    for (let n = 0; n < 3; n++) expect(await net.get(bo.lookUp(room.toLowerCase()))).not.toHaveProperty('ticket')
    expect((await net.get(bo.lookUp(`${room}.`))).room).toBe(room)
    for (const text of ['ZZZZZZ', '', 'https://game.example/', '%E0%', '🐺', '.'.repeat(100_000)])
      await expect(net.get(bo.lookUp(text))).rejects.toMatchObject({ code: 'ROOM_NOT_FOUND' })
  })

  it('cleans names and chat lines, and drops a line that shows nothing', async () => {
    const { net, ada, bo } = await twoPlayers(count, '\u202eAda\u0007\nLovelace of London')
    const name = 'Ada Lovelace of London'
    bo.lines('all')
    await net.get(ada.createParty())
    for (const text of ['\u202e\u0000', `hi\r\n\u001bthere\u202e 👩‍👩‍👧 e${'\u0301'.repeat(40)}`]) ada.say('all', text)
    await net.run(2_000)
    expect(bo.lines('all').map(({ from, text }) => [from, text])).toEqual([[name, 'hi there 👩‍👩‍👧']])
    expect(bo.present.map((person) => person.name).sort()).toEqual([name, 'Bo'])
    expect(ada.party?.members[0]?.name).toBe(name)
  })

  it('calls a player whose name shows nothing a guest', async () => {
    const { ada } = await twoPlayers(count, '\u200b\u202e')
    expect(ada.present.find(({ id }) => id === ada.you)?.name).toMatch(/^guest-/)
  })

  it.each(['create', 'quickMatch'] as const)('lists the attributes of %s without invisible characters', async (ask) => {
    const { net, ada, bo } = await twoPlayers(count)
    await net.get(ada[ask]({ attributes: { title: '\u202eour\nroom\u0000', laps: 3, '\u202ekey': 1 } }))
    await net.run(2_000)
    expect(bo.rooms.map(({ attributes }) => attributes)).toEqual([{ title: 'our room', laps: 3 }])
  })
})
