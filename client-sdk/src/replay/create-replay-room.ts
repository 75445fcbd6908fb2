/** Gives a playback all members of a room. */
import { type CloseReason, type Journal, NetError, type Shape } from '@tickmesh/shared'
import { listenersOf, OneShotListeners } from '../api/listeners.ts'
import type { RoomFrame } from '../api/room.ts'
import type { EventInfo } from '../events/event-tracker.ts'
import type { ClientHost } from '../platform/client-host.ts'
import { checkDeclared } from '../session/game-message-encoder.ts'
import { CONNECTED } from '../session/session.ts'
import { type PlaybackOptions, RecordingPlayback } from './recording-playback.ts'
import type { ReplayRoom } from './replay-room.ts'
import { replayStats } from './replay-stats.ts'

/** The members whose types follow from the game's definition. */
type Typed = 'onFrame' | 'onEvent' | 'debug' | 'attributes' | 'players' | 'joinAgain'

const LEFT: CloseReason = { code: 'LEFT', message: 'the replay was closed' }
const neverCalled = () => () => {}
/** What a room does with its server. A recording has none. */
const WITHOUT_SERVER = {
  url: '',
  destination: undefined,
  joinDestination: () => Promise.reject(new Error('a recording leads to no other room.')),
  resumed: false,
  outdated: false,
  connection: CONNECTED,
  onEventWithdrawn: neverCalled,
  onMessage: neverCalled,
  onNotice: neverCalled,
  onStall: neverCalled,
  onConnection: neverCalled,
  press() {},
  send() {},
  request: () => Promise.reject(new NetError('BAD_STATE', 'a recording answers no requests.', 'Use `join` to play.')),
}

/** `again` makes the room that `joinAgain` resolves to. */
export function createReplayRoom<S extends Shape>(
  journal: Journal,
  host: ClientHost,
  options: PlaybackOptions,
  again = (): unknown => createReplayRoom(journal, host, options),
) {
  const { game } = journal
  const playback = new RecordingPlayback(journal, host, options)
  const { tape, known } = playback
  const closeListeners = new OneShotListeners<[reason: CloseReason]>()
  const room: Omit<ReplayRoom<Shape>, Typed> & Record<Typed, unknown> = {
    ...WITHOUT_SERVER,
    journal,
    id: journal.head.room,
    level: journal.level,
    firstTick: tape.firstTick,
    lastTick: journal.lastTick,
    get debug() {
      return { server: tape.shown.byName, serverNowMs: tape.replay.epochMs + (tape.position * 1000) / game.tickRate }
    },
    get seat() {
      return known.seat
    },
    get team() {
      return game.teams?.of(tape.shown.ints, known.seat) ?? 0
    },
    get tick() {
      return Math.floor(tape.position)
    },
    get position() {
      return tape.position
    },
    get attributes() {
      return known.attributes
    },
    state: Object.freeze({}),
    get players() {
      return known.players
    },
    get open() {
      return playback.state !== 'closed'
    },
    get playing() {
      return playback.state === 'playing'
    },
    get error() {
      return tape.error
    },
    get stats() {
      return replayStats(room.tick, playback.drawnFrames)
    },
    get speed() {
      return playback.speed
    },
    set speed(speed) {
      playback.setSpeed(speed)
    },
    play: () => playback.play(),
    pause: () => playback.pause(),
    seek: (tick) => playback.seek(tick),
    follow: (seat) => known.follow(seat),
    isTeammate: (seat) => game.teams?.together(tape.shown.ints, known.seat, seat) === true,
    onFrame: (listener: (view: object, frame: RoomFrame) => void) => playback.frameListeners.add(listener),
    onEvent(name: string, listener: (values: object, info: EventInfo) => void) {
      checkDeclared('event', name, game.events)
      return listenersOf(playback.eventListeners, name).add(listener)
    },
    onState: () => () => {},
    onAttributes: (listener) => known.listeners.add(listener),
    onPlayers: (listener) => known.playerListeners.add(listener),
    onClose: (listener) => closeListeners.add(listener),
    async leave() {
      if (!room.open) return
      playback.close()
      closeListeners.call(LEFT)
    },
    joinAgain: () => room.leave().then(again),
  }
  return room as ReplayRoom<S>
}
