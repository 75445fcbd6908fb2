import { axis, defineGame, entityRef, fixed, int } from '@tickmesh/shared'
import { EVENT_FIELDS, type EventLog, HEADER_COUNTS, type View } from '@tickmesh/shared/internal'
import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { rounds, searchSeed } from '../../../scripts/rigs/rounds.ts'
import type { Interest } from '../../src/index.ts'
import { hasBit } from '../../src/interest/bit-set.ts'
import type { UntypedInterest } from '../../src/interest/interest-api.ts'
import { VisibleSetFinder } from '../../src/interest/visible-set-finder.ts'
import { TestServer } from '../raw-client.ts'
import { InterestLab, type LabClient } from './interest-lab.ts'

const grid = { radius: 250, around: ['mover', 'walker', 'leaf', 'stone'] }

/** Returns what a seat may see of a snapshot, as one line of text for each entity. */
function rowsOf({ game, encoder }: InterestLab, memory: Int32Array | undefined, seat: number): string {
  const lines: string[] = []
  for (const plan of memory === undefined ? [] : encoder.layout.types) {
    const count = memory?.[HEADER_COUNTS + plan.index] ?? 0
    const columns = [plan.ids, plan.owners, plan.flags, ...plan.fields.map(({ offset }) => offset)]
    const ofOwner = plan.ownerFields.map(({ offset }) => offset)
    for (let row = 0; row < count; row++) {
      const owner = memory?.[plan.owners + row] ?? 0
      const ofTeam = game.teams?.together(memory, seat, owner) ? ofOwner.slice(plan.teamFrom) : []
      const shown = [...columns, ...(owner === seat ? ofOwner : ofTeam)]
      lines.push(`${game.entities[plan.index]?.name} ${shown.map((at) => memory?.[at + row]).join()}`)
    }
  }
  return lines.join('\n')
}

/** Returns a copy of a client's newest snapshot, with its own counts of teleports instead of the true ones. */
function countedBy(lab: InterestLab, { viewer }: LabClient, memory: Int32Array | undefined): Int32Array | undefined {
  const copy = memory?.slice()
  if (copy && viewer) lab.interest.viewsIn(lab.history).shiftTeleports(viewer.sent, lab.tick, copy)
  return copy
}

/** Returns the events of a tick, as one text for each. It lacks the emitter, which may be hidden. */
function eventsOf({ game }: InterestLab, log: EventLog, tick: number): string[] {
  return Array.from({ length: log.count(tick) }, (_, n) => {
    const at = log.at(tick, n)
    return log.ints.subarray(at, at + EVENT_FIELDS + (game.events[log.ints[at] ?? 0]?.fields.length ?? 1) - 1).join()
  })
}

