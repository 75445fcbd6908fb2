import type { Link } from '@tickmesh/shared/internal'
import { describe, expect, it } from 'vitest'
import { HeldOutput } from '../../src/room/connection/held-output.ts'
import { NO_LINK, PlayerConnection } from '../../src/room/connection/player-connection.ts'
import { Commit } from '../../src/room/match/commit.ts'

const WELCOME = Uint8Array.of(0)

/** A player in a room with a standby. The game's messages to it are the numbers from 1 up. */
function connected() {
  let nowMs = 0
  let number = 0
  let tick = 0
  const standby = { heldTick: Number.POSITIVE_INFINITY }
  const receivers: { connection: PlayerConnection }[] = []
  const commit = new Commit(standby)
  const held = new HeldOutput(commit, receivers, 60)
  const connection = new PlayerConnection(NO_LINK, { clock: { nowMs: () => nowMs }, held, maxSilenceMs: 15_000 })
  receivers.push({ connection })
  const endTick = () => {
    commit.continueAfter(++tick)
    held.release()
  }
  connection.sendWelcome(WELCOME, [])
  endTick()
  return {
    connection,
    /** Sends `count` messages, each `afterMs` after the one before. */
    say(count: number, afterMs: number): void {
      for (let n = 0; n < count; n++) {
        nowMs += afterMs
        connection.sendMessage(Uint8Array.of(++number))
        endTick()
      }
    },
    setStandbyBehind(isBehind: boolean): void {
      standby.heldTick = isBehind ? tick : Number.POSITIVE_INFINITY
      held.release()
    },
    /** Returns the first message that a new connection brings to a client that has `heard` messages. */
    comeBack(heard: number): number | undefined {
      const got: (number | undefined)[] = []
      const link: Link = { ...NO_LINK, send: (_lane, bytes) => void got.push(bytes[0]) }
      connection.detach()
      connection.attach(link)
      connection.sendWelcome(WELCOME, [], heard)
      endTick()
      return got[1]
    },
  }
}

describe('a player who comes back', () => {
  it('gets the messages that waited long for a standby', () => {
    const player = connected()
    player.setStandbyBehind(true)
    player.say(40, 500)
    player.setStandbyBehind(false)
    player.say(1, 500)
    expect(player.comeBack(0)).toBe(1)
  })

  it('gets the messages from just before a long pause of the room', () => {
    const player = connected()
    player.say(2, 50)
    player.say(1, 20_000)
    expect(player.comeBack(0)).toBe(1)
  })

  it('gets the messages of a long absence, also if the next connection breaks at once', () => {
    const player = connected()
    player.connection.detach()
    player.say(40, 500)
    player.comeBack(0)
    player.say(1, 50)
    expect(player.comeBack(0)).toBe(1)
  })
})

describe('messages that left longer ago than a client may be silent', () => {
  it('are not kept', () => {
    const player = connected()
    player.say(40, 500)
    expect(player.connection.messages.forgotten).toBe(7)
  })

  it('are not kept after they waited for a standby, or were sent again', () => {
    const player = connected()
    player.setStandbyBehind(true)
    player.say(5, 500)
    player.setStandbyBehind(false)
    player.comeBack(2)
    player.say(40, 500)
    expect(player.connection.messages.forgotten).toBe(12)
  })
})
