/** The real client of Tickmesh, with its clock, lead and prediction. It sends inputs by its own timer. */
import { join } from '@tickmesh/client'
import type { Link } from '@tickmesh/shared/internal'
import { withRoundTrip } from '../../../tickmesh/src/commands/bench/round-trips.ts'
import { makeLoadGame, PLAYERS_PER_ROOM } from '../load/load-game.ts'
import type { Connect } from './client.ts'

/** Is called when the client has handled a message, and when it has sent one. */
interface Tap {
  received(bytes: number): void
  sent(): void
}

/** The clients of this process share one definition, as those of Colyseus share one schema. */
let game: ReturnType<typeof makeLoadGame> | undefined

export const connect: Connect = async ({ port, room: id, hz, statesHz, link, roundTripMs }, user) => {
  game ??= makeLoadGame(hz, PLAYERS_PER_ROOM, statesHz)
  const tap: Tap = { received() {}, sent() {} }
  let dashed = user.input
  const room = await join(game, `ws://127.0.0.1:${port}/tickmesh`, {
    room: id,
    ...(link && { link }),
    wrapLink: (link, scheduler) => tapped(roundTripMs ? withRoundTrip(link, scheduler, roundTripMs) : link, tap),
    sample: () => {
      const { input } = user
      // The client may read the same input several times, but a press counts once.
      const dash = input.dash && input !== dashed
      dashed = input
      return { move: { x: input.x, y: input.y }, aim: input.aim, fire: input.fire, dash }
    },
  })
  let { frames } = room.stats
  tap.received = (bytes) => {
    user.onBytes(bytes)
    const before = frames
    // Each read of `stats` builds all its figures.
    frames = room.stats.frames
    if (frames === before) return
    user.onState()
    // As with the other frameworks, this is the newest state that arrived, and not the smoothed one on the screen.
    for (const player of room.debug.server.player)
      user.onPlayer(player.owner, player.aim, player.x, player.y, player.dashes)
  }
  let { tick } = room
  tap.sent = () => {
    // The first message of a new tick contains its input.
    if (room.tick !== tick) user.onInputSent()
    tick = room.tick
  }
  room.onClose(({ message }) => user.onEnd(message))
  return {
    timing: () => ({ ...room.stats }),
    isOnWebRtc: () => room.stats.link === 'webrtc',
    leave: () => void room.leave(),
  }
}

function tapped(link: Link, tap: Tap): Link {
  return {
    ordered: link.ordered,
    get bufferedBytes() {
      return link.bufferedBytes
    },
    attach: (receiver) =>
      link.attach({
        onMessage(lane, bytes) {
          receiver.onMessage(lane, bytes)
          tap.received(bytes.length)
        },
        onClose: (reason, isCut) => receiver.onClose(reason, isCut),
      }),
    send(lane, bytes) {
      link.send(lane, bytes)
      tap.sent()
    },
    close: (reason) => link.close(reason),
  }
}
