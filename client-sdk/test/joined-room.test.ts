import { CONTROL, encodeControl } from '@tickmesh/shared/internal'
import { afterEach, describe, expect, it, vi } from 'vitest'
import { PondLab } from './pond-lab.ts'

afterEach(() => vi.unstubAllGlobals())

describe('a room', () => {
  it('applies patches to its attributes and players', async () => {
    const lab = new PondLab({ roomAttributes: { wind: 1, marks: { a: 1 } } })
    const { room, player } = await lab.join()
    const heard: string[] = []
    room.onAttributes(() => heard.push('attributes'))
    const stop = room.onPlayers(() => heard.push(`players ${[...room.players.keys()]}`))
    player.tell({ t: 'attr', tick: 1, room: { set: { wind: 5 }, in: { marks: { set: { b: 2 }, unset: ['a'] } } } })
    player.tell({
      t: 'attr',
      tick: 2,
      players: [
        [2, { set: { name: 'Bo', score: 3 } }],
        [1, { set: { score: 9 } }],
      ],
    })
    await lab.run(60)
    expect(room.attributes).toEqual({ wind: 5, marks: { b: 2 } })
    expect(room.players.get(2)?.attributes).toEqual({ name: 'Bo', score: 3 })
    expect(room.players.get(1)?.attributes).toEqual({ name: 'p1', score: 9 })
    player.tell({ t: 'attr', tick: 3, players: [[2, null]] })
    await lab.run(60)
    expect(heard).toEqual(['attributes', 'attributes', 'players 1,2', 'attributes', 'players 1'])
    stop()
    player.tell({ t: 'attr', tick: 4, players: [[3, { set: {} }]] })
    player.tell({ t: 'attr', tick: 5, players: [[2, { set: {} }]] })
    await lab.run(60)
    expect(heard).toHaveLength(7)
    // Player 3 came before player 2, but clients list players by seat.
    expect([...room.players.keys()]).toEqual([1, 2, 3])
  })

  it('carries typed messages both ways', async () => {
    const lab = new PondLab()
    const { room, player } = await lab.join()
    const told: unknown[] = []
    room.onMessage('told', (values) => told.push(values))
    player.tell({ t: 'msg', i: 0, v: ['ahoy'] })
    room.send('say', { words: 'hello', loud: 3 })
    await lab.run(60)
    expect(told).toEqual([{ words: 'ahoy' }])
    expect(player.messages.at(-1)).toMatchObject({ t: 'msg', i: 0, v: ['hello', 3] })
    expect(() => room.send('shout' as 'say', {})).toThrow(/no message "shout".*say/)
    expect(() => room.send('say', { loud: 10 })).toThrow(/loud/)
    expect(() => room.onEvent('boom' as 'fired', () => {})).toThrow(/no event "boom".*fired/)
    expect(() => room.onMessage('nothing' as 'told', () => {})).toThrow(/told/)
    expect(() => room.press('move' as 'fire')).toThrow(/not a press/)
  })

  it('passes on the notices of the server, also those that come before the page listens', async () => {
    const lab = new PondLab()
    const { room, player } = await lab.join()
    player.tell({ t: 'notice', kind: 'warning', message: 'No shouting.' })
    player.tell({ t: 'notice', kind: 'timeline' })
    await lab.run(60)
    const heard: unknown[] = []
    const stop = room.onNotice((notice) => heard.push(notice))
    await lab.run(60)
    expect(heard).toEqual([{ kind: 'warning', message: 'No shouting.' }])
    player.tell({ t: 'notice', kind: 'stopping', ms: 29_500 })
    player.tell({ t: 'notice', kind: 'resumed' })
    await lab.run(60)
    expect(heard.slice(1)).toEqual([
      { kind: 'stopping', ms: 29_500, message: 'The server stops in 30 seconds.' },
      { kind: 'resumed', message: 'The match continues.' },
    ])
    stop()
    player.tell({ t: 'notice', kind: 'warning', message: 'Again.' })
    await lab.run(60)
    expect(heard).toHaveLength(3)
  })

  it('sends a message without values with its initial ones', async () => {
    const lab = new PondLab()
    const { room, player } = await lab.join()
    room.send('say')
    await lab.run(60)
    expect(player.messages.at(-1)).toMatchObject({ t: 'msg', v: ['', 0] })
  })

  it('says in development that a page cannot change what it shows', async () => {
    const lab = new PondLab()
    const { room } = await lab.join()
    const errors: unknown[] = []
    room.onFrame((view) => {
      try {
        for (const boat of view.boat as Iterable<{ x: number }>) boat.x = 5
      } catch (error) {
        errors.push(error)
      }
    })
    await lab.run(60)
    expect(String(errors[0])).toMatch(/READ_ONLY: boat\.x was written, but a client cannot change.*room\.send/)
  })

  it('tells the server when the player leaves, and stops', async () => {
    const lab = new PondLab()
    const { room, player, client } = await lab.join()
    const reasons: unknown[] = []
    room.onClose((reason) => reasons.push(reason.code))
    await room.leave()
    await room.leave()
    expect({ open: room.open, reasons }).toEqual({ open: false, reasons: ['LEFT'] })
    await lab.run(500)
    expect(player.messages.at(-1)).toEqual({ t: 'leave' })
    const { tick } = client.prediction
    const { drawnFrames } = room.stats
    await lab.run(1000)
    expect(client.prediction.tick).toBe(tick)
    expect(room.stats.drawnFrames).toBe(drawnFrames)
    expect(() => room.press('fire')).not.toThrow()
  })

  it('ends with the reason in a bye', async () => {
    const lab = new PondLab()
    const { room, player } = await lab.join()
    const reasons: unknown[] = []
    room.onClose((reason) => reasons.push(reason))
    player.tell({ t: 'bye', code: 'KICKED', message: 'out' })
    player.link.close({ code: 'KICKED', message: 'out' })
    await lab.run(200)
    expect(reasons).toEqual([{ code: 'KICKED', message: 'out' }])
  })

  it('shows its last moment only if the server ends it, not after a goodbye that came before a reconnect', async () => {
    const lab = new PondLab({ graceMs: 20_000 })
    const { room, player } = await lab.join({ fate: () => 'ordered' })
    player.tell({ t: 'bye', code: 'TOO_SLOW', message: '' })
    await lab.run(2_000)
    expect(room.connection.state).toBe('connected')
    const codes: string[] = []
    room.onClose(({ code }) => codes.push(code))
    lab.server.players[0]?.link.send('reliable', Uint8Array.from([99]))
    await lab.run(44)
    expect(codes).toEqual(['MALFORMED'])
  })

  it('ends even if drawing its last moment fails', async () => {
    const lab = new PondLab()
    const { room, player, client } = await lab.join()
    const codes: string[] = []
    room.onClose(({ code }) => codes.push(code))
    room.onFrame(() => {})
    client.finish = () => {
      client.draw = () => {
        throw new Error('the step fails')
      }
      return 0
    }
    player.tell({ t: 'bye', code: 'KICKED', message: 'out' })
    await expect(lab.run(100)).rejects.toThrow('the step fails')
    expect({ codes, open: room.open }).toEqual({ codes: ['KICKED'], open: false })
  })

  it.each([
    ['an invalid frame', Uint8Array.from([3, 1, 2, 3])],
    ['a message of unknown kind', Uint8Array.from([99])],
    ['an empty message', new Uint8Array(0)],
    ['an invalid control message', Uint8Array.from([CONTROL, 0xc1])],
    ['a prior that is a text', Uint8Array.from([CONTROL, ...encodeControl({ t: 'prior', entries: 'abc' })])],
    ['a cut prior', Uint8Array.from([CONTROL, ...encodeControl({ t: 'prior', entries: new Uint8Array(4) })])],
    ['an undeclared message', Uint8Array.from([CONTROL, ...encodeControl({ t: 'msg', i: 9, v: [] })])],
    ['a message with wrong values', Uint8Array.from([CONTROL, ...encodeControl({ t: 'msg', i: 0, v: [5] })])],
  ])('ends with MALFORMED if it receives %s', async (_what, bytes) => {
    const lab = new PondLab()
    const { room, player } = await lab.join()
    const codes: string[] = []
    room.onClose(({ code }) => codes.push(code))
    player.link.send('reliable', bytes)
    await lab.run(100)
    expect(codes).toEqual(['MALFORMED'])
    await lab.run(100)
    expect(lab.server.players).toHaveLength(0)
  })

  it('continues if a listener throws, and reports the error', async () => {
    const errors: unknown[] = []
    vi.stubGlobal('queueMicrotask', (run: () => void) => {
      try {
        run()
      } catch (error) {
        errors.push((error as Error).message)
      }
    })
    let calls = 0
    const lab = new PondLab()
    const { room, player } = await lab.join({
      sample: () => {
        if (calls++ % 2 === 0) throw new Error('sample')
        return { move: { x: 1, y: 0 } }
      },
    })
    let frames = 0
    room.onFrame(() => {
      throw new Error('frame')
    })
    room.onFrame(() => {
      frames++
    })
    room.onEvent('fired', () => {
      throw new Error('event')
    })
    room.onAttributes(() => {
      throw new Error('attributes')
    })
    room.press('fire')
    player.tell({ t: 'attr', tick: 1, room: { set: { wind: 2 } } })
    await lab.run(1000)
    expect(frames).toBeGreaterThan(50)
    expect(room.open).toBe(true)
    expect(new Set(errors)).toEqual(new Set(['sample', 'frame', 'event', 'attributes']))
    expect(player.inputs.length).toBeGreaterThan(50)
    expect(player.late).toBe(0)
  })

  it('gives frames no earlier time than events that were reported before, however long drawing takes', async () => {
    const lab = new PondLab()
    const { room, host } = await lab.join()
    let spentMs = 0
    host.now = () => lab.scheduler.now() + 777.7 + spentMs
    let eventMs = Number.NaN
    const ages: number[] = []
    room.onEvent('blown', () => {
      spentMs += 0.5
      eventMs = host.now()
    })
    room.onFrame((_view, { nowMs }) => ages.push(nowMs - eventMs))
    for (let n = 0; n < 20; n++) {
      room.press('horn')
      await lab.run(50)
    }
    const known = ages.filter((age) => !Number.isNaN(age))
    expect(known.length).toBeGreaterThan(20)
    expect(Math.min(...known)).toBeGreaterThanOrEqual(0)
  })

  it('gives access to the newest server state, whether it is drawn or not', { tags: ['long'] }, async () => {
    const lab = new PondLab()
    const { room } = await lab.join({ sample: () => ({ move: { x: 1, y: 0 } }) })
    await lab.run(500)
    const first = room.debug.server.boat.at(0).x
    await lab.run(500)
    expect(room.debug.server.boat.at(0).x).toBeGreaterThan(first + 40)
  })

  it('runs on a host without a display', async () => {
    const lab = new PondLab()
    const dialled = lab.dial()
    Object.defineProperty(dialled.host, 'requestFrame', { value: undefined })
    const room = await lab.settle(dialled.joined)
    let frames = 0
    room.onFrame((view) => {
      frames += view.boat.count
    })
    await lab.run(1000)
    expect(frames).toBeGreaterThan(55)
  })

  it('plays at once after its room has waited for a long time before the first snapshot', async () => {
    const lab = new PondLab()
    await lab.run(500)
    lab.server.stopped = true
    const { joined } = lab.dial({ sample: () => ({ move: { x: 1, y: 0 } }) })
    await lab.run(1_500)
    lab.server.stopped = false
    for (const player of lab.server.players.values())
      player.tell({ t: 'notice', kind: 'timeline', epochMs: lab.server.tickZeroMs })
    const room = await lab.settle(joined)
    const first = room.debug.server.boat.at(0).x
    await lab.run(700)
    expect(room.debug.server.boat.at(0).x).toBeGreaterThan(first + 20)
  })

  it('keeps its inputs in time when tick zero moves', async () => {
    const lab = new PondLab()
    const { room, client, player } = await lab.join()
    await lab.run(500)
    lab.server.tickZeroMs += 100
    player.tell({ t: 'notice', kind: 'timeline', epochMs: lab.server.tickZeroMs })
    await lab.run(3000)
    expect(client.timeline.tickZeroMs).toBe(lab.server.tickZeroMs)
    expect(room.stats.marginMs).toBeGreaterThan(0)
    expect(room.stats.marginMs).toBeLessThan(40)
  })
})