describe('interest', () => {
  it('leaves each client with exactly the state that the server remembers for it, despite lost frames and any changes', {
    tags: ['long'],
  }, async () => {
    const rule = fc.record({
      grid: fc.constant(grid),
      always: fc.constantFrom([], ['score']),
      budgetBytesPerSecond: fc.constantFrom(300, 1_000, 4_000, 100_000),
      maxStalenessMs: fc.constantFrom(100, 200, 500),
    })
    await fc.assert(
      fc.property(
        rule,
        fc.nat(1_000_000),
        fc.constantFrom(0, 0.1, 0.4),
        fc.constantFrom(0.1, 0.5, 1.5),
        (rule, seed, loss, unrest) => {
          const lab = new InterestLab({
            rule: rule as UntypedInterest,
            seed,
            clients: 4,
            loss,
            unrest,
            hasTeams: seed % 2 === 0,
          })
          for (let n = 0; n < 90; n++) {
            lab.step()
            if (lab.tick % 3 !== 0) continue
            lab.send((client, frame, status) => {
              expect(status).toBe('ok')
              const remembered = lab.interest.of(client.seat).find(lab.tick)
              expect(rowsOf(lab, frame, client.seat)).toEqual(
                rowsOf(lab, countedBy(lab, client, remembered), client.seat),
              )
            })
          }
        },
      ),
      { numRuns: rounds(8, 24), seed: searchSeed(7) },
    )
  })

  it('writes the same bytes if the encoder looks at every seat, instead of only those whose inputs have changed', {
    tags: ['long'],
  }, () => {
    const lab = new InterestLab({ rule: { grid, budgetBytesPerSecond: 1_500 }, seed: 4, clients: 4, loss: 0.1 })
    const everySeat = Int32Array.from({ length: lab.game.seatRows - 1 }, (_, n) => n + 1)
    const stage = new Uint8Array(lab.game.seatRows).fill(1)
    let shortened = 0
    lab.onBody = (input) => {
      const { expected, asExpected, since, seatCount } = lab.interest.part
      const part = { expected, asExpected, since, stage, seats: everySeat, seatCount: everySeat.length }
      const plain = lab.encoder.encodeBody({ ...input, part }).join()
      expect(lab.encoder.encodeBody(input).join()).toBe(plain)
      if (seatCount < since.filter((tick) => tick >= 0).length) shortened++
    }
    for (let n = 0; n < 900; n++) {
      lab.step()
      if (lab.tick % 3 === 0) lab.send(() => {})
    }
    expect(shortened).toBeGreaterThan(200)
  })

  it('sends everything unchanged if everything is visible and the budget is large', { tags: ['long'] }, () => {
    const rule = { visible: () => true, budgetBytesPerSecond: 1_000_000 }
    const lab = new InterestLab({ rule, seed: 5, clients: 3, loss: 0 })
    let told = 0
    for (let n = 0; n < 150; n++) {
      lab.step()
      if (lab.tick % 3 !== 0) continue
      lab.send((client, frame, status, baselineTick) => {
        expect(status).toBe('ok')
        expect(rowsOf(lab, frame, client.seat)).toBe(
          rowsOf(lab, countedBy(lab, client, lab.history.find(lab.tick)), client.seat),
        )
        if (baselineTick < 0) return
        for (let tick = baselineTick + 1; tick <= lab.tick; tick++) {
          expect(eventsOf(lab, client.events, tick)).toEqual(eventsOf(lab, lab.sim.events, tick))
          told += client.events.count(tick)
        }
      })
    }
    expect(told).toBeGreaterThan(50)
  })

  it('shows an entity within the radius, and keeps showing it up to the leave radius, but no further', {
    tags: ['long'],
  }, () => {
    const lab = new InterestLab({
      rule: { grid: { ...grid, leaveRadius: 330 }, budgetBytesPerSecond: 1e6 },
      seed: 2,
      clients: 3,
      loss: 0,
      unrest: 1,
    })
    const had = new Map<number, number[]>()
    let kept = 0
    for (let n = 0; n < 300; n++) {
      lab.step()
      if (lab.tick % 3 !== 0) continue
      lab.send(({ seat }, frame) => {
        const own = lab.ownPlaces(seat)
        const visible = lab.sim.world.tables.flatMap((table) =>
          Array.from({ length: table.count }, (_, row) => {
            const { id, owner, x = Number.NaN, y = Number.NaN } = table.viewAt(row) as View & { x?: number; y?: number }
            const isWithin = (radius: number) => own.some((at) => (at.x - x) ** 2 + (at.y - y) ** 2 <= radius ** 2)
            if (owner === seat || isWithin(grid.radius)) return [id]
            if (!isWithin(330) || had.get(seat)?.includes(id) !== true) return []
            kept++
            return [id]
          }).flat(),
        )
        expect(lab.idsIn(frame)).toEqual(visible)
        had.set(seat, visible)
      })
    }
    expect(kept).toBeGreaterThan(100)
  })

  it('sends a client exactly the events whose emitter a snapshot of that moment would show', { tags: ['long'] }, () => {
    const rule = {
      grid: { ...grid, leaveRadius: 290 },
      visible: (_room: object, _viewer: unknown, entity: object) => (entity as View).id % 5 !== 0,
    }
    const lab = new InterestLab({ rule, seed: 6, clients: 2, loss: 0, unrest: 0.9, hasTeams: true })
    const { setup } = lab.interest
    const { world, events } = lab.sim
    const finder = new VisibleSetFinder(setup, world, () => lab, expect.fail)
    /** For each event of the tick, in order: the seats that see its emitter. */
    let seers: number[][] = []
    lab.beforeBang = (emitter) => {
      const idAt = (ints: Int32Array | undefined, at: number) => {
        const { plan, first } = setup.tables[setup.typeOf[at] ?? 0] ?? expect.fail('no table')
        return ints?.[plan.ids + at - first] ?? 0
      }
      const at = (setup.tables[world.byName[emitter.type]?.type.index ?? 0]?.first ?? 0) + emitter.row
      finder.begin()
      const sees = ({ viewer }: LabClient) => {
        if (viewer === undefined) return false
        const before = lab.history.find(viewer.sent.newest)
        const map = Int32Array.from({ length: setup.total }, (_, old) => (idAt(before, old) === emitter.id ? at : -1))
        finder.find(viewer, map)
        return hasBit(finder.seen, at)
      }
      seers.push(lab.clients.filter(sees).map(({ seat }) => seat))
    }
    const counts = { near: 0, far: 0 }
    for (let n = 0; n < 400; n++) {
      seers = []
      lab.step()
      if (lab.tick % 3 !== 0) continue
      lab.send((client, _frame, _status, baselineTick) => {
        if (baselineTick < 0) return
        const all = eventsOf(lab, events, lab.tick)
        // The last event may be a note, which has no place, and so goes to all.
        const due = all.filter((_, k) => seers[k]?.includes(client.seat) ?? true)
        expect(eventsOf(lab, client.events, lab.tick)).toEqual(due)
        counts.near += due.length
        counts.far += all.length - due.length
      })
    }
    expect(counts.near).toBeGreaterThan(20)
    expect(counts.far).toBeGreaterThan(20)
  })

  it('stays within the budget on average, and delays nothing longer than allowed', { tags: ['long'] }, () => {
    const rule = { grid: { ...grid, radius: 400 }, budgetBytesPerSecond: 1_300, maxStalenessMs: 300 }
    const lab = new InterestLab({ rule, seed: 9, clients: 4, loss: 0, unrest: 0.4, settled: true })
    const ofAll = new InterestLab({
      rule: { ...rule, budgetBytesPerSecond: 1e6 },
      seed: 9,
      clients: 4,
      loss: 0,
      unrest: 0.4,
      settled: true,
    })
    let worstTicks = 0
    let waited = 0
    for (let n = 0; n < 1200; n++) {
      lab.step()
      ofAll.step()
      if (lab.tick % 3 !== 0) continue
      ofAll.send(() => {})
      lab.send((client) => {
        const sent = client.viewer?.sent
        const record = sent?.find(lab.tick) ?? -1
        if (sent === undefined || record < 0) return
        for (let at = sent.start(record); at < sent.end(record); at++) {
          const lag = sent.isThere(at) ? (sent.lags[at] ?? 0) : (sent.origins[at] ?? 0)
          if (lag > 0) waited++
          worstTicks = Math.max(worstTicks, lag)
        }
      })
    }
    for (const client of lab.clients) {
      const unlimited = ofAll.clients[client.seat - 1]?.bytes ?? 0
      expect(unlimited / 20).toBeGreaterThan(1_500)
      expect(client.bytes / 20).toBeLessThan(1_300 * 1.02)
    }
    expect(waited).toBeGreaterThan(1_000)
    // No entity may get older than 300 ms, which is 18 ticks. Until the next frame it gets 3 ticks older, so right
    // after a frame it may be at most 15 ticks old.
    expect(worstTicks).toBeLessThanOrEqual(15)
    expect(worstTicks).toBeGreaterThan(6)
  })

  it('delays entities with a higher priority less', { tags: ['long'] }, () => {
    const priority = (_room: object, _viewer: object, entity: object) =>
      (entity as { id: number }).id % 2 === 0 ? 10 : 1
    const rule = { grid: { ...grid, radius: 400 }, budgetBytesPerSecond: 1_250, maxStalenessMs: 500, priority }
    const lab = new InterestLab({ rule, seed: 11, clients: 4, loss: 0, unrest: 0.3, settled: true })
    const waited = [0, 0]
    for (let n = 0; n < 600; n++) {
      lab.step()
      if (lab.tick % 3 !== 0) continue
      lab.send((client) => {
        const sent = client.viewer?.sent
        const record = sent?.find(lab.tick) ?? -1
        if (sent === undefined || record < 0) return
        for (let at = sent.start(record); at < sent.end(record); at++) {
          const table = lab.interest.setup.tables.findLast(({ first }) => first <= (sent.rows[at] ?? 0))
          const id =
            lab.history.find(lab.tick)?.[(table?.plan.ids ?? 0) + (sent.rows[at] ?? 0) - (table?.first ?? 0)] ?? 0
          if (sent.isThere(at)) waited[id % 2] = (waited[id % 2] ?? 0) + (sent.lags[at] ?? 0)
        }
      })
    }
    expect(waited[1]).toBeGreaterThan(3 * (waited[0] ?? 0))
    expect(waited[0]).toBeGreaterThan(0)
  })
})

