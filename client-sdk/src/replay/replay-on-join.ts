/** `replayOnJoin`: plays back a recording in an unmodified game client. */
import { type Game, JournalError, NetError, type Shape } from '@tickmesh/shared'
import { IN_DEVELOPMENT } from '@tickmesh/shared/internal'
import { safeStorage } from '../browser/safe-storage.ts'
import { joinCancelled } from '../connection/join-cancelled.ts'
import { exposeToDevtools } from '../room/devtools-rooms.ts'
import { joinOverride } from '../room/join-dev-override.ts'
import type { HandshakeOptions } from '../room/join-handshake.ts'
import { openRecording, type PlayRecordingOptions, playRecording, type RecordingSource } from './play-recording.ts'
import type { ReplayRoom } from './replay-room.ts'
import { problemText, scrubber } from './scrubber.ts'
import { addBar, element } from './scrubber-elements.ts'

/**
 * Makes `join`, `spectate`, `keepPlaying` and `useRoom` open the recording, with a scrubber, instead of a live room.
 * `tickmesh replay` calls this before your client code runs; with another dev server, call it yourself. The playback
 * position survives a page reload, for example after a code change.
 *
 * Throws BAD_STATE in a production build. Use `playRecording` there.
 */
export function replayOnJoin(source: RecordingSource, options: PlayRecordingOptions = {}): void {
  if (!IN_DEVELOPMENT)
    throw new NetError('BAD_STATE', 'replayOnJoin() works only under a dev server.', 'In a build, use playRecording().')
  let note = addBar(element('div', 'status', 'The recording plays once this client joins a room.'))
  const join = async <S extends Shape>(game: Game<S>, asked: HandshakeOptions<S>): Promise<ReplayRoom<S>> => {
    const seat = asked.spectate === undefined ? {} : { seat: 0 }
    const again = () => join(game, asked)
    const room = await openRecording(game, source, { ...options, ...seat }, again).catch((error: unknown) => {
      note.remove()
      note = addBar(element('div', 'status failed', problemText(error)))
      throw error
    })
    if (asked.signal?.aborted === true) {
      await room.leave()
      throw joinCancelled()
    }
    note.remove()
    keepMoment(room, asked.spectate === undefined)
    scrubber(room)
    exposeToDevtools(room)
    return room
  }
  joinOverride.join = join
  joinOverride.choose = async (games) => {
    for (const one of games) {
      const error = await playRecording(one.game, source, options).then(
        (room) => room.leave(),
        (thrown: unknown) => thrown,
      )
      if (!(error instanceof JournalError && error.what === 'game')) return one
    }
    return undefined
  }
}

/** Keeps the moment over a reload of the page. */
function keepMoment<S extends Shape>(room: ReplayRoom<S>, hasSeat: boolean): void {
  const { head } = room.journal
  const key = `tickmesh replay ${head.room} ${head.startedAt}`
  const storage = safeStorage('session')
  const kept = storage.getItem(key)
  if (kept !== null) {
    const [position = 0, speed = 1, seat = 1, playing] = kept.split(' ').map(Number)
    room.seek(position)
    room.speed = speed
    if (hasSeat) room.follow(seat)
    if (playing === 0) room.pause()
  }
  const keep = () => storage.setItem(key, [room.position, room.speed, room.seat, Number(room.playing)].join(' '))
  addEventListener('pagehide', keep)
  room.onClose(() => removeEventListener('pagehide', keep))
}
