/** What a production page leaves out: the checks of a definition, and the long texts of errors about the game's code. */
import { afterAll, describe, expect, it, vi } from 'vitest'

async function load() {
  vi.resetModules()
  return { ...(await import('../../src/index.ts')), ...(await import('../../src/internal.ts')) }
}

type Shared = Awaited<ReturnType<typeof load>>

const full = await load()
// Other test files run in the same process, before and after this one, and need the full texts.
vi.doMock('#texts', () => import('../../src/platform/error-texts-short.ts'))
vi.doMock('#check-definition', () => import('../../src/definition/check-definition-off.ts'))
const short = await load()
afterAll(() => {
  vi.doUnmock('#texts')
  vi.doUnmock('#check-definition')
  vi.resetModules()
})

function gameOf({ defineGame, fixed, int, text, circle, linear, axis2, press }: Shared, maxPlayers = 4) {
  const fields = { x: fixed(0, 8, 1 / 8), y: fixed(0, 8, 1 / 8), vx: fixed(-1, 1, 1 / 8) }
  return defineGame({
    id: 'sound',
    maxPlayers,
    input: { move: axis2(), fire: press() },
    entities: { dot: { fields, hitbox: circle(1), motion: linear(['x', 'vx']) } },
    events: { hit: { damage: int(0, 9) } },
    messages: { toServer: { chat: { line: text(4), mood: int(0, 3) } } },
  })
}

function send(shared: Shared, values: Record<string, unknown>): void {
  for (const message of gameOf(shared).toServer) shared.encodeMessage(message, values)
}

describe('a definition in a production page', () => {
  it('has the same schema as on the server', () => {
    expect(gameOf(short).schemaHash).toBe(gameOf(full).schemaHash)
  })

  it('is not checked, but a wrong one has another schema than a server can have', () => {
    expect(() => gameOf(full, 0)).toThrow(/sound.maxPlayers is 0/)
    expect(gameOf(short, 0).schemaHash).not.toBe(gameOf(full).schemaHash)
  })
})

describe('an error about the code of a game', () => {
  it.each<[string, string, (shared: Shared) => unknown]>([
    ['BAD_ARGUMENT', 'message chat.lines', (shared) => send(shared, { lines: '' })],
    ['OUT_OF_RANGE', 'the length of message chat.line', (shared) => send(shared, { line: 'too long' })],
    ['OUT_OF_RANGE', 'message chat.mood = 7', (shared) => send(shared, { mood: 7 })],
    ['BAD_ARGUMENT', 'dot.at(3)', (shared) => new shared.World(gameOf(shared)).table(0).at(3)],
    ['BAD_ARGUMENT', 'a value of the message', (shared) => shared.encodeControl({ at: Number.NaN })],
    ['BAD_DEFINITION', 'the game definition', (shared) => shared.parsePrior('0.0.', 4)],
  ])('keeps its code %s in a production page, and names %s', (code, place, run) => {
    expect(() => run(full)).toThrow(expect.objectContaining({ code }))
    expect(() => run(full)).not.toThrow(/Run a development build/)
    expect(() => run(short)).toThrow(`${code}: there is a mistake in ${place}. Run a development build`)
  })
})
