import { defineGame, defineRules, entityRef, int, text } from 'tickmesh'
import { testMatch } from 'tickmesh/testing'
import { describe, expect, it } from 'vitest'

const game = defineGame({
  id: 'chest',
  input: {},
  attributes: {
    room: { log: [] as string[], winner: undefined as string | undefined },
    player: { name: '', team: undefined as string | undefined },
  },
  events: { appeared: { chest: entityRef() } },
  messages: { toClient: { said: { text: text(20), seat: int(0, 16), chest: entityRef() } } },
  entities: { chest: { fields: { gold: int(0, 100) } } },
})

describe('a page that handles a message', () => {
  it('finds the players and attributes that the rules had when they sent it', async () => {
    const rules = defineRules(game, {
      onJoin(room, player) {
        player.setAttributes({ name: `player ${player.seat}`, team: 'red' })
        room.broadcast('said', { text: 'joined', seat: player.seat, chest: 0 })
      },
      onLeave(room, player) {
        player.setAttributes({ team: undefined })
        room.attributes.log.push(player.attributes.name)
        room.setAttributes({ log: room.attributes.log, winner: 'Ann' })
        room.broadcast('said', { text: 'left', seat: player.seat, chest: 0 })
        room.setAttributes({ winner: undefined })
      },
    })
    const match = testMatch(game, rules)
    const ann = await match.join()
    const seen: unknown[] = []
    ann.room.onMessage('said', ({ text, seat }) => {
      const { attributes, players } = ann.room
      seen.push([text, players.get(seat)?.attributes, { ...attributes }])
    })
    const ben = await match.join()
    await ben.leave()
    await match.run(200)
    expect(seen).toEqual([
      ['joined', { name: 'player 2', team: 'red' }, { log: [] }],
      ['left', { name: 'player 2' }, { log: ['player 2'], winner: 'Ann' }],
    ])
    expect(ann.room.players.size).toBe(1)
    expect(ann.room.attributes).toEqual({ log: ['player 2'] })
  })

  it('finds a new entity only when the screen shows it, and gets the event about it in that frame', async () => {
    const match = testMatch(game, defineRules(game, {}))
    const ann = await match.join()
    const seen: string[] = []
    let id = 0
    ann.room.onMessage('said', ({ chest }) => {
      id = chest
      seen.push('message')
    })
    let isThere = false
    ann.room.onFrame((view) => {
      if (seen.at(-1) === 'event of it') seen.push('frame')
      if (id !== 0 && !isThere && view.find(id) !== undefined) seen.push('entity')
      isThere = id !== 0 && view.find(id) !== undefined
    })
    ann.room.onEvent('appeared', ({ chest }) => seen.push(`event of ${chest === id ? 'it' : 'another'}`))
    const chest = match.room.call(() => match.room.spawn('chest', { gold: 7 }))
    match.room.call(() => {
      match.room.emit('appeared', { chest: chest.id })
      match.room.broadcast('said', { text: 'look', seat: 0, chest: chest.id })
    })
    await match.run(500)
    expect(seen).toEqual(['message', 'event of it', 'frame', 'entity'])
  })
})
