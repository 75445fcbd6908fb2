import { expect, it } from 'vitest'
import { DEFAULT_LIMITS } from '../../server/src/connections/limits.ts'
import { PerIpLimits } from '../../server/src/connections/per-ip-limits.ts'
import { LobbyShards, Tab } from './lobby-shards.ts'

it.each([1, 2])(
  'on %i shards, quick matches of one address make only so many rooms, and fill them all',
  async (count) => {
    const net = new LobbyShards(count)
    // Two rooms at once.
    net.budget = new PerIpLimits({ ...DEFAULT_LIMITS, connectionsPerAddress: 8, roomsPerMinute: 6 }, 0)
    const hall = await net.open(new Tab(), [count - 1])
    const search = (mode: string): Promise<string> =>
      net.get(
        hall.quickMatch({ attributes: { mode } }).then(
          ({ room }) => room,
          ({ message }) => message,
        ),
      )
    const first = await search('a')
    await net.run(500)
    expect(await search('a')).toBe(first)
    const second = await search('b')
    expect(second).not.toBe(first)
    expect(await search('c')).toBe(
      'TOO_FAST: your address may create 2 rooms at once, and then 6 per minute. Try again in 10 s, or join an existing room. To allow more, raise limits.connectionsPerAddress and limits.roomsPerMinute of the server.',
    )
    expect(await search('b')).toBe(second)
    await net.run(20_000)
    expect(await search('c')).toMatch(/^room-/)
  },
)