const hill = defineGame({
  id: 'hill',
  tickRate: 60,
  snapshotRate: 20,
  maxPlayers: 12,
  input: { move: axis() },
  events: { rang: { by: entityRef() }, chimed: { n: int(0, 9) } },
  entities: {
    hiker: {
      max: 12,
      fields: { x: fixed(0, 1000, 1 / 16), y: fixed(0, 1000, 1 / 16), team: int(0, 9) },
      motion(h, held, dt) {
        h.x += held.move * 60 * dt
      },
    },
    bell: { max: 4, fields: { x: fixed(0, 1000, 1 / 16), y: fixed(0, 1000, 1 / 16), n: int(0, 1000) } },
  },
})

describe('a room with interest', () => {
  it('encodes a body once for teammates who see the same', { tags: ['long'] }, () => {
    const server = new TestServer(hill, {
      interest: {
        visible: (_room, viewer, entity) => entity.type === 'hiker' && entity.team === (viewer && viewer.seat % 2),
      },
      onJoin: (room, { seat }) => void room.spawn('hiker', { owner: seat, x: 500, team: seat % 2 }),
    })
    const clients = Array.from({ length: 12 }, () => server.join())
    server.play(clients, 30, [127])
    const before = server.host.rooms.get('main')?.stats
    server.play(clients, 60, [-127])
    const after = server.host.rooms.get('main')?.stats
    const frames = (after?.framesSent ?? 0) - (before?.framesSent ?? 0)
    expect(frames).toBe(240)
    // Two players of a team share each encoded snapshot.
    expect((after?.bodiesEncoded ?? 0) - (before?.bodiesEncoded ?? 0)).toBe(frames / 2)
    expect(clients.every(({ statuses }) => statuses.every((status) => status === 'ok'))).toBe(true)
    const hikers = clients.map((client) => client.frames.find(client.newest)?.[HEADER_COUNTS])
    expect(hikers).toEqual(clients.map(() => 6))
  })

  it('refuses an interest rule that does not match the game, and says what to do', () => {
    const make = (interest: Interest<NonNullable<typeof hill.shape>>) => () => new TestServer(hill, { interest })
    expect(make({})).toThrow('Set `grid`, `visible`, or both.')
    expect(make({ grid: { x: 'x', y: 'z', radius: 10 } })).toThrow(
      'Name two numeric fields that the same entity type has.',
    )
    expect(make({ grid: { x: 'x', y: 'y', radius: 0 } })).toThrow('rules.interest.grid.radius is 0')
    expect(make({ grid: { x: 'x', y: 'y', radius: 10, leaveRadius: 5 } })).toThrow('leaveRadius is 5')
    expect(make({ visible: () => true, always: ['tree' as 'bell'] })).toThrow(
      'Use the names of declared types: hiker, bell.',
    )
    expect(make({ visible: () => true, maxStalenessMs: 1e12 })).toThrow('needs too much memory')
    const later = async () => true
    expect(make({ visible: later as unknown as () => boolean })).toThrow('rules.interest.visible is async.')
  })
})
